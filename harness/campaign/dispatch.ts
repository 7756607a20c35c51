/**
 * The interface through which the campaign loop submits its tasks and gets their results. The loop is a generator that yields
 * whatever it waits for, so the same code runs under a synchronous driver (in-process.ts) and an asynchronous one (run-campaign.ts).
 */

import type { FailureTask, FoundFailure } from "../run/failure/failure.ts";
import type { Run } from "../run/run.ts";
import type { CutResult, CutTask } from "../run/servers/shrink/cut-tasks.ts";
import type { Searched } from "../run/timed-search.ts";
import type { Catalogue } from "../scenario/index.ts";
import type { ShrinkProgress, Tally } from "./executors/executor.ts";
import type { BatchTask, SearchTask } from "./executors/tasks.ts";
import type { SingleRunTask } from "./servers/tasks.ts";

/** Gives a task's result when the loop needs it: at once under the synchronous driver, else as a promise. */
export type Pending<T> = () => T | Promise<T>;

export type Steps<T> = Generator<Pending<unknown>, T, unknown>;

export interface Dispatch {
  /** As the executor's: 0 in the calling thread. */
  readonly workers: number;
  /** Where there can be a journal. */
  readonly catalogue?: Catalogue;
  /** The result is undefined when the batch was dropped. */
  batch(task: BatchTask): Pending<Run[] | undefined>;
  /** The result is undefined when the task was dropped, and for a dry run that has succeeded. */
  singleRun(task: SingleRunTask): Pending<Run | undefined>;
  /** Where runs are made on other machines. */
  readonly tally?: ((task: BatchTask) => Pending<Tally | undefined>) | undefined;
  /** Where there can be a time limit. */
  search?(task: SearchTask): Pending<Searched | undefined>;
  /** `isPreview`: the same failure will be submitted again, so this one does not count as progress. */
  failure(task: FailureTask, isPreview?: boolean): Pending<FoundFailure>;
  /** The result is undefined when the task was given up. */
  cut(task: CutTask): Pending<CutResult | undefined>;
  /** Hears how far the cuts have come, and undefined when they have ended. */
  onCut?(progress: ShrinkProgress | undefined): void;
  /** The batches that are still pending are no longer needed. The result comes when the workers are free of them. */
  dropBatches?(): Pending<unknown>;
  /** How long the campaign has waited for workers that were busy with another scenario, in ms. */
  waitedMs?(): number;
}

/** `yield* wait(pending)` is the loop's `await`. */
export function* wait<T>(pending: Pending<T>): Steps<T> {
  return (yield pending) as T;
}
