/**
 * The record from which a search continues in a later command. A search is a function of the executions that it receives, so replaying
 * them restores its state. A running app cannot be saved, so executions are recorded in segments, each of which begins with a start of the app.
 */

import type { Capabilities } from "../../../check/checkers/instruments.ts";
import type { Job } from "./runner.ts";
import type { Execution } from "./sequence.ts";

/** Plain data. `cost` is the runner's total: after each execution, and at the end of the segment. */
export interface Segment {
  readonly executions: readonly { readonly job: string; readonly execution: Execution; readonly cost: number }[];
  readonly cost: number;
  readonly can: Capabilities;
  /** The operations that got 429 right after a start. */
  readonly limited: readonly string[];
}

/** The time limit was reached before an execution. */
export class OutOfTimeError extends Error {}

/** The search has requested another execution than the one that was recorded. */
export class SegmentMismatchError extends Error {}

export const keyOfJob = (job: Job): string => (typeof job === "function" ? "" : JSON.stringify(job));

/** After this much work the app is restarted to end a segment, with or without a time limit. A cut loses at most about one segment. */
export const segmentCostOf = (startCost: number): number => Math.max(100, 6 * startCost);

/** The others are compared with an earlier execution of the same process. */
export function mayBeginSegment({ options }: Exclude<Job, () => Execution>): boolean {
  return options.repeatsSetUp === undefined && options.variation === undefined && options.random === undefined;
}
