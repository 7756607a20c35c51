/**
 * Chubby: a lock service with small files on a replicated log, with sessions and consistent caches, and a resource protected by
 * its locks.
 */

import type { Protocol } from "../../harness/protocol.ts";
import { raft, raftGoals, raftOptions, raftOrders } from "../raft/index.ts";
import { holder, invariants, master } from "./invariants.ts";
import { mutants } from "./mutants.ts";
import { client, server } from "./nodes.ts";

export const chubby: Protocol = {
  name: "chubby",
  description:
    "A lock service on consensus: files with advisory locks, sessions with keep-alives, consistent client caches, sequencers, lock-delay, and master fail-over by epochs. All times are a tenth of the paper's.",
  paper: "Burrows, The Chubby lock service for loosely-coupled distributed systems, OSDI 2006",
  assumes:
    "Two clocks differ by at most 1 % over a lease. The resource needs no timing assumption if it checks sequencers; otherwise no message may take longer than the lock-delay.",
  leavesOut:
    "Directories, access control, ephemeral files, shared locks, proxies, partitioning, mirrors and backups. The log is Raft's, where Chubby has Paxos.",
  transport: "datagram",
  roles: [
    { name: "server", default: 5, min: 1 },
    { name: "resource", default: 1, min: 0, max: 1 },
  ],
  workloads: ["files"],
  /** Chubby has its own client, which ignores these settings. */
  client: { target: "leader", tryMs: 200, timeoutMs: 20_000, retry: true, role: "server" },
  options: {
    ...raftOptions,
    lease: { default: "1200ms", doc: "The length of a session lease (12 s in the paper)." },
    grace: {
      default: "4500ms",
      doc: "How long a client whose lease has expired looks for a master before it gives up its session (45 s in the paper).",
    },
    "lock-delay": {
      default: "800ms",
      doc: "How long a lock is withheld after its holder's session expired (up to a minute in the paper).",
    },
    sequencers: { default: true, doc: "The resource rejects writes with an older lock generation than the newest it has seen." },
    try: { default: "200ms", doc: "How long clients and servers wait for an answer before they ask again." },
    "back-off": { default: "50ms..150ms", doc: "How long a client waits before it tries a taken lock again." },
    patience: { default: "20s", doc: "How long a client tries to get a lock before the operation fails." },
  },
  orders: { "transfer-leadership": raftOrders["transfer-leadership"] },
  ignoresWallClock: true,
  /** As in Raft, except for damaged disks: the resource has a disk too, and there is only one resource. */
  tolerates: () => ({ wiped: 0 }),
  survivesWithout: ({ server = 0 }) => ({ server: Math.ceil(server / 2) - 1 }),
  create: (ctx, options) => server(ctx, options),
  createClient: (ctx, options) => client(ctx, options),
  invariants,
  selectors: { ...raft.selectors, master, holder },
  goals: [
    ...raftGoals,
    "new master with sessions",
    "master deposed",
    "fail-over heard of",
    "session in jeopardy",
    "session came through jeopardy",
    "session expired",
    "session ended",
    "holder in jeopardy",
    "lock withheld",
    "lock-delay over",
    "read from the cache",
    "read while a write waits",
    "write waited for caches",
    "invalidation overtook the content",
    "stale sequencer refused",
  ],
  mutants,
};
