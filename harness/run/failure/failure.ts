/** Turns a failing run into a failure: shrunk, traced and explained, with everything that its report shows. */

import { asExplicit, type Catalogue } from "../../scenario/index.ts";
import { isLate } from "../../sim/index.ts";
import { forReason } from "../../worlds/reasons.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { prepare } from "../prepare.ts";
import { asCounterexample, type Prepared } from "../prepared.ts";
import type { Run, TracedRun, Violation } from "../run.ts";
import { rootSeed } from "../seeds.ts";
import { planOf, runTraced, tracedOf } from "../simulate.ts";
import { stoppable } from "../stoppable.ts";
import { analyse, type FailureAnalysis } from "./analysis.ts";
import { checkRepetition, runAgain } from "./forensics.ts";
import { violationShape } from "./identity.ts";
import type { Watch } from "./shrink/search.ts";
import { type ServerShrinking, type Sizes, shrink, sizes } from "./shrink/shrink.ts";
import { signature } from "./signature.ts";

/** One failure of a campaign, shrunk. */
export interface Failure extends FailureAnalysis {
  readonly seed: number;
  /** The digest of the seed's original run, before shrinking removed anything. */
  readonly foundDigest: string;
  readonly violation: Violation;
  /** The explicit scenario that replays the failure. It has the minimal plan, or the original plan if shrinking was off. */
  readonly scenario: Scenario;
  readonly run: TracedRun;
  readonly before: Sizes;
  readonly after: Sizes;
  /** The number of runs that shrinking took. */
  readonly shrinkRuns: number;
  /** Whether no single part can be removed. */
  readonly minimal: boolean;
  /**
   * Whether shrinking stopped because its budget ran out. If so, even a minimal failure may have several parts that can be
   * removed together.
   */
  readonly cutShort?: boolean;
  /**
   * A search found the failure, but was interrupted before it could replay it. The run has no trace, and its digest is all zeros.
   */
  readonly unconfirmed?: true;
  /**
   * The command was interrupted before the run was traced, so the failure has no story. Replay its counterexample to get the
   * story.
   */
  readonly untraced?: true;
  /** Failures that are the same bug, as far as their stories show, have the same signature. */
  readonly signature: string;
  /** The other seeds of this campaign that have the same bug, in ascending order. Only the lowest 1,000 are listed. */
  readonly otherSeeds: readonly number[];
  /** The number of further seeds with the same bug that `otherSeeds` does not list. */
  readonly moreSeeds?: number;
  /** For a failure that is hidden behind known assertions: how many of those assertions its run ignores. */
  readonly knownBefore?: number;
  /** Set only by `seedquake race`. The signature is then the route of the race. */
  readonly fromTest?: FromTest;
}

/**
 * The test that had a race, the routes that raced, the name of the report's folder, and the text of the file that reproduces the
 * race.
 */
export interface FromTest {
  readonly test: string;
  readonly routes: string;
  readonly folder: string;
  readonly raceFile: string;
  /** The statements that conflict, in order. */
  readonly conflict?: readonly { readonly client: string; readonly text: string; readonly site?: string | undefined }[];
  /** The effects of the race. Together with the route, they identify the race. */
  readonly cause?: string[] | undefined;
  /** The name of a table, if the rows appended to that table are the only evidence. */
  readonly onlyTable?: string | undefined;
}

export interface FailureTask extends ServerShrinking {
  readonly kind: "failure";
  readonly scenario: Scenario;
  readonly run: Run;
  /** The maximum number of runs for shrinking. With 0, the plan stays as it is, or as it is in `from`. */
  readonly budget: number;
  /**
   * Whether this command made the run on this computer, so that the run must be repeatable. A run from a journal or a queue may
   * have used other programs.
   */
  readonly isLocal?: boolean;
  /**
   * Whether an unshrunk run is traced from its cached boot. The trace then checks determinism only for the time after the boot.
   */
  readonly reusesBoot?: boolean;
  /** If false, the run stays as it was found and gets no trace. This is for a caller that writes no report. */
  readonly traces?: boolean | undefined;
  /** Overrides the number of continuations that are run on each side of the point of no return. */
  readonly futures?: number | undefined;
  /** If false, `necessity` and `noReturn` are omitted, and the caller requests them separately. */
  readonly analyses?: boolean | undefined;
  /** If false, the nearest passing run is omitted. */
  readonly seeksNearest?: boolean | undefined;
  /** Shrinking ends at this time, in ms since 1970. */
  readonly untilMs?: number | undefined;
  /** The results of the campaign's search, if the search had a time limit. */
  readonly shared?: Map<string, unknown>;
}

export type FoundFailure = Omit<Failure, "otherSeeds">;

/** The inputs of every step. If `watch` signals an interrupt, the failure is reported as it is, without further runs. */
interface Job {
  readonly prepared: Prepared;
  readonly catalogue: Catalogue;
  readonly task: FailureTask;
  readonly watch: Watch;
}

