/** MapReduce: a master and workers count words, and survive each other's failures. */

import type { Protocol } from "../../harness/protocol.ts";
import { invariants } from "./invariants.ts";
import { mutants } from "./mutants.ts";
import { server } from "./nodes.ts";
import { options } from "./settings.ts";

export const mapReduce: Protocol = {
  name: "mapreduce",
  description:
    "A master gives map and reduce tasks to workers. Lost tasks are executed again, stragglers get backup tasks, output files appear atomically, and another master resumes from a checkpoint.",
  paper: "Dean, Ghemawat, MapReduce: Simplified Data Processing on Large Clusters (OSDI 2004)",
  assumes:
    "Map and reduce functions are deterministic. Workers and masters may crash, pause and be cut off; a worker that crashes loses its intermediate files. The global file system keeps what it has acknowledged, and renames files atomically.",
  leavesOut:
    "Locality, sorted output, skipping bad records, counters, and jobs other than counting words. The global file system is one node; file-system models that.",
  transport: "datagram",
  roles: [
    { name: "master", default: 2, min: 1 },
    { name: "worker", default: 4, min: 1 },
    { name: "storage", default: 1, min: 1, max: 1 },
  ],
  workloads: ["word-count"],
  client: { target: "leader", role: "master", tryMs: 500, timeoutMs: 5_000, retry: true },
  options,
  /** The global file system must not lose its files. */
  tolerates: () => ({ wiped: 0 }),
  create: (ctx, options) => server(ctx, options),
  survivesWithout: ({ master = 1, worker = 1 }) => ({ master: master - 1, worker: Math.floor(worker / 2) }),
  invariants,
  goals: [
    "worker failed",
    "completed map task executed again",
    "backup task started",
    "one of two executions finished first",
    "second master elected",
    "job continued from a checkpoint",
  ],
  mutants,
};
