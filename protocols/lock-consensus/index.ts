/** A lock in the Raft log with leases and fencing tokens, and a resource that it protects. */

import type { Protocol } from "../../harness/protocol.ts";
import { holder, nodesOf } from "../locking/index.ts";
import { raft, raftGoals, raftOptions, raftOrders } from "../raft/index.ts";
import { invariants } from "./invariants.ts";
import { mutants } from "./mutants.ts";
import { correctParts } from "./nodes.ts";

export const lockConsensus: Protocol = {
  name: "lock-consensus",
  description:
    "A lock in a replicated log. Leases end by a command in the log, and each grant has a greater fencing token. Available while a majority of the servers is up, across changes of leader.",
  paper:
    "Ongaro, Consensus: Bridging Theory and Practice (thesis), 2014, §6.3; Gray, Cheriton, Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache Consistency, SOSP 1989; Kleppmann, How to do distributed locking, 2016",
  assumes:
    "As for Raft, with arbitrary server clocks. Over a lease, the clocks of a client and a server differ by at most 1 %. The resource needs no timing assumption, because it checks tokens.",
  leavesOut: "Shared locks, watches, and the key-value store that etcd and Consul have around their locks.",
  transport: "datagram",
  roles: [
    { name: "server", default: 5, min: 1 },
    { name: "resource", default: 1, min: 0, max: 1 },
  ],
  workloads: ["lock", "lease"],
  /** The protocol has its own client, which ignores these settings. */
  client: { target: "leader", tryMs: 300, timeoutMs: 20_000, retry: true, role: "server" },
  options: {
    ...raftOptions,
    fencing: {
      default: true,
      doc: "The resource rejects writes with an older token than the newest it has seen.",
    },
    try: {
      default: "300ms",
      doc: "How long a client waits for an answer before it asks again, and a server for the expiry that it has proposed.",
    },
    "back-off": { default: "20ms..80ms", doc: "How long a client waits before it tries a taken lock again." },
    patience: { default: "30s", doc: "How long a client keeps asking before the operation fails." },
  },
  orders: { "transfer-leadership": raftOrders["transfer-leadership"] },
  ignoresWallClock: true,
  /** As in Raft, except for damaged disks: the resource has a disk too, and there is only one resource. */
  tolerates: () => ({ wiped: 0 }),
  survivesWithout: ({ server = 0 }) => ({ server: Math.ceil(server / 2) - 1 }),
  ...nodesOf(correctParts),
  invariants,
  selectors: { ...raft.selectors, holder },
  goals: [
    ...raftGoals,
    "lease ran out",
    "lock found in a snapshot",
    "lease extended",
    "lock lost while held",
    "granted too late to be used",
    "held past its lease",
    "stale write refused",
  ],
  mutants,
};
