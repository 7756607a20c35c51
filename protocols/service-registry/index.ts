/** A service registry: registration, health checks, leases, and clients that choose an instance themselves. */

import type { Protocol } from "../../harness/protocol.ts";
import { nodesOf } from "../locking/index.ts";
import { invariants } from "./invariants.ts";
import { mutants } from "./mutants.ts";
import { correctParts } from "./nodes.ts";

export const serviceRegistry: Protocol = {
  name: "service-registry",
  description:
    "Instances of a service register and answer health checks; clients watch the catalogue, choose an instance themselves, and ask it only within its lease.",
  paper:
    "Gray, Cheriton, Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache Consistency (SOSP 1989); the documentation of Consul (health checks, blocking queries), Eureka (self-preservation), Envoy (panic threshold) and nsqlookupd (independent registries)",
  assumes:
    "Asynchronous datagrams, which may be lost, duplicated and late. Registries, instances and clients crash, pause and return. Two stopwatches differ by less than a tenth over a lease. A request may be executed more than once.",
  leavesOut: "Replication between registries, DNS, data centres, and tags or other metadata of instances.",
  transport: "datagram",
  roles: [
    { name: "registry", default: 2, min: 1 },
    { name: "instance", default: 3, min: 1 },
  ],
  workloads: ["requests"],
  /** The protocol has its own client, which ignores these settings. */
  client: { target: "any", tryMs: 300, timeoutMs: 6_000, retry: true, role: "instance" },
  options: {
    interval: { default: "150ms", doc: "How often a registry checks the health of each instance." },
    rise: { default: 2, min: 1, doc: "How many consecutive passed checks make an instance healthy." },
    fall: { default: 3, min: 1, doc: "How many consecutive failed checks make an instance unhealthy." },
    lease: { default: "1200ms", doc: "How long clients may use an instance after a health check that it has answered." },
    wait: { default: "200ms", doc: "How long a registry holds back the answer to a client if nothing has changed." },
    try: { default: "300ms", doc: "How long a client waits for an answer, in addition to the time that the work takes." },
    patience: { default: "5s", doc: "How long a client tries other instances before it gives up." },
    "panic-below": {
      default: 50,
      doc: "If fewer instances than this percentage pass their health checks, clients disregard the checks.",
    },
    checks: {
      default: "process",
      choices: ["process", "queue"],
      doc: "process: an instance answers health checks at once. queue: they wait in line with the requests.",
    },
  },
  orders: {
    drain: { doc: "An instance finishes its open requests and gets no new ones." },
    serve: { doc: "A drained instance is put back into service." },
  },
  ignoresWallClock: true,
  /** Nothing is stored on disk. */
  tolerates: (servers) => ({ wiped: servers }),
  survivesWithout: ({ registry = 0, instance = 0 }) => ({ registry: registry - 1, instance: instance - 1 }),
  ...nodesOf(correctParts),
  invariants,
  goals: [
    "instance failing",
    "instance passing again",
    "instance registered again",
    "registry not ready",
    "lease ended at a client",
    "client changed its registry",
    "request tried at another instance",
    "health checks disregarded",
  ],
  mutants,
};
