/**
 * Locks in Redis, with a resource that they protect: in one server, in a primary with replicas, and on several independent
 * servers.
 */

import type { Ms, OptionSpec, Options, Protocol } from "../../harness/protocol.ts";
import { holder, nodesOf } from "../locking/index.ts";
import { invariants } from "./invariants.ts";
import { mutants } from "./mutants.ts";
import { redlock as redlockParts, replicated, single } from "./nodes.ts";
import { invariants as redlockInvariants } from "./redlock/invariants.ts";
import { mutants as redlockMutants } from "./redlock/mutants.ts";
import { invariants as replicatedInvariants } from "./replicated/invariants.ts";
import { mutants as replicatedMutants } from "./replicated/mutants.ts";

const options: Readonly<Record<string, OptionSpec>> = {
  fencing: {
    default: false,
    doc: "Each grant has a greater token than the one before, and the resource rejects writes with an older token than the newest it has seen.",
  },
  try: { default: "100ms", doc: "How long a client waits for an answer before it asks again." },
  "back-off": { default: "20ms..80ms", doc: "How long a client waits before it tries a taken lock again." },
  patience: { default: "30s", doc: "How long a client keeps asking before the operation fails." },
};

const goals = [
  "lease ran out",
  "lock found at a restart",
  "lease extended",
  "lock lost while held",
  "granted too late to be used",
  "held past its lease",
  "stale write refused",
];

const resource = { name: "resource", default: 1, min: 0, max: 1 };

/** Common to the three deployments. */
const common: Pick<Protocol, "transport" | "workloads" | "client" | "tolerates" | "ignoresWallClock" | "selectors"> = {
  transport: "datagram",
  workloads: ["lock"],
  /** The protocol has its own client, which ignores these settings. */
  client: { target: "any", tryMs: 100, timeoutMs: 20_000, retry: false, role: "redis" },
  ignoresWallClock: true,
  tolerates: () => ({ wiped: 0 }),
  selectors: { holder },
};

export const lockRedis: Protocol = {
  ...common,
  name: "lock-redis",
  description:
    "A lock with a lease in one Redis server: set if absent, delete if owner, extend if owner. If clients can be paused beyond their lease, the resource is only safe with fencing.",
  paper:
    "Redis documentation, Distributed Locks with Redis (the single-instance lock); Kleppmann, How to do distributed locking, and Sanfilippo, Is Redlock safe? (both 2016)",
  assumes:
    "Clocks that differ by less than 1 % over a lease, and a server that syncs its grants. The resource additionally needs clients that are never paused beyond a lease, or fencing.",
  leavesOut:
    "All of Redis but the commands of the lock, and what libraries add: re-entrant and fair locks, and waiting by publish and subscribe.",
  roles: [{ name: "redis", default: 1, min: 1, max: 1 }, resource],
  options,
  ...nodesOf(single),
  invariants,
  goals,
  mutants,
};

export const lockRedisReplicated: Protocol = {
  ...common,
  name: "lock-redis-replicated",
  description:
    "The lock of lock-redis in a primary with asynchronous replicas. A sentinel promotes a replica when the primary does not answer. A fail-over loses the lock unless the primary waits for its replica.",
  paper:
    "Redis documentation, Distributed Locks with Redis (Why failover-based implementations are not enough), High availability with Redis Sentinel, and WAIT",
  assumes:
    "The assumptions of lock-redis. Mutual exclusion also requires that the primary waits for the replica that would be promoted, and that this one syncs before it acknowledges. Without waiting, only fencing protects the resource.",
  leavesOut:
    "A quorum of sentinels and their election of a leader, Redis Cluster, and all of Redis but the commands of the lock.",
  roles: [{ name: "redis", default: 2, min: 2 }, { name: "sentinel", default: 1, min: 1, max: 1 }, resource],
  options: {
    ...options,
    wait: {
      default: 0,
      doc: "How many replicas must have a grant on disk before the client is answered (WAIT); 0: replication is asynchronous.",
    },
    "down-after": { default: "300ms", doc: "How long after a primary's last answer the sentinel promotes a replica." },
  },
  ...nodesOf(replicated),
  invariants: replicatedInvariants,
  goals: [...goals, "fail-over", "old primary deposed alive"],
  mutants: replicatedMutants,
};

/** Rivals that split the remaining servers each keep their part for a whole try. Only a back-off that varies by more lets one of them go first. */
function separatesRivals(options: Options): boolean {
  const { min, max } = options["back-off"] as { readonly min: Ms; readonly max: Ms };
  return max - min >= 2 * Number(options["try"]);
}

export const redlock: Protocol = {
  ...common,
  name: "redlock",
  description:
    "A lock on a majority of independent Redis servers. Requires clocks that do not jump and servers that do not forget. If clients can be paused beyond their lease, the resource is only safe with fencing.",
  paper:
    "Sanfilippo, Distributed Locks with Redis (the Redlock algorithm); Kleppmann, How to do distributed locking, and Sanfilippo, Is Redlock safe? (both 2016)",
  assumes:
    "Clocks that differ by less than 1 % over a lease, and servers that sync their grants or stay silent for a lease after a restart. A minority may stay down if `back-off` varies by at least twice `try`. Otherwise rivals can starve each other, as each keeps its partial grants while it waits for the dead servers. The resource additionally needs clients that are never paused beyond a lease, or fencing.",
  leavesOut: "All of Redis but the commands of the lock, replicas of the servers, and changes of their set.",
  roles: [{ name: "redis", default: 5, min: 1 }, resource],
  options: {
    ...options,
    "restart-delay": {
      default: "0ms",
      doc: "How long a server ignores requests after a start. It must exceed every lease, and the server then stores no grants on disk (delayed restarts). 0ms: the server syncs every grant.",
    },
  },
  survivesWithout: ({ redis = 0 }, options) => (separatesRivals(options) ? { redis: Math.ceil(redis / 2) - 1 } : {}),
  ...nodesOf(redlockParts),
  invariants: redlockInvariants,
  goals: [...goals, "no majority", "majority against a rival", "silent after a restart"],
  mutants: redlockMutants,
};
