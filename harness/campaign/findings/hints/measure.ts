/** Makes one run, and returns its coverage. */

import { sameKind } from "../../../run/failure/shrink/search.ts";
import type { Prepared } from "../../../run/prepared.ts";
import type { Run, Violation } from "../../../run/run.ts";
import { type Heartbeat, type RunOptions, runOnce, watchingRuns } from "../../../run/simulate.ts";
import { defaultBudgets } from "../../../sim/model/budgets.ts";
import { type Coverage, takeCoverage } from "./block-coverage.ts";
import type { NearbyRun } from "./nearby-plans.ts";
import { isTestedScript } from "./places.ts";

export interface Measured {
  readonly run: Run;
  readonly coverage: Coverage;
  /** How many handlers it called. Other events, such as a message that is dropped, run no code. */
  readonly handlers: number;
}

/** The last phases that a run leaves out. */
export type Ending = Pick<RunOptions, "skipsWatch" | "skipsReopening">;

/** An event costs the simulator as much time as this many calls of the tested code. */
const workOfEvent = 100;

export const take = (): Coverage => takeCoverage(isTestedScript);

/** The coverage ends with the recording, since checkers and the runs that confirm a violation follow only some runs. */
export function measure({ prepared, seed, plan }: NearbyRun, ending: Ending, onHandler?: Heartbeat): Measured {
  let coverage: Coverage = new Map();
  let [runs, handlers] = [0, 0];
  const onRecording = (): void => {
    coverage = take();
  };
  const begins = (): void => void runs++;
  const beat: Heartbeat = (_event, node, atUs) => {
    if (runs > 1) return;
    handlers++;
    onHandler?.(handlers, node, atUs);
  };
  const run = watchingRuns({ begins, beat }, () =>
    runOnce(prepared, seed, { ...ending, plan, budgets: defaultBudgets, onRecording }),
  );
  // Otherwise what judging has run would count for the next run.
  if (runs > 1 || isJudgedByUser(prepared)) take();
  return { run, coverage, handlers };
}

/** Only the bundle of a protocol can have workloads and checkers. */
const isJudgedByUser = ({ world }: Prepared): boolean => !world.policy.hasProcesses;

/**
 * Failing and passing runs end differently: one waits for minutes, and its keep-alives run, whereas the other has its tabs reopened. That code
 * would seem to go together with the outcome. So all runs leave out the phases that the shrunk run's `violation` does not need.
 */
export function shortestEnding(shrunk: NearbyRun, violation: Violation): Measured & { readonly ending: Ending } {
  for (const ending of [{ skipsWatch: true, skipsReopening: true }, { skipsWatch: true }]) {
    const measured = measure(shrunk, ending);
    if (sameKind(measured.run.violation, violation)) return { ...measured, ending };
  }
  return { ...measure(shrunk, {}), ending: {} };
}

/** A measure of a run's time that is the same on every machine. */
export function workOf({ run, coverage }: Measured): number {
  let work = run.events * workOfEvent;
  for (const { ranges } of coverage.values()) for (const { count } of ranges) work += count;
  return work;
}
