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
  /** The digest of that seed's run as it was found, before anything was removed. */
  readonly foundDigest: string;
  readonly violation: Violation;
  /** The explicit scenario that replays it: the minimal one, or the original plan if shrinking was off. */
  readonly scenario: Scenario;
  readonly run: TracedRun;
  readonly before: Sizes;
  readonly after: Sizes;
  /** The number of runs that shrinking took. */
  readonly shrinkRuns: number;
  /** Whether no single part can be removed. */
  readonly minimal: boolean;
  /** Whether the budget ended the shrinking. Even in a minimal failure, several parts together may then be needless. */
  readonly cutShort?: boolean;
  /** A search found it and was interrupted before it could be replayed. Its run has no trace, and its digest is all zeros. */
  readonly unconfirmed?: true;
  /** The command was interrupted before the run was traced, so it has no story. Replaying its counterexample gives one. */
  readonly untraced?: true;
  /** Failures that are the same bug, as far as their stories show, have the same signature. */
  readonly signature: string;
  /** The lowest thousand other seeds of this campaign with the same bug, in ascending order. */
  readonly otherSeeds: readonly number[];
  /** The number of such seeds beyond those. */
  readonly moreSeeds?: number;
  /** For a failure that known assertions hide: how many of those its run ignores. */
  readonly knownBefore?: number;
  /** Only from `seedquake race`. The signature is then its route. */
  readonly fromTest?: FromTest;
}

/** The test that had a race, the routes that raced, the name of the report's folder, and the text of the file that repeats it. */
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
  /** The number of runs that shrinking may take. 0 leaves the plan as it is, or as `from` has it. */
  readonly budget: number;
  /** This command has made the run on this computer, so it must repeat. One from a journal or a queue may have had other programs. */
  readonly isLocal?: boolean;
  /** Whether an unshrunk run is traced from its kept boot. The trace then checks the determinism only of what follows that. */
  readonly reusesBoot?: boolean;
  /** False leaves the run as it was found and without a trace, for a caller that writes no report. */
  readonly traces?: boolean | undefined;
  /** How many futures are played from each side of the point of no return, instead of the usual number. */
  readonly futures?: number | undefined;
  /** False leaves out `necessity` and `noReturn`, which the caller then requests separately. */
  readonly analyses?: boolean | undefined;
  /** False leaves out the nearest run that passes. */
  readonly seeksNearest?: boolean | undefined;
  /** Shrinking ends at this time, in ms since 1970. */
  readonly untilMs?: number | undefined;
  /** The results of the campaign's search, if that had a time limit. */
  readonly shared?: Map<string, unknown>;
}

export type FoundFailure = Omit<Failure, "otherSeeds">;

/** What every step needs. After an interrupt of `watch`, the failure is reported as it is, without further runs. */
interface Job {
  readonly prepared: Prepared;
  readonly catalogue: Catalogue;
  readonly task: FailureTask;
  readonly watch: Watch;
}

export function failure(prepared: Prepared, catalogue: Catalogue, task: FailureTask, watch: Watch): FoundFailure {
  const job = { prepared, catalogue, task, watch };
  const { run, budget, from } = task;
  // A violation that does not repeat, or that happened after the run, cannot be searched for.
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
  // If a run does not repeat, whatever else it has violated must not become its story.
  const { violation: _other, ...withoutViolation } = explained;
  const found = asFound(run, asCounterexample(prepared, explicit, run.violation), repeats ? explained : withoutViolation);
  return { ...found, minimal: workload.isMinimal?.(plan.operations) === true };
}

function withShrinking(job: Job, run: Run): FoundFailure {
  const { prepared, catalogue, task, watch } = job;
  const small = forReason("shrink", () => shrink(prepared, catalogue, run.seed, run, task.budget, watch, task));
  const shrunk = prepare(small.scenario, catalogue);
  const traced = withCorrectRun(shrunk, catalogue, tracedOf(shrunk, small.run));
  // The shrinker limits the events of a candidate, so its run may have ended earlier than the traced one, after the violation.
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
 * Returns the run to report when a shrunk one does not repeat. A campaign repeats only some of its seeds, so the user's code may be
 * nondeterministic without that having been noticed.
 * @throws an Error if the original run does repeat, which leaves only a bug in seedquake.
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

/** A failure from which nothing was removed. `scenario` is the explicit one of `traced`. */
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

/** A seed's run with everything that its report shows. Related runs, such as the nearest one that passes, take several more runs. */
export function tracedForReport(prepared: Prepared, catalogue: Catalogue, seed: number, makesRelatedRuns = true): TracedRun {
  const run = withCorrectRun(prepared, catalogue, runTraced(prepared, seed));
  return makesRelatedRuns ? forReason("explain", () => prepared.kind.relatedToShrunk(prepared, run, true)) : run;
}

/** Adds to a failing run how it goes without the mutant or the planted bug, so that its report can show where the two diverge. */
function withCorrectRun(prepared: Prepared, catalogue: Catalogue, run: TracedRun): TracedRun {
  const { mutant, mutation, ...correct } = prepared.scenario;
  if (run.violation === undefined || (mutant ?? mutation) === undefined || !prepared.world.repeats) return run;
  return { ...run, correct: forReason("explain", () => runTraced(prepare(correct, catalogue), run.seed, { plan: run.plan })) };
}
