/**
 * The interface between the race finder and a running app. The search and the checks are generators that yield one request sequence
 * after another, so the same code drives an app in the simulation, on real processes, and inside a test process.
 */

import type { Capabilities } from "../../../check/checkers/instruments.ts";
import type { Allowance } from "../../../observations/allow.ts";
import type { Settings } from "../settings.ts";
import type { Execution, ExecutionOptions, RequestSequence } from "./sequence.ts";

/** A sequence to execute, or a function that makes a run of its own. */
export type Job = { readonly sequence: RequestSequence; readonly options: ExecutionOptions } | (() => Execution);

/** A computation that needs executions of the app. */
export type Experiment<Result> = Generator<Job, Result, Execution>;

export function* execute(sequence: RequestSequence, options: ExecutionOptions = {}): Experiment<Execution> {
  return yield { sequence, options };
}

/** Sends the requests of a sequence from one initial state, holds them at their preemptions, and records their steps and the final state. */
export interface AppRunner {
  readonly settings: Settings;
  /** The observations that the user accepts. */
  readonly allow?: readonly Allowance[] | undefined;
  /** Known after the first execution. */
  readonly can: Capabilities;
  /** Whether restoring the databases restores the app's state. Set to false once the app is known to keep state elsewhere. */
  rewinds: boolean;
  /** Set while a finding is being confirmed, which a time limit does not interrupt. */
  isConfirming?: boolean;
  /** The work so far. The unit is one attempt on a small app. */
  readonly cost: number;
  /** Without `can.seeInside`: each operation and database in which another request has overlapped it, as in "POST /orders db". */
  readonly overlaps: ReadonlySet<string>;
  run<Result>(experiment: Experiment<Result>): Result | Promise<Result>;
}

/** The entries that an execution adds to `AppRunner.overlaps`. */
export function overlapsIn({ activities, attempts }: Execution): string[] {
  return [...activities].flatMap(([id, { overlappedIn = [] }]) =>
    overlappedIn.map((database) => `${attempts.get(id)!.input.f} ${database}`),
  );
}

/** The result of an execution that ended before it could show anything. */
export function stoppedExecution(stop: NonNullable<Execution["stop"]>): Execution {
  return { attempts: new Map(), activities: new Map(), tookMs: 0, restarts: [], firstFaultUs: Number.POSITIVE_INFINITY, stop };
}
