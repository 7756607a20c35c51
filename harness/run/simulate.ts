/** Makes one run of a scenario: its world runs the seed's plan, and its checkers verify the recording. */

import { linearizability } from "../check/checkers/linearizable.ts";
import type { Recording } from "../check/checkers/recording.ts";
import { directorOf } from "../planner/servers/reactive/director.ts";
import type { Mutation, MutationSeen, Observer } from "../sim/index.ts";
import { withSettleOf } from "../worlds/outages.ts";
import { endsWhenReady, makesDescription, purposeOf } from "../worlds/purpose.ts";
import { forReason } from "../worlds/reasons.ts";
import type { Findings, Plan } from "../worlds/scenario.ts";
import type { Director } from "../worlds/servers/stage.ts";
import type { Heartbeat, PlayedRecording, WorldOptions } from "../worlds/world.ts";
import { judgeRun, judgeTraced } from "./judge.ts";
import type { Prepared } from "./prepared.ts";
import { rerunsOf } from "./reruns.ts";
import type { Run, TracedRun } from "./run.ts";
import { rootSeed, scenarioOfSeed } from "./seeds.ts";
import { clientFactsOf } from "./servers/client-facts.ts";
import { withoutDistortedRows } from "./servers/distorted-rows.ts";
import { healthyOf, needsDescription } from "./servers/healthy.ts";
import { hasSharedBoot } from "./servers/shared-boots.ts";
import { withSilences } from "./servers/silences.ts";
import { runWatchers } from "./watchers.ts";

export type { Heartbeat } from "../worlds/world.ts";
export { type RunWatcher, watchingRuns } from "./watchers.ts";

export interface RunOptions extends WorldOptions {
  /** Instead of the seed's own. */
  readonly plan?: Plan;
  /** For `runOnce`: gets the recording before it is judged. */
  readonly onRecording?: (recording: PlayedRecording) => void;
  /** Gets the findings of a directed run when its director begins. They grow while it goes on. */
  readonly onDirect?: (findings: Findings) => void;
  /** @deprecated Use `observer`. */
  readonly scout?: Observer;
}

function both(one: Heartbeat | undefined, other: Heartbeat | undefined): Heartbeat | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  return (event, node, atUs) => {
    one(event, node, atUs);
    other(event, node, atUs);
  };
}

function watched(director: Director, { onDirect }: RunOptions): Director {
  return (stage, operations) => {
    onDirect?.(stage.findings);
    return director(stage, operations);
  };
}

/** Other checkers may still change their verdict with a later response. */
function isNotLinearizable({ checkers }: Prepared, recording: Recording): boolean {
  return checkers.some((checker) => checker.name === linearizability && checker.judge(recording).verdict === "invalid");
}

/** Runs a seed and judges nothing. */
export function record(prepared: Prepared, seed: number, options: RunOptions): PlayedRecording {
  const { plan = prepared.plan(seed), observer = options.scout } = options;
  // The catalog takes a run of its own, which cannot be made inside this one.
  prepared.commandCatalog?.();
  const ofSeed = withSettleOf(scenarioOfSeed(prepared.scenario, seed), plan);
  const scenario = plan.start === undefined ? ofSeed : { ...ofSeed, start: plan.start };
  const sized = scenario === prepared.scenario ? prepared : { ...prepared, scenario };
  const purpose = purposeOf(scenario, options);
  const isCompared =
    needsDescription(sized) && !makesDescription(purpose) && !endsWhenReady(purpose) && options.script === undefined;
  const setup = isCompared ? { ...sized, healthy: healthyOf(sized, record) } : sized;
  const watchers = runWatchers();
  for (const watcher of watchers) watcher.begins?.(prepared, seed, plan);
  const beat = watchers.reduce((all, watcher) => both(all, watcher.beat), options.beat);
  const recording = prepared.world.run(setup, plan, rootSeed(prepared.scenario, seed), {
    ...options,
    observer,
    reuses: options.reuses === "boot" && !hasSharedBoot(sized, plan, seed) ? undefined : options.reuses,
    ...(plan.reactive && { director: watched(directorOf(plan.reactive, clientFactsOf(setup)), options) }),
    ...(isCompared && { hasViolation: (soFar: Recording) => isNotLinearizable(prepared, soFar) }),
    ...(beat && { beat }),
  });
  for (const watcher of watchers) watcher.ends?.();
  for (const watcher of watchers) watcher.recorded?.(prepared, seed, plan, options, recording.digest);
  return { ...recording, world: prepared.world.runs };
}

const recordForChecker: typeof record = (...given) => forReason("confirm", () => record(...given));

/** Compares the table of a service with runs that have no faults. */
function confirmTable(prepared: Prepared, seed: number, recording: PlayedRecording): PlayedRecording {
  const remarked = withSilences(prepared, seed, recording, recordForChecker);
  return withoutDistortedRows(prepared, seed, remarked, recordForChecker);
}

/** Runs a seed and keeps no trace: the fast way. A run that cannot be repeated keeps it: see `tracedOf`. */
export function runOnce(prepared: Prepared, seed: number, options: RunOptions = {}): Run {
  const given = options.plan ?? prepared.plan(seed);
  const recording = record(prepared, seed, { ...options, plan: given });
  const plan = recording.playedPlan ?? given;
  options.onRecording?.(recording);
  const reruns = rerunsOf(prepared, recordForChecker, { ...options, seed, plan });
  const remarked = confirmTable(prepared, seed, recording);
  return (prepared.world.repeats ? judgeRun : judgeTraced)(prepared, seed, plan, remarked, reruns);
}

/** Runs a seed and keeps its trace, history, states and evidence. Where runs repeat, its digest equals that of `runOnce`. */
export function runTraced(prepared: Prepared, seed: number, options: RunOptions = {}): TracedRun {
  const given = options.plan ?? prepared.plan(seed);
  const recording = record(prepared, seed, { ...options, plan: given, trace: true });
  const plan = recording.playedPlan ?? given;
  const remarked = confirmTable(prepared, seed, recording);
  return judgeTraced(prepared, seed, plan, remarked, rerunsOf(prepared, recordForChecker, { ...options, seed, plan }));
}

/** The ordinary plan that repeats a failing run. */
export function planOf(prepared: Prepared, run: Run): Plan {
  return run.playedPlan ?? prepared.plan(run.seed);
}

/** The operations of a seed's run, which is neither traced nor judged. */
export function historyOf(prepared: Prepared, seed: number): TracedRun["history"] {
  return record(prepared, seed, { plan: prepared.plan(seed) }).history;
}

/** A failing run with its trace: the one that it kept, or that of running it again. */
export function tracedOf(prepared: Prepared, run: Run, options: RunOptions = {}): TracedRun {
  return "trace" in run ? (run as TracedRun) : runTraced(prepared, run.seed, options);
}

export interface MutatedRun {
  readonly run: Run;
  readonly seen: MutationSeen;
}

/** Runs a seed with a planted bug, and reports whether the run reached it. */
export function runMutated(prepared: Prepared, seed: number, mutation: Mutation, options: RunOptions = {}): MutatedRun {
  const given = options.plan ?? prepared.plan(seed);
  const recording = record(prepared, seed, { ...options, plan: given, mutation });
  const plan = recording.playedPlan ?? given;
  const reruns = rerunsOf(prepared, recordForChecker, { ...options, seed, plan, mutation });
  return { run: judgeRun(prepared, seed, plan, recording, reruns), seen: recording.mutationSeen! };
}
