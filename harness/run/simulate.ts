/** Makes one run of a scenario: its world runs the seed's plan, and its checkers judge the recording. */

import type { Reruns } from "../check/checkers/reruns.ts";
import { withRunMask } from "../observations/run-mask.ts";
import type { Mutation, MutationSeen } from "../sim/index.ts";
import { withSettleOf } from "../worlds/outages.ts";
import { forReason } from "../worlds/reasons.ts";
import type { Plan } from "../worlds/scenario.ts";
import type { Heartbeat, PlayedRecording, WorldOptions } from "../worlds/world.ts";
import { judgeRun } from "./judge.ts";
import type { Recorded } from "./kind.ts";
import type { Prepared } from "./prepared.ts";
import { rerunsOf } from "./reruns.ts";
import type { Corrections, Run, TracedRun } from "./run.ts";
import { rootSeed, scenarioOfSeed } from "./seeds.ts";
import { judgeTraced } from "./traced.ts";
import { runWatchers } from "./watchers.ts";

export type { Heartbeat } from "../worlds/world.ts";
export { type RunWatcher, watchingRuns } from "./watchers.ts";

export interface RunOptions extends WorldOptions {
  /** Replaces the seed's own plan. */
  readonly plan?: Plan;
  /** Called by `runOnce` with the recording, before the recording is judged. */
  readonly onRecording?: (recording: PlayedRecording) => void;
  /** Called with the result of the control runs. A rerun that receives this result as `corrections` skips the control runs. */
  readonly onCorrections?: (corrections: Corrections) => void;
  readonly corrections?: Corrections | undefined;
}

/** Runs a seed without keeping a trace, which is faster. A run that cannot be repeated does keep its trace: see `tracedOf`. */
export function runOnce(prepared: Prepared, seed: number, options: RunOptions = {}): Run {
  const recorded = play(prepared, seed, options);
  options.onRecording?.(recorded.recording);
  const judge = prepared.world.repeats ? judgeRun : judgeTraced;
  return judge(correctByControlRuns(recorded, options), rerunsFor(recorded, options));
}

/**
 * Runs a seed and keeps its trace, history, states and evidence. If runs are repeatable, the digest is the same as with
 * `runOnce`.
 */
export function runTraced(prepared: Prepared, seed: number, options: RunOptions = {}): TracedRun {
  const recorded = play(prepared, seed, { ...options, trace: true });
  return judgeTraced(correctByControlRuns(recorded, options), rerunsFor(recorded, options));
}

export interface MutatedRun {
  readonly run: Run;
  readonly seen: MutationSeen;
}

/** Runs a seed with a planted bug, and reports whether the run reached the bug. */
export function runMutated(prepared: Prepared, seed: number, mutation: Mutation, options: RunOptions = {}): MutatedRun {
  const mutated = { ...options, mutation };
  const recorded = play(prepared, seed, mutated);
  return { run: judgeRun(recorded, rerunsFor(recorded, mutated)), seen: recorded.recording.mutationSeen! };
}

/** Runs a seed without judging the run. */
export function record(prepared: Prepared, seed: number, given: RunOptions): PlayedRecording {
  const { plan = prepared.plan(seed) } = given;
  const { setup, options } = prepared.kind.setUp(forSeed(prepared, seed, plan), plan, seed, given);
  const watchers = runWatchers();
  for (const watcher of watchers) watcher.begins?.(prepared, seed, plan);
  const beat = watchers.reduce((all, watcher) => both(all, watcher.beat), options.beat);
  const recording = withRunMask(prepared.mask, () =>
    prepared.world.run(setup, plan, rootSeed(prepared.scenario, seed), beat ? { ...options, beat } : options),
  );
  for (const watcher of watchers) watcher.ends?.();
  for (const watcher of watchers) watcher.recorded?.(prepared, seed, plan, given, recording.digest);
  return { ...recording, world: prepared.world.runs };
}

/** The ordinary plan that repeats a failing run. */
export function planOf(prepared: Prepared, run: Run): Plan {
  return run.playedPlan ?? prepared.plan(run.seed);
}

/** The operations of a seed's run, which is neither traced nor judged. */
export function historyOf(prepared: Prepared, seed: number): TracedRun["history"] {
  return record(prepared, seed, {}).history;
}

/** Returns a failing run with its trace. If the run has kept no trace, it is run again. */
export function tracedOf(prepared: Prepared, run: Run, options: RunOptions = {}): TracedRun {
  return "trace" in run ? (run as TracedRun) : runTraced(prepared, run.seed, options);
}

/** Makes a run, and returns it with the plan that repeats it. */
function play(prepared: Prepared, seed: number, options: RunOptions): Recorded<Prepared> {
  const plan = options.plan ?? prepared.plan(seed);
  const recording = record(prepared, seed, { ...options, plan });
  return { prepared, seed, plan: recording.playedPlan ?? plan, recording };
}

/**
 * Applies the settings that vary by seed: the seed may choose the cluster size, and its plan the settling time and the kind of
 * start.
 */
function forSeed(prepared: Prepared, seed: number, plan: Plan): Prepared {
  const ofSeed = withSettleOf(scenarioOfSeed(prepared.scenario, seed), plan);
  const scenario = plan.start === undefined ? ofSeed : { ...ofSeed, start: plan.start };
  return scenario === prepared.scenario ? prepared : { ...prepared, scenario };
}

/**
 * A control run repeats a run without its faults, and so shows which problems occur even without faults. The recording of a
 * service is corrected with this result before it is judged. A protocol has no control runs.
 */
function correctByControlRuns(recorded: Recorded<Prepared>, { corrections, onCorrections }: RunOptions): Recorded<Prepared> {
  const { prepared, seed, recording, plan } = recorded;
  if (corrections?.digest === recording.digest) return { ...recorded, recording: { ...recording, ...corrections } };
  const corrected = prepared.kind.confirm(prepared, seed, recording, plan);
  if (corrected === recording) return recorded;
  const changed = Object.entries(corrected).filter(([key, value]) => value !== recording[key as keyof PlayedRecording]);
  onCorrections?.({ ...Object.fromEntries(changed), digest: recording.digest });
  return { ...recorded, recording: corrected };
}

/** Like `record`, for a run that confirms the result of another run. */
export const recordToConfirm: typeof record = (...given) => forReason("confirm", () => record(...given));

function rerunsFor({ prepared, seed, plan }: Recorded<Prepared>, options: RunOptions): Reruns {
  return rerunsOf(prepared, recordToConfirm, { ...options, seed, plan });
}

function both(one: Heartbeat | undefined, other: Heartbeat | undefined): Heartbeat | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  return (event, node, atUs) => {
    one(event, node, atUs);
    other(event, node, atUs);
  };
}