export function failure(prepared: Prepared, catalogue: Catalogue, task: FailureTask, watch: Watch): FoundFailure {
  const job = { prepared, catalogue, task, watch };
  const { run, budget, from } = task;
  // Shrinking cannot search for a violation that is not repeatable, or that happened after the run.
  const canShrink = run.violation!.check !== "determinism" && !isLate(run.violation!);
  if (!canShrink || (budget === 0 && from === undefined)) return withoutShrinking(job, run);
  if (!prepared.workload.isMinimal?.(planOf(prepared, run).operations)) return withShrinking(job, run);
  const found = withoutShrinking(job, run);
  return { ...found, signature: signature(found.scenario, found.run) };
}

function withoutShrinking(job: Job, run: Run): FoundFailure {
  const { prepared, catalogue, task, watch } = job;
  const { kind, workload } = prepared;
  const repeats = run.violation!.check !== "determinism";
  const plan = planOf(prepared, run);
  const explicit = asExplicit(prepared.scenario, rootSeed(prepared.scenario, run.seed), plan, catalogue);
  const confirmedDigest = run.violation!.check === "liveness" ? run.digest : undefined;
  const options = { corrections: run.corrections, confirmedDigest, ...(task.reusesBoot && { reuses: "boot" as const }) };
  const traced = withCorrectRun(prepared, catalogue, tracedOf(prepared, run, options));
  const unrepeatable = repeats && kind.findNondeterminism(prepared, run, traced, task.isLocal === true);
  if (unrepeatable) return withoutShrinking(job, unrepeatable);
  const explained = explain(watch, () => kind.relatedToFound(prepared, traced)) ?? traced;
  // If a run is not repeatable, its story must not be about any other violation in that run.
  const { violation: _other, ...withoutViolation } = explained;
  const found = asFound(run, asCounterexample(prepared, explicit, run.violation), repeats ? explained : withoutViolation);
  return { ...found, minimal: workload.isMinimal?.(plan.operations) === true };
}

function withShrinking(job: Job, run: Run): FoundFailure {
  const { prepared, catalogue, task, watch } = job;
  const small = forReason("shrink", () => shrink(prepared, catalogue, run.seed, run, task.budget, watch, task));
  const shrunk = prepare(small.scenario, catalogue);
  const traced = withCorrectRun(shrunk, catalogue, tracedOf(shrunk, small.run));
  // The shrinker limits the events of a candidate, so after the violation the candidate's run may have ended earlier than the
  // traced run.
  const repeats = traced.digest === small.run.digest || traced.digest === runAgain(shrunk, small.run.seed).digest;
  if (!repeats || traced.violation === undefined) return withoutShrinking(job, diagnoseDifference(prepared, run));
  const explained = explain(watch, () => shrunk.kind.relatedToShrunk(shrunk, traced, task.seeksNearest !== false)) ?? traced;
  return {
    seed: run.seed,
    foundDigest: run.digest,
    violation: traced.violation,
    scenario: small.scenario,
    run: shrunk.kind.carryOver(run, explained),
    before: small.before,
    after: small.after,
    shrinkRuns: small.runs,
    minimal: small.minimal,
    cutShort: small.cutShort,
    ...(task.analyses !== false && stoppable(watch.interrupted, () => analyse(shrunk, catalogue, traced, task.futures))),
    signature: signature(small.scenario, traced),
  };
}

/**
 * Returns the run to report when a shrunk run is not repeatable. A campaign reruns only some of its seeds, so nondeterminism in
 * the user's code may have gone unnoticed until now.
 * @throws an Error if the original run is repeatable, because the cause must then be a bug in seedquake.
 */
function diagnoseDifference(prepared: Prepared, run: Run): Run {
  const again = runAgain(prepared, run.seed);
  // A program may have been rebuilt during the shrinking.
  if (again.unknownCode === "cannot-host") return run;
  const checked = checkRepetition(prepared, run, again);
  if (checked.violation?.check === "determinism") return checked;
  throw new Error(`the shrunk run of seed ${run.seed} gave different digests with and without a trace`);
}

function explain(watch: Watch, makeRelatedRuns: () => TracedRun): TracedRun | undefined {
  return stoppable(watch.interrupted, () => forReason("explain", makeRelatedRuns));
}

/** Returns a failure that has not been shrunk. `scenario` is the explicit scenario of `traced`. */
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

/** A seed's run with everything that its report shows. Related runs, such as the nearest passing run, take several more runs. */
export function tracedForReport(prepared: Prepared, catalogue: Catalogue, seed: number, makesRelatedRuns = true): TracedRun {
  const run = withCorrectRun(prepared, catalogue, runTraced(prepared, seed));
  return makesRelatedRuns ? forReason("explain", () => prepared.kind.relatedToShrunk(prepared, run, true)) : run;
}

/**
 * Adds to a failing run the same run without the mutant or the planted bug, so that the report can show where the two runs
 * diverge.
 */
function withCorrectRun(prepared: Prepared, catalogue: Catalogue, run: TracedRun): TracedRun {
  const { mutant, mutation, ...correct } = prepared.scenario;
  if (run.violation === undefined || (mutant ?? mutation) === undefined || !prepared.world.repeats) return run;
  return { ...run, correct: forReason("explain", () => runTraced(prepare(correct, catalogue), run.seed, { plan: run.plan })) };
}
