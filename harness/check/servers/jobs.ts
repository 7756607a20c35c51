/** What a run of the workload `jobs` records of the work that follows the submits. Times are in µs. */

import type { NodeId } from "../../protocol.ts";

/** One of the facts that the workload lists under `effects`. */
export interface JobEffect {
  readonly name: string;
  /** The value of the field that names its job. Undefined if the fact lacks that field. */
  readonly job: string | undefined;
  readonly atUs: number;
}

/** A timer of a server that has yet to fire. */
export interface PendingTimer {
  readonly node: NodeId;
  readonly setAtUs: number;
  readonly dueUs: number;
}

/** How the wait for jobs has ended that were still not done. */
export interface GivenUp {
  /** workloads/servers/back-ends/jobs/late-jobs.ts explains these. */
  readonly reason: "idle" | "overdue" | "budget" | "too-costly" | "real-time";
  /** The wait began at the heal. */
  readonly waitedUs: number;
  readonly events: number;
  /** Whether any poll was held back during the wait. */
  readonly hasSlowedPolls?: boolean;
  /** Set if the jobs were done only when the polls were held back, from `atUs` on. What has happened since does not count. */
  readonly release?: { readonly atUs: number; readonly heldUs: number } | undefined;
  /** The earliest timer that was set after the first submit, and that had been pending for most of the wait. */
  readonly timer?: PendingTimer | undefined;
}

export interface JobWork {
  readonly effects: readonly JobEffect[];
  /** When the last job of the plan was seen to be done. Absent if that is not known. */
  readonly doneAtUs?: number | undefined;
  /** When the run had seen all jobs done. Restarted Linux servers may get further submits, whose jobs are not waited for. */
  readonly settledAtUs?: number | undefined;
  readonly givenUp?: GivenUp | undefined;
}
