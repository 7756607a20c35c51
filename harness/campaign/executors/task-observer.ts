/** How a task learns of the clock and of interrupts, and reports what it finds before it has ended. */

import type { Observation } from "../../observations/observation.ts";
import type { Watch } from "../../run/failure/shrink/search.ts";
import type { Run, Violation } from "../../run/run.ts";
import type { RunOptions, RunWatcher } from "../../run/simulate.ts";
import type { Plan } from "../../worlds/scenario.ts";

/** A violation that a search has confirmed and that no seed has run yet, and the plan that showed it. */
export interface Suspicion {
  readonly violation: Violation;
  readonly plan: Plan;
}

/** What goes on outside while a task is worked at. */
export interface TaskObserver extends Watch {
  /** Called before each run of a batch or a search, with its index. */
  readonly begins?: (index: number) => void;
  /** Called with each run of a batch that has rows of the table, before it is repeated. */
  readonly measured?: (run: Pick<Run, "seed" | "search">) => void;
  /** Called before and during each run that has rows of a service's table. */
  readonly onTableProgress?: RunOptions["onTableProgress"];
  /** Called with each run of a batch that has a violation. */
  readonly found?: (run: Run) => void;
  /** Called when a batch's search has confirmed a violation. */
  readonly suspects?: (suspicion: Suspicion) => void;
  /** Called when a batch begins to plan its first run, which may take a whole search, and again when it has that plan. */
  readonly plans?: (isPlanning: boolean) => void;
  readonly watcher?: RunWatcher;
  /** Asked at each event of a batch. True gives up the current run, and the batch ends with the runs before it. */
  readonly abandoned?: () => boolean;
  /** Gets what all runs of the task notice about the simulation, including dry runs and those of a search, by `observationKey`. */
  readonly notices?: Map<string, Observation>;
  /** The time in ms since 1970. It must work inside a handler too. Without it, `untilMs` of a task never comes. */
  readonly nowMs?: () => number;
}

/** Whether this time has come, in ms since 1970. */
export function isPast(timeMs: number | undefined, { nowMs }: TaskObserver): boolean {
  return timeMs !== undefined && nowMs !== undefined && nowMs() >= timeMs;
}

/** An observer that also interrupts its task at this time. */
export function withDeadline(untilMs: number | undefined, outside: TaskObserver): Watch {
  return { ...outside, interrupted: () => outside.interrupted?.() === true || isPast(untilMs, outside) };
}
