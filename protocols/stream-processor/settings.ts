/** The options of the stream processor, and its fixed times. */

import type { OptionSpec } from "../../harness/protocol.ts";

export const options = {
  parallelism: { default: 2, min: 1, vary: [3], doc: "The number of subtasks, and of partitions of the input." },
  "checkpoint-every": { default: "200ms", doc: "The pause between the end of a checkpoint and the start of the next." },
  sink: {
    default: "transactional",
    choices: ["transactional", "plain"],
    doc: "Whether output becomes visible when its checkpoint is complete, or as soon as the barrier flushes it.",
  },
} as const satisfies Readonly<Record<string, OptionSpec>>;

/** How often heartbeats are sent, sources poll, and what is not acknowledged is repeated. */
export const tickMs = 80;
/** After this silence a task manager counts as dead. */
export const heartbeatTimeoutMs = 500;
/** A checkpoint that takes longer fails the job. */
export const checkpointTimeoutMs = 1_200;
