/** Analyses a shrunk failure with further runs: what becomes of it without each part, and from when on it was unavoidable. */

import { alertsCheck } from "../../alerts/monitoring/settings.ts";
import type { Catalogue } from "../../scenario/index.ts";
import { forReason } from "../../worlds/reasons.ts";
import type { Prepared } from "../prepared.ts";
import type { Run } from "../run.ts";
import { planOf, tracedOf, watchingRuns } from "../simulate.ts";
import { stoppable } from "../stoppable.ts";
import { type Need, necessity } from "./necessity.ts";
import { fewFutures, futuresOf, futuresOfApps, type NoReturn, noReturn } from "./no-return.ts";

export interface FailureAnalysis {
  /** What happens to the violation if each remaining part is removed. Absent if nothing was removed. */
  readonly necessity?: readonly Need[];
  /** The point from which the violation was unavoidable. Absent if nothing was removed, or nothing led to the violation. */
  readonly noReturn?: NoReturn;
}

/** The work that one analysis may take in a world that counts work, in µs. */
const maxWorkUs = 15_000_000;
/** The same for a run with oversized handlers, as a sum of `excessWork`. */
const maxExcessWork = 2_000_000;

/**
 * `run` is the run of this prepared explicit scenario. `futures` replaces the usual number of continuations that are played from
 * each moment. An analysis that is not complete when `isOverdue` becomes true is left out.
 */
export function analyse(
  prepared: Prepared,
  catalogue: Catalogue,
  run: Run,
  futures: number | undefined,
  isOverdue?: () => boolean,
): FailureAnalysis {
  const { violation } = run;
  const { repeats, policy } = prepared.world;
  // An alert goes wrong over minutes of traffic, so no single operation or moment decides it.
  if (violation === undefined || !repeats || violation.check === alertsCheck) return {};
  const isLimited = policy.shrinkWorkUs !== undefined && futures === undefined;
  const withinLimit = limitRuns(
    isLimited ? maxWorkUs / (run.activity?.workUs ?? 0) : maxExcessWork / (run.excessWork ?? 0),
    isOverdue,
  );
  const needs = withinLimit(() => necessity(prepared, catalogue, violation, run.finalRequests));
  const usual = policy.analysisRuns === "few" ? futuresOfApps : fewFutures;
  const point = seeksNoReturn(prepared, run, futures)
    ? withinLimit(() => noReturn(prepared, tracedOf(prepared, run), futures === undefined ? usual : futuresOf(futures)))
    : undefined;
  return { ...(needs && { necessity: needs }), ...(point && { noReturn: point }) };
}

function seeksNoReturn(prepared: Prepared, run: Run, futures: number | undefined): boolean {
  const { operations, faults } = planOf(prepared, run);
  // An empty plan always fails, so no moment has decided it.
  if (operations.length === 0 && faults.length === 0) return false;
  // Judging one future of a scripted run takes many runs, and a limit on work allows too few. Those are played only on request.
  return futures !== undefined || (prepared.workload.script ?? prepared.world.policy.shrinkWorkUs) === undefined;
}

/** Returns a function that does some work, or abandons it once all its calls together have made more than `maxRuns` runs. */
function limitRuns(maxRuns: number, isOverdue?: () => boolean): <T>(work: () => T) => T | undefined {
  let runs = 0;
  const isOver = (): boolean => runs > maxRuns || isOverdue?.() === true;
  return (work) => watchingRuns({ ends: () => void runs++ }, () => forReason("explain", () => stoppable(isOver, work)));
}
