/** Turns a failing run into a failure: shrunk, traced and explained, with everything that its report shows. */

import { alertsCheck } from "../../alerts/monitoring/settings.ts";
import { asExplicit, type Catalogue } from "../../scenario/index.ts";
import { forReason } from "../../worlds/reasons.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { prepare } from "../prepare.ts";
import { asCounterexample, type Prepared } from "../prepared.ts";
import type { Run, TracedRun, Violation } from "../run.ts";
import { rootSeed } from "../seeds.ts";
import { disruptionAfterShrinking } from "../servers/failed-disruption.ts";
import { withKeptAddresses } from "../servers/failure/addresses.ts";
import { withDiskModel } from "../servers/failure/disk-model.ts";
import { withFirstStart } from "../servers/failure/first-start.ts";
import { withNearest } from "../servers/failure/nearest.ts";
import { withPatternsWithoutFaults } from "../servers/failure/without-faults.ts";
import { planOf, runTraced, tracedOf, watchingRuns } from "../simulate.ts";
import { stoppable } from "../stoppable.ts";
import { checkRepetition, runAgain } from "./forensics.ts";
import { type Need, necessity } from "./necessity.ts";
import { fewFutures, futuresOf, futuresOfApps, type NoReturn, noReturn } from "./no-return.ts";
import type { Watch } from "./shrink/search.ts";
import { type ServerShrinking, type Sizes, shrink, sizes } from "./shrink/shrink.ts";
import { signature } from "./signature.ts";
import { withSingleVersions } from "./single-versions.ts";
import { violationShape } from "./violation-shape.ts";

/** One failure of a campaign, shrunk. */
export interface Failure {
  readonly seed: number;
  /** Digest of the run of that seed as it was found, before anything was taken away. */
  readonly foundDigest: string;
  readonly violation: Violation;
  /** The explicit scenario (format 1) that replays it: the minimal one, or the original plan when shrinking was off. */
  readonly scenario: Scenario;
  readonly run: TracedRun;
  readonly before: Sizes;
  readonly after: Sizes;
  /** Runs that shrinking took, and whether it came to its end (1-minimal) or its budget ran out. */
  readonly shrinkRuns: number;
  readonly minimal: boolean;
  /** Whether the budget ended the search for fewer parts: no single one can go where `minimal` is true, and several together may. */
  readonly cutShort?: boolean;
  /** What becomes of the violation without each part that is left; absent when nothing was taken away. */
  readonly necessity?: readonly Need[];
  /** From when on it was lost; absent when nothing was taken away, or nothing led to it. */
  readonly noReturn?: NoReturn;
  /** A search found it and was interrupted before it could be replayed. Its run has no trace, and its digest is all zeros. */
  readonly unconfirmed?: true;
  /** Its run was not repeated for a trace, because the command was interrupted, so it has no story. Replaying its counterexample gives one. */
  readonly untraced?: true;
  /** Equal for failures that are the same bug, as far as their stories tell. */
  readonly signature: string;
  /** Other seeds of this campaign with the same bug, ascending; the lowest thousand. */
  readonly otherSeeds: readonly number[];
  /** How many more there are. */
  readonly moreSeeds?: number;
  /** For a failure that known assertions hide: how many of those its run ignores. */
  readonly knownBefore?: number;
  /** From `seedquake race`: the test, the routes that raced, the name of the report's folder, and the text of the file that repeats it. Its signature is its route. */
  readonly fromTest?: FromTest;
}

export interface FromTest {
  readonly test: string;
  readonly routes: string;
  readonly folder: string;
  readonly raceFile: string;
  /** The statements that conflict, in order. */
  readonly conflict?: readonly { readonly client: string; readonly text: string; readonly site?: string | undefined }[];
  /** Its effects, which identify it together with its route. */
  readonly cause?: string[] | undefined;
  /** The table whose appended rows are all the evidence. */
  readonly onlyTable?: string | undefined;
}

