/** What campaigns and commands get their runs from. Tasks and results are plain data, so an executor may do them anywhere. */

import type { Run } from "../../run/run.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { ResultOf, Task } from "./task-runner.ts";

export interface Executor {
  /** How many tasks it works at side by side, away from the calling thread; 0 when the calling thread does them. */
  readonly workers: number;
  /** Tasks start in the order in which they were submitted. Rejects with EndlessHandlerError, TaskDroppedError, or the task's own error. */
  submit<T extends Task>(task: T): Promise<ResultOf<T>>;
  /** The results of this scenario's batches are no longer needed, so they may be dropped. */
  dropBatches?(scenario: Scenario): void;
  /** Ends shrinking everywhere with its best result so far, and waits only briefly for handlers that do not return. */
  cutShort?(): void;
  /** The violations that are being shrunk at this moment. */
  shrinking?(): readonly ShrinkProgress[];
  close(): Promise<void>;
}

export interface ShrinkProgress {
  /** Runs so far. */
  readonly runs: number;
  /** What is left. */
  readonly operations: number;
  readonly faults: number;
}

/** A handler did not return. */
export class EndlessHandlerError extends Error {
  /** The indexes of the run in its task, of the event in that run, and of the node. */
  readonly at: { readonly run: number; readonly event: number; readonly node: number };
  constructor(at: EndlessHandlerError["at"]) {
    super("a handler did not return");
    this.at = at;
  }
}

/** The task was given up, as its result was not needed or there was no time left for it. */
export class TaskDroppedError extends Error {}

/** The run of one seed, checked for determinism. */
export async function runSeed(executor: Executor, scenario: Scenario, seed: number): Promise<Run> {
  return (await executor.submit({ kind: "batch", scenario, firstSeed: seed, count: 1 }))[0]!;
}
