/** A stream processor like Flink, with one job: a running sum for each key, written exactly once. */

import { invariant } from "../../harness/check/invariants/index.ts";
import type { Protocol } from "../../harness/protocol.ts";
import { mutants } from "./mutants.ts";
import { create } from "./nodes.ts";
import { options } from "./settings.ts";

export const streamProcessor: Protocol = {
  name: "stream-processor",
  description:
    "A job that keeps a sum for each key, as in Flink. Aligned barriers make checkpoints, a failure replays the input from the last one, and a transactional sink writes each row once.",
  paper:
    "Carbone et al., State Management in Apache Flink (VLDB 2017); Carbone et al., Lightweight Asynchronous Snapshots for Distributed Dataflows (2015); Chandy, Lamport, Distributed Snapshots (TOCS 1985)",
  assumes:
    "Messages may be lost, duplicated, delayed and reordered. Nodes crash and restart with what they synced. The job makes progress while the broker, the job manager and one task manager are up.",
  leavesOut:
    "Event time, watermarks and windows; unaligned, incremental and concurrent checkpoints; savepoints and rescaling; back pressure; standby job managers. The broker is one node, and never aborts or times out a transaction.",
  transport: "datagram",
  roles: [
    { name: "broker", default: 1, min: 1, max: 1 },
    { name: "jobmanager", default: 1, min: 1, max: 1 },
    { name: "taskmanager", default: 3, min: 1 },
  ],
  workloads: ["events"],
  client: { target: "sticky", tryMs: 200, timeoutMs: 1_500, retry: true },
  options,
  ignoresWallClock: true,
  tolerates: () => ({ wiped: 0 }),
  survivesWithout: ({ taskmanager = 1 }) => ({ taskmanager: taskmanager - 1 }),
  create: (ctx, options) => create(ctx, options),
  invariants: [
    invariant(
      { "only-grows": "completed.checkpoint", strictly: true },
      { name: "checkpoints are final", states: "The job never goes back before a checkpoint that was complete." },
    ),
  ],
  goals: ["restored from a checkpoint", "events waited for alignment", "commit repeated after a restart"],
  mutants,
};