export interface FailureTask extends ServerShrinking {
  readonly kind: "failure";
  readonly scenario: Scenario;
  readonly run: Run;
  /** Runs that shrinking may take; 0 leaves the plan as it is, or as `from` has it. */
  readonly budget: number;
  /** This command has made the run on this computer, so it must repeat exactly. One from a journal or a queue may have had other programs. */
  readonly isLocal?: boolean;
  /** How many futures are played from each side of the point of no return, instead of the usual number. */
  readonly futures?: number | undefined;
  /** False leaves out `necessity` and `noReturn`, which the caller then asks for separately. */
  readonly analyses?: boolean | undefined;
  /** Shrinking ends at this time, in ms since 1970. */
  readonly untilMs?: number | undefined;
  /** From the campaign's search, if that had a time limit. */
  readonly shared?: Map<string, unknown>;
}

/** The work for the analysis of a failure of Linux servers, in µs. */
const analysisUs = 15_000_000;

export type FailureAnalysis = Pick<Failure, "necessity" | "noReturn">;
export type FoundFailure = Omit<Failure, "otherSeeds">;

export function failure(prepared: Prepared, catalogue: Catalogue, task: FailureTask, watch: Watch): FoundFailure {
  const { run, budget, futures } = task;
  const violation = run.violation!;
  // What is not repeatable, or happened after the run, cannot be searched for.
  if ((budget === 0 && task.from === undefined) || violation.check === "determinism" || violation.check === "async") {
    const plan = planOf(prepared, run);
    const explicit = asExplicit(prepared.scenario, rootSeed(prepared.scenario, run.seed), plan, catalogue);
    const scenario = asCounterexample(prepared, explicit, violation);
    const found = withCorrectRun(prepared, catalogue, tracedOf(prepared, run));
    // Few seeds of Linux servers are repeated, so a trace with another digest calls for that check.
    if (prepared.world.policy.kind === "servers" && violation.check !== "determinism" && found.digest !== run.digest) {
      const first = task.isLocal === true ? run : runAgain(prepared, run.seed);
      const checked = checkRepetition(prepared, first, runAgain(prepared, run.seed));
      if (checked.violation?.check === "determinism") return failure(prepared, catalogue, { ...task, run: checked }, watch);
    }
    const traced =
      stoppable(watch.interrupted, () =>
        forReason("explain", () =>
          withPatternsWithoutFaults(prepared, withKeptAddresses(prepared, withFirstStart(prepared, found))),
        ),
      ) ?? found;
    // What else a run has violated that does not repeat must not become its story.
    const { violation: _other, ...withoutViolation } = traced;
    const shown = violation.check === "determinism" ? withoutViolation : traced;
    return { ...asFound(run, scenario, shown), minimal: prepared.workload.isMinimal?.(plan.operations) === true };
  }
  if (prepared.workload.isMinimal?.(planOf(prepared, run).operations) === true) {
    const found = failure(prepared, catalogue, { ...task, budget: 0, from: undefined }, watch);
    return { ...found, signature: signature(found.scenario, found.run) };
  }
  const small = forReason("shrink", () => shrink(prepared, catalogue, run.seed, run, budget, watch, task));
  const left = prepare(small.scenario, catalogue);
  const traced = withCorrectRun(left, catalogue, tracedOf(left, small.run));
  // The shrinker limits the events of a candidate, so its run may have ended earlier than the traced one, after the violation.
  const repeats = traced.digest === small.run.digest || traced.digest === runAgain(left, small.run.seed).digest;
  if (!repeats || traced.violation === undefined) {
    // A campaign repeats only some of its seeds, so this one may not have been checked.
    const again = runAgain(prepared, run.seed);
    // A program may have been rebuilt during the shrinking.
    if (again.unknownCode === "cannot-host") return failure(prepared, catalogue, { ...task, budget: 0, from: undefined }, watch);
    const checked = checkRepetition(prepared, run, again);
    if (checked.violation?.check === "determinism") return failure(prepared, catalogue, { ...task, run: checked }, watch);
    throw new Error(`the shrunk run of seed ${run.seed} gave different digests with and without a trace`);
  }
  return {
    seed: run.seed,
    foundDigest: run.digest,
    violation: traced.violation!,
    scenario: small.scenario,
    run: {
      ...(stoppable(watch.interrupted, () => withRelatedRuns(left, traced)) ?? traced),
      ...(run.writes && { writesAsFound: run.writes }),
      ...disruptionAfterShrinking(run, traced),
    },
    before: small.before,
    after: small.after,
    shrinkRuns: small.runs,
    minimal: small.minimal,
    cutShort: small.cutShort,
    // After an interrupt the failure is reported as it is, without further runs.
    ...(task.analyses !== false && stoppable(watch.interrupted, () => why(left, catalogue, traced, futures))),
    signature: signature(small.scenario, traced),
  };
}

