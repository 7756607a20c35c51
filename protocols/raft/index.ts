/**
 * Raft: a replicated log under a linearizable key-value store, available while a majority of the servers is up. Also exports what
 * other protocols need to build on it.
 */

import type { Context, Options, Protocol } from "../../harness/protocol.ts";
import { type Host, HostedRaft } from "./hosted.ts";
import { invariants, leader } from "./invariants.ts";
import { keyValue } from "./key-value.ts";
import { mutants } from "./mutants.ts";
import { orders, Raft } from "./raft.ts";
import { rules } from "./rules/index.ts";
import { batchOption, raftOptions, snapshotOption } from "./settings.ts";
import type { StateMachine } from "./state-machine.ts";

export type { Host, HostedRaft } from "./hosted.ts";
export { invariants as raftInvariants, leader as raftLeader } from "./invariants.ts";
export { type KeyValueOp, keyValue, type Value } from "./key-value.ts";
export { invariantOf, Part, selectorOf } from "./part.ts";
export { orders as raftOrders, Raft } from "./raft.ts";
export { Sessions } from "./sessions.ts";
export { leaseLength, raftOptions } from "./settings.ts";
export type { StateMachine } from "./state-machine.ts";

/** For protocols built on Raft: creates servers that replicate this state machine. */
export function raftOver<State, Op>(machine: StateMachine<State, Op>): (ctx: Context, options: Options) => Raft<State, Op> {
  return (ctx, options) => new Raft(ctx, options, machine);
}

/** For protocols whose servers contain a Raft node and talk to their clients themselves. */
export function hostRaft<State, Op>(ctx: Context, options: Options, host: Host<State, Op>): HostedRaft<State, Op> {
  return new HostedRaft(ctx, options, host, raftOver);
}

/** All goals that a Raft server can reach. A protocol built on Raft adds them to its own list. */
export const raftGoals = [
  "second leader elected",
  "leader stepped down",
  "log overwritten",
  "request redirected",
  "retried request answered from the session",
  "read waited for a round",
  "read under a lease",
  "pre-vote refused",
  "snapshot taken",
  "snapshot installed",
  "snapshot installed below the end of the log",
  "log replaced by a snapshot",
  "joint consensus",
  "members changed",
  "leader removed itself",
  "change of members given up",
  "leadership handed over",
  "transfer given up",
] as const;

export const raft: Protocol = {
  name: "raft",
  description:
    "A replicated log with an elected leader; a key-value store with exactly-once requests and linearizable reads by read index. Servers can be added and removed. Options and operator orders add snapshots, pre-vote, leases and leadership transfer.",
  paper:
    "Ongaro, Ousterhout, In Search of an Understandable Consensus Algorithm (Extended Version), 2014, https://raft.github.io/raft.pdf; Ongaro, Consensus: Bridging Theory and Practice (thesis), 2014; Ongaro, Bug in single-server membership changes (raft-dev), 2015",
  assumes:
    "Messages may be lost, duplicated, delayed and reordered. Servers crash and restart with what they synced. Clocks may be arbitrarily wrong, except for leases, where their drift is bounded by an option.",
  leavesOut:
    "Learners that stay without a vote, snapshots in several chunks, and the expiry of client sessions. A server that returns with an empty disk is not repaired while the same leader lasts, because a leader never lowers a match index.",
  transport: "datagram",
  roles: [{ name: "server", default: 5, min: 1, membership: { impliedFor: "raft" }, spares: true }],
  workloads: ["key-value", "register"],
  client: { target: "leader", tryMs: 300, timeoutMs: 1500, retry: true },
  options: { ...raftOptions, "snapshot-every": snapshotOption, batch: batchOption },
  orders,
  ignoresWallClock: true,
  catchUp: { snapshots: { applied: "installed" }, members: "configured.servers" },
  /**
   * A server that forgets its vote can vote twice, and one that forgets its log can help to elect a leader that lacks committed
   * entries. A server that detects a damaged disk stops, and fewer than half may stay down.
   */
  tolerates: (servers) => ({ wiped: 0, damaged: Math.ceil(servers / 2) - 1 }),
  survivesWithout: ({ server = 0 }) => ({ server: Math.ceil(server / 2) - 1 }),
  create: raftOver(keyValue),
  invariants: [...invariants, ...rules],
  selectors: { leader },
  goals: raftGoals,
  mutants,
};
