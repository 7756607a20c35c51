/** A load balancer: six policies, health checks, timeouts and draining. Verified by invariants only, without a history. */

import type { Protocol } from "../../harness/protocol.ts";
import { invariants } from "./invariants.ts";
import { mutants, mutantsOnStreams } from "./mutants.ts";
import { node } from "./nodes.ts";
import { policyNames } from "./policies.ts";

export { type Alive, assignmentOf, type Check, type Done, type ToBalancer, type ToWorker, type Work } from "./messages.ts";
export { hash, Ring } from "./ring.ts";
export { Worker } from "./worker.ts";

export const loadBalancer: Protocol = {
  name: "load-balancer",
  description:
    "Sends each request to a worker in service, chosen by one of six policies. Checks the workers' health, retries late or lost requests at other workers, and keeps count of open requests.",
  paper:
    "Least connections as in HAProxy and Linux Virtual Server (Zhang 2000); Mitzenmacher, The Power of Two Choices in Randomized Load Balancing (2001); Karger et al., Consistent Hashing and Random Trees (STOC 1997); Mirrokni, Thorup, Zadimoghaddam, Consistent Hashing with Bounded Loads (SODA 2018); smooth weighted round-robin of nginx (2012)",
  assumes:
    "Asynchronous datagrams, which may be lost, duplicated and late. Workers crash, pause and return. The balancer may crash and forgets its open requests. A late worker cannot be told from a dead one, so work may be executed twice, but it is answered once.",
  leavesOut: "HTTP and TLS, slow start, rate limits, and state shared between balancers.",
  transport: "datagram",
  roles: [
    { name: "balancer", default: 1, min: 1, max: 1 },
    { name: "worker", default: 3, min: 1 },
  ],
  workloads: ["requests"],
  /** No retries by clients: the balancer retries itself, and would answer a repeated request twice. */
  client: { target: "any", tryMs: 3000, timeoutMs: 3000, retry: false, role: "balancer" },
  options: {
    policy: {
      default: "least-connections",
      choices: policyNames,
      vary: policyNames.filter((name) => name !== "least-connections"),
      doc: "How a worker is chosen. weighted: the second worker gets twice as many requests as the first, and so on; hash: by the request's key, or its client.",
    },
    "virtual-nodes": { default: 100, min: 1, doc: "hash: the number of positions of each worker on the ring." },
    bound: { default: 150, min: 101, doc: "hash: the maximum load of a worker, in per cent of the mean." },
    check: { default: "100ms", doc: "How often each worker gets a health check." },
    "dead-after": { default: "350ms", doc: "How long after its last answered health check a worker is considered dead." },
    "time-out": { default: "800ms", doc: "How long the balancer waits for a worker's answer." },
    tries: { default: 3, min: 1, doc: "The maximum number of attempts for a request." },
  },
  orders: {
    drain: { doc: "A worker finishes its open requests and gets no new ones." },
    serve: { doc: "A drained worker is put back into service." },
  },
  /** Nothing is stored on disk. */
  tolerates: (servers) => ({ wiped: servers }),
  survivesWithout: ({ worker = 0 }) => ({ worker: worker - 1 }),
  create: (ctx, options) => node(ctx, options),
  invariants,
  goals: [
    "no worker in service",
    "worker held for dead",
    "worker started again",
    "worker drained",
    "request tried again",
    "answer that nobody waits for",
  ],
  mutants,
};

/** The same over connections: what is in transit is lost with its connection, and the balancer may or may not be notified. */
export const loadBalancerOnStreams: Protocol = {
  ...loadBalancer,
  name: "load-balancer-on-streams",
  description:
    "The load balancer over connections, as in HAProxy and nginx. A worker whose connection breaks is lost at once; one that fails silently is found by health checks.",
  assumes:
    "Ordered connections that may break at any time, noticed by both ends, one, or none. Workers crash, pause and return. The balancer may crash and forgets its open requests.",
  leavesOut: "HTTP and TLS, pools of connections, slow start, rate limits, and state shared between balancers.",
  transport: "stream",
  goals: [...(loadBalancer.goals ?? []), "connection lost with open requests"],
  mutants: mutantsOnStreams,
};