/** A failure from which nothing was taken away. `scenario` is the explicit one of `traced`. */
export function asFound(run: Run, scenario: Scenario, traced: TracedRun): FoundFailure {
  const violation = run.violation!;
  const size = sizes(scenario, traced.plan, run);
  return {
    seed: run.seed,
    foundDigest: run.digest,
    violation,
    scenario,
    run: traced,
    before: size,
    after: size,
    shrinkRuns: 0,
    minimal: false,
    signature: violationShape(violation),
  };
}

/**
 * `run` is the run of this prepared explicit scenario, and is repeated if its trace is needed and missing. Without a violation, or if it
 * does not repeat, there is nothing to say. An analysis that is not complete when `isOverdue` becomes true is left out.
 */
export function why(
  prepared: Prepared,
  catalogue: Catalogue,
  run: Run,
  futures: number | undefined,
  isOverdue?: () => boolean,
): FailureAnalysis {
  if (run.violation === undefined || !prepared.world.repeats) return {};
  // An alert goes wrong over minutes of traffic: no single operation or moment decides it.
  if (run.violation.check === alertsCheck) return {};
  const { operations, faults } = planOf(prepared, run);
  // Where nothing is left, nothing decided it: it fails always.
  const isBare = operations.length === 0 && faults.length === 0;
  const { analysisRuns, shrinkWorkUs } = prepared.world.policy;
  const usual = analysisRuns === "few" ? futuresOfApps : fewFutures;
  // The analysis of Linux servers ends after a fixed amount of work, unless the user has asked for a number of futures.
  const countsWork = shrinkWorkUs !== undefined;
  const maxRuns = countsWork && futures === undefined ? analysisUs / (run.activity?.workUs ?? 0) : Number.POSITIVE_INFINITY;
  let runs = 0;
  const isOver = (): boolean => runs > maxRuns || isOverdue?.() === true;
  const limited = <T>(work: () => T): T | undefined =>
    watchingRuns({ ends: () => void runs++ }, () => forReason("explain", () => stoppable(isOver, work)));
  const needs = limited(() => necessity(prepared, catalogue, run.violation!));
  // Judging one future of a scripted run takes many runs, and servers have time for too few to tell. So those are played only on request.
  const lost =
    isBare || ((prepared.workload.script !== undefined || countsWork) && futures === undefined)
      ? undefined
      : limited(() => noReturn(prepared, tracedOf(prepared, run), futures === undefined ? usual : futuresOf(futures)));
  return {
    ...(needs === undefined ? {} : { necessity: needs }),
    ...(lost === undefined ? {} : { noReturn: lost }),
  };
}

/** A seed's run with everything that its report draws. The search for the nearest run that passes takes several more runs. */
export function tracedForReport(prepared: Prepared, catalogue: Catalogue, seed: number, seeksNearest = true): TracedRun {
  const run = withCorrectRun(prepared, catalogue, runTraced(prepared, seed));
  return seeksNearest ? withRelatedRuns(prepared, run) : run;
}

/** Adds what similar runs show: the nearest one that passes, those with a single version, with another disk model or start, and without faults. */
function withRelatedRuns(prepared: Prepared, run: TracedRun): TracedRun {
  const additions = [
    withNearest,
    withSingleVersions,
    withDiskModel,
    withFirstStart,
    withKeptAddresses,
    withPatternsWithoutFaults,
  ];
  return forReason("explain", () => additions.reduce((soFar, add) => add(prepared, soFar), run));
}

/** Adds to a failing run how it goes without the mutant or the planted bug, so that its report can show where the two part. */
function withCorrectRun(prepared: Prepared, catalogue: Catalogue, run: TracedRun): TracedRun {
  const { mutant, mutation, ...right } = prepared.scenario;
  if (run.violation === undefined || (mutant ?? mutation) === undefined || !prepared.world.repeats) return run;
  return { ...run, correct: forReason("explain", () => runTraced(prepare(right, catalogue), run.seed, { plan: run.plan })) };
}
