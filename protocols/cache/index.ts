/** A cache in front of a database, as Memcache is used at Facebook. */

import type { Protocol } from "../../harness/protocol.ts";
import { invariants } from "./invariants.ts";
import { mutants } from "./mutants.ts";
import { create } from "./nodes.ts";
import { options } from "./settings.ts";

export const cache: Protocol = {
  name: "cache",
  description:
    "A look-aside cache in front of a database. Leases keep a reader from setting what was just invalidated, and many readers from loading the same key. With write-behind, the cache takes the writes and flushes them later.",
  paper: "Nishtala et al., Scaling Memcache at Facebook (NSDI 2013)",
  assumes:
    "Messages may be lost, duplicated, delayed and reordered. Nodes crash and restart with what they synced. A read is at most as old as the time to live, by the cache's stopwatch. A key needs its cache, and after a miss the database.",
  leavesOut:
    "Regions and their replicas, pools, Gutter servers, eviction by size, and stale values for readers that wait. Write-behind is not in the paper; its journal is never compacted.",
  transport: "datagram",
  roles: [
    { name: "web", default: 3, min: 1 },
    { name: "cache", default: 2, min: 1 },
    { name: "database", default: 1, min: 1, max: 1 },
  ],
  workloads: ["key-value", "register"],
  client: { target: "any", tryMs: 200, timeoutMs: 1_500, retry: true },
  options,
  ignoresWallClock: true,
  tolerates: () => ({ wiped: 0 }),
  create: (ctx, options) => create(ctx, options),
  invariants,
  goals: ["reader waited for a lease", "set refused", "dirty rows flushed"],
  mutants,
};
