/** ZooKeeper: a coordination service on Zab, an atomic broadcast with an elected leader. */

import type { Protocol } from "../../harness/protocol.ts";
import { holder, nodesOf, noLostWrite } from "../locking/index.ts";
import { caughtUp } from "./caught-up.ts";
import { guarantees } from "./guarantees.ts";
import { invariants, leader } from "./invariants.ts";
import { mutants } from "./mutants.ts";
import { correctParts } from "./nodes.ts";
import { quorumsAnswer } from "./quorums.ts";
import { rules } from "./rules/index.ts";

export const zookeeper: Protocol = {
  name: "zookeeper",
  description:
    "A coordination service: a replicated tree of znodes with versions, sessions, ephemeral and sequential znodes, and watches; on top the recipes for locks and barriers. Changes are linearizable; reads are too after a sync.",
  paper:
    "Hunt, Konar, Junqueira, Reed, ZooKeeper: Wait-free coordination for Internet-scale systems (USENIX ATC 2010); Junqueira, Reed, Serafini, Zab: High-performance broadcast for primary-backup systems (DSN 2011)",
  assumes:
    "Servers are connected by streams, which may break at any time. Servers crash and restart with what they synced. The service answers while a majority is up and connected. Clocks affect only progress. What a lock protects is safe only with fencing, because a session can expire while its client is paused.",
  leavesOut:
    "Observers, dynamic reconfiguration, access control, multi, and watches on children. Snapshots are off by default, and are taken in one step, so they are not fuzzy.",
  transport: "stream",
  roles: [
    { name: "server", default: 3, min: 1 },
    { name: "resource", default: 1, min: 0, max: 1 },
  ],
  workloads: ["znodes"],
  /** ZooKeeper has its own client, which ignores these settings. */
  client: { target: "any", tryMs: 150, timeoutMs: 20_000, retry: false, role: "server" },
  options: {
    tick: { default: "100ms", doc: "How often a leader pings its followers, and how often unanswered messages are repeated." },
    "init-limit": { default: "1s", doc: "How long a leader and its followers may take to synchronise after an election." },
    "sync-limit": {
      default: "500ms",
      vary: ["1s"],
      doc: "How long a leader and its followers go on without hearing from each other.",
    },
    "session-timeout": {
      default: "2s",
      vary: ["500ms"],
      doc: "A session expires when no server has heard from its client for this long.",
    },
    "snap-count": {
      default: 0,
      doc: "A server takes a snapshot and drops its log after this many transactions, and a follower that is further behind is synchronised by SNAP; 0: never.",
    },
    try: { default: "150ms", doc: "How long a client waits before it repeats a message." },
    fencing: { default: true, doc: "The resource rejects writes with a smaller zxid than the greatest it has seen." },
  },
  ignoresWallClock: true,
  /** A server that forgets a promised epoch or an acknowledged transaction can help to elect a leader that lacks committed ones. */
  tolerates: () => ({ wiped: 0 }),
  survivesWithout: ({ server = 0 }) => ({ server: Math.ceil(server / 2) - 1 }),
  ...nodesOf(correctParts),
  invariants: [...invariants, ...guarantees, noLostWrite, quorumsAnswer, caughtUp, ...rules],
  selectors: { leader, holder },
  goals: [
    "joined a running ensemble",
    "second leader established",
    "follower ahead of its leader",
    "follower truncated its history",
    "snapshot taken",
    "follower got a snapshot",
    "leader gave up",
    "session expired",
    "session moved to another server",
    "request of an earlier connection dropped",
    "old version refused",
    "znode changed while its watcher was away",
    "waited for the lock",
    "waited at the barrier",
    "stale write refused",
  ],
  mutants,
};
