/**
 * The `Executor` interface, which performs the runs of campaigns and commands. Tasks and results are plain data, so an executor may
 * do them anywhere.
 */

import { CodedError } from "../../codes.ts";
import type { Run } from "../../run/run.ts";
import type { RunInputs } from "../../sim/servers/inputs.ts";
import type { SimulationCosts } from "../../worlds/reasons.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { TotalsData } from "../totals.ts";
import type { Suspicion } from "./task-observer.ts";
import type { BatchTask, ResultOf, Task } from "./tasks.ts";

/** Gets what the simulations of a task have taken, just before its result. */
export type OnCosts = (costs: SimulationCosts) => void;

export interface Executor {
  /** How many tasks it works at side by side, away from the calling thread; 0 when the calling thread does them. */
  readonly workers: number;
  /** Tasks start in the order in which they were submitted. Rejects with UnfinishedRunError, TaskDroppedError, or the task's own error. */
  submit<T extends Task>(task: T, onCosts?: OnCosts): Promise<ResultOf<T>>;
  /** Where runs are made on other machines: the totals of a batch of any length. Undefined when it was dropped. */
  tally?(task: BatchTask): Promise<Tally | undefined>;
  /** The results of this scenario's batches are no longer needed, so they may be dropped. */
  dropBatches?(scenario: Scenario): void;
  /** Ends batches after their current run and shrinking with its best result so far, and waits only briefly for long runs and for handlers that do not return. This lasts until it is closed. */
  cutShort?(): void;
  /** Ends the idle workers, which frees what their last runs have left in memory. A later task starts another. */
  endIdleWorkers?(): Promise<void>;
  /** What the searches of this scenario have found so far. */
  suspicions?(scenario: Scenario): readonly Suspicion[];
  /** This scenario's violations that are being shrunk at this moment, in the order in which they were submitted. */
  shrinking?(scenario: Scenario): readonly ShrinkProgress[];
  /** The runs that have been going on for several seconds. */
  longRuns?(): readonly LongRun[];
  /** How long this scenario's tasks have waited so far, in ms, while every worker was busy with another scenario. */
  waitedMs?(scenario: Scenario): number;
  close(): Promise<void>;
}

/** The runs of a batch, added up. */
export interface Tally {
  /** The campaign ends with the last of them. Otherwise they are as many as were asked for. */
  readonly ends: boolean;
  /** The digest of the first. */
  readonly digest: string;
  /** What executables have read in any of them. */
  readonly inputs?: RunInputs | undefined;
  readonly part: TotalsData;
  readonly tookMs: number;
}

export interface ShrinkProgress {
  readonly seed: number;
  /** Runs so far. */
  readonly runs: number;
  /** What is left. */
  readonly operations: number;
  readonly faults: number;
  /** For Linux servers: the share of the budget that is spent, from 0 to 1. */
  readonly spent?: number;
}

/** A single run that is still going on. */
export interface LongRun extends Pick<Position, "seed" | "event" | "atUs"> {
  readonly scenario: Scenario;
  /** Why it is made: as a seed of the campaign, to plan one, to check that one repeats, or again for the report of a failure. */
  readonly purpose: "seed" | "plan" | "determinism" | "failure";
  /** How long it has been going on, in real ms. */
  readonly elapsedMs: number;
  /** While its servers are starting: how many are up. A start that is stuck has the last error of `ready`, or their latest output. */
  readonly waitsFor?: string;
  readonly isStuck?: true;
}

/** Where a worker stood. */
export interface Position {
  /** The index of the run in its task. */
  readonly run: number;
  /** The seed of the run that began last, which may be a dry run; undefined if none has begun for this index. */
  readonly seed: number | undefined;
  /** The number of the event in that run; 0 before its first event and after its last. */
  readonly event: number;
  /** The index of the event's node. */
  readonly node: number;
  readonly atUs: number;
  /** The last lines that an app printed during that event. */
  readonly printed: readonly string[];
}

const unfinished = { endless: "never came to an end", "out-of-memory": "ran out of memory", "code-threw": "threw" } as const;

/** The user's code kept a run from ending. `code` says how. */
export class UnfinishedRunError extends CodedError {
  readonly at: Position;
  /** "never came to an end", "threw TypeError: ..." */
  readonly how: string;

  constructor(code: keyof typeof unfinished, at: Position, thrown?: string) {
    const how = thrown === undefined ? unfinished[code] : `${unfinished[code]} ${thrown}`;
    super(`your code ${how}, so this command has no result; \`seedquake run\` on the same scenario shows where`, code);
    this.at = at;
    this.how = how;
  }
}

/** The task was given up, as its result was not needed or there was no time left for it. */
export class TaskDroppedError extends Error {}

/** The run of one seed, checked for determinism. */
export async function runSeed(executor: Executor, scenario: Scenario, seed: number): Promise<Run> {
  return (await executor.submit({ kind: "batch", scenario, firstSeed: seed, count: 1 }))[0]!;
}
