/** The tasks that executors take, and how each is done. Pure and synchronous. */

import { analyse, type FailureAnalysis } from "../../run/failure/analysis.ts";
import { type FailureTask, type FoundFailure, failure, tracedForReport } from "../../run/failure/failure.ts";
import {
  type Fingerprint,
  type FingerprintTask,
  fingerprint,
  type Recurrence,
  type RecurrenceTask,
  recurrence,
} from "../../run/failure/fingerprint.ts";
import { checkRepetition, runAgain, withLeakedState } from "../../run/failure/forensics.ts";
import { FirstRuns } from "../../run/failure/leaked-state.ts";
import { type SurveyResult, type SurveyTask, survey, type Trial, type TrialTask, trial } from "../../run/failure/mutation.ts";
import type { Watch } from "../../run/failure/shrink/search.ts";
import { type UnfinishedTask, unfinishedFailure } from "../../run/failure/unfinished.ts";
import { prepare } from "../../run/prepare.ts";
import type { Prepared } from "../../run/prepared.ts";
import type { Corrections, Run, TracedRun, Violation } from "../../run/run.ts";
import { type NearbySearch, type NearbyTask, searchNearby } from "../../run/servers/failure/nearby.ts";
import { type Observation, type ObserveTask, observe } from "../../run/servers/observe.ts";
import { secretsOf, withoutSecrets } from "../../run/servers/secrets.ts";
import { type CutResult, type CutTask, tryCut } from "../../run/servers/shrink/cut-tasks.ts";
import { historyOf, type RunWatcher, runOnce, runTraced, watchingRuns } from "../../run/simulate.ts";
import { abandonable, stoppable } from "../../run/stoppable.ts";
import { type Searched, searchUntil } from "../../run/timed-search.ts";
import type { Catalogue } from "../../scenario/index.ts";
import { fixLocale } from "../../sim/contract/locale.ts";
import type { Remark } from "../../sim/model/remarks.ts";
import type { Reason } from "../../text/run-reasons.ts";
import type { Plan, Scenario } from "../../worlds/scenario.ts";
import type { PlayedRecording } from "../../worlds/world.ts";
import { endsEnumeration, isFailure } from "../expectation.ts";
import { fruitlessEnd } from "../fruitless.ts";
import { markBrokenSetUp, unrepeatedStart } from "../servers/broken-set-up.ts";
import { isTracedAsFound } from "../servers/failure-handling.ts";
import { type KnownStalls, runUnlessKnown } from "../servers/known-stalls.ts";
import { interned } from "./interned.ts";

/** The work that comes before or after the run of a seed. */
export type SeedStep =
  /** Makes the dry runs that its plan needs. A run is returned only if the servers cannot start. */
  | { readonly kind: "dry-run" }
  /** Runs it again, for the check of determinism. */
  | { readonly kind: "repetition" }
  /** Finds out why these two runs of it differ. */
  | { readonly kind: "divergence"; readonly first: Run; readonly second: Run };

export interface BatchTask {
  readonly kind: "batch";
  readonly scenario: Scenario;
  readonly firstSeed: number;
  readonly count: number;
  /** Stop after the first run with a violation. */
  readonly bail?: boolean;
  /** It begins a campaign, and ends early where that does: see fruitless.ts. */
  readonly opens?: boolean;
  /** Run every seed twice, not only the first. */
  readonly twice?: boolean;
  /** Runs that look like one of these stalls are not confirmed. */
  readonly knownStalls?: KnownStalls;
  /** Do not run the first seed again. */
  readonly once?: boolean;
  /** Takes the place of the run of its one seed. It is dropped, and may hang, as that run would. */
  readonly step?: SeedStep;
  /** Do not run it again if it took this many ms or more. */
  readonly maxRepeatedMs?: number | undefined;
  /** After this time, in ms since 1970, the batch does not begin, and repeats no seed. */
  readonly untilMs?: number | undefined;
  /** A dry run that is not ready at this time ends the campaign, in ms since 1970. */
  readonly startUntilMs?: number | undefined;
  /** From the campaign's search, if that had a time limit. */
  readonly shared?: Searched["shared"];
}

/** The search of a workload, which ends at `untilMs`, in ms since 1970. */
export interface SearchTask {
  readonly kind: "search";
  readonly scenario: Scenario;
  readonly seed: number;
  readonly untilMs: number;
  /** See `Workload.search`. */
  readonly onlyDiscovers?: boolean;
}

/** The traced run of a seed, its history, or its plan: generating a plan may take dry runs, which are the protocol's code. */
export interface SeedTask<Kind extends "trace" | "history" | "plan"> {
  readonly kind: Kind;
  readonly scenario: Scenario;
  readonly seed: number;
  /** For a trace: false leaves out the nearest run that passes. */
  readonly seeksNearest?: boolean;
  /** From an earlier search task. */
  readonly shared?: Searched["shared"] | undefined;
}

/** What a violation takes and when it was lost, of an explicit scenario as it is. */
export interface WhyTask {
  readonly kind: "why";
  readonly scenario: Scenario;
  readonly futures?: number | undefined;
  /** Its run, if that has been made. */
  readonly run?: Run | undefined;
}

/** From this seed on, until a violation is found or so many have been run. */
export interface FindTask {
  readonly kind: "find";
  readonly scenario: Scenario;
  readonly firstSeed: number;
  readonly runs: number;
}

/** How many it took; `run` is the one that was found. */
export interface FindResult {
  readonly runs: number;
  readonly run?: Run;
}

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
  /** Called with each run of a batch that has a violation. */
  readonly found?: (run: Run) => void;
  /** Called when a batch's search has confirmed a violation. */
  readonly suspects?: (suspicion: Suspicion) => void;
  /** Called when a batch begins to plan its first run, which may take a whole search, and again when it has that plan. */
  readonly plans?: (isPlanning: boolean) => void;
  readonly watcher?: RunWatcher;
  /** Asked at each event of a batch. True gives up the current run, and the batch ends with the runs before it. */
  readonly abandoned?: () => boolean;
  /** The warnings of all runs of the task so far, including dry runs and those of a search. */
  readonly warnings?: ReadonlySet<string>;
  /** The time in ms since 1970. It must work inside a handler too. Without it, `untilMs` of a task never comes. */
  readonly nowMs?: () => number;
}

export type Task =
  | SeedTask<"plan">
  | FindTask
  | SearchTask
  | WhyTask
  | FingerprintTask
  | RecurrenceTask
  | NearbyTask
  | BatchTask
  | FailureTask
  | CutTask
  | UnfinishedTask
  | SeedTask<"trace">
  | SeedTask<"history">
  | ObserveTask
  | SurveyTask
  | TrialTask;

/** The result of each kind of task. */
interface Results {
  readonly batch: Run[];
  readonly find: FindResult;
  readonly search: Searched | undefined;
  readonly plan: Plan;
  readonly trace: TracedRun;
  readonly history: TracedRun["history"];
  readonly failure: FoundFailure;
  readonly cut: CutResult;
  readonly unfinished: FoundFailure;
  readonly why: FailureAnalysis;
  readonly fingerprint: Fingerprint | undefined;
  readonly recurrence: Recurrence | undefined;
  readonly nearby: NearbySearch | undefined;
  readonly observe: Observation;
  readonly survey: SurveyResult;
  readonly trial: Trial;
}

export type ResultOf<T extends Task> = Results[T["kind"]];

/** A part of a task may state another reason for its simulations. */
const reasonsByKind: Readonly<Record<Task["kind"], Reason>> = {
  batch: "seed",
  find: "seed",
  search: "plan",
  plan: "plan",
  trace: "trace",
  history: "trace",
  failure: "trace",
  cut: "shrink",
  unfinished: "trace",
  why: "explain",
  fingerprint: "compare",
  recurrence: "compare",
  nearby: "compare",
  observe: "dry-run",
  survey: "plan",
  trial: "seed",
};

/** Why the simulations of a task are made. */
export function reasonOf(task: Task): Reason {
  if (task.kind !== "batch" || task.step === undefined) return reasonsByKind[task.kind];
  return task.step.kind === "dry-run" ? "dry-run" : "determinism";
}

/** Keeps what was prepared last: batches of one scenario follow each other. */
export class TaskRunner {
  private readonly catalogue: Catalogue;
  readonly firstRuns = new FirstRuns();
  private key = "";
  private kept: Prepared | undefined;
  /** The next run of the same scenario reports them. */
  private dryRunWarnings: string[] = [];

  constructor(catalogue: Catalogue) {
    this.catalogue = catalogue;
  }

  /** An interrupt ends a batch after its current run, and cuts shrinking short, which keeps the best so far. Results and errors have no secrets. */
  do<T extends Task>(task: T, outside: TaskObserver = {}): ResultOf<T> {
    const secrets = secretsOf(task.scenario, this.catalogue);
    const found = (run: Run): void => outside.found?.(withoutSecrets(run, secrets));
    const measured: TaskObserver["measured"] = (run) => outside.measured?.(withoutSecrets(run, secrets));
    const suspects = (suspicion: Suspicion): void => outside.suspects?.(withoutSecrets(suspicion, secrets));
    // The user's workloads and checks also run before and after the simulation.
    const releaseLocale = fixLocale();
    try {
      const watcher = { ...outside.watcher, ...this.firstRuns.watcher, shared: "shared" in task ? task.shared : undefined };
      const result = watchingRuns(watcher, () => this.resultOf(task, { ...outside, found, measured, suspects }));
      if (task.kind === "search" && result !== undefined) {
        // Later tasks send the requests in `shared`, so those keep their secrets.
        const { shared, ...reported } = result as Searched;
        return { ...withoutSecrets(reported, secrets), shared } as ResultOf<T>;
      }
      return withoutSecrets(result, secrets) as ResultOf<T>;
    } catch (error) {
      if (error instanceof Error && !secrets.isEmpty)
        for (const key of ["message", "stack"]) Reflect.set(error, key, secrets.mask(String(Reflect.get(error, key))));
      throw error;
    } finally {
      releaseLocale();
    }
  }

  private resultOf(task: Task, outside: TaskObserver): ResultOf<Task> {
    switch (task.kind) {
      case "batch":
        return this.batch(task, outside);
      case "search":
        return this.search(task, outside);
      case "failure":
        return this.failure(task, outside);
      case "cut":
        return tryCut(this.prepared(task.scenario), this.catalogue, task, withDeadline(task, outside));
      case "unfinished":
        return unfinishedFailure(prepare(task.scenario, this.catalogue), this.catalogue, task);
      case "why":
        return stoppable(outside.interrupted, () => this.why(task, outside)) ?? {};
      case "fingerprint":
        return stoppable(outside.interrupted, () => fingerprint(this.prepared(task.scenario)));
      case "recurrence":
        return stoppable(outside.interrupted, () => recurrence(this.prepared(task.scenario), task));
      case "nearby":
        return stoppable(outside.interrupted, () => searchNearby(this.prepared(task.scenario), task));
      case "plan":
        return this.prepared(task.scenario).plan(task.seed);
      case "find":
        return find(prepare(task.scenario, this.catalogue), task, outside.begins);
      case "trace":
        return tracedForReport(this.prepared(task.scenario), this.catalogue, task.seed, task.seeksNearest);
      case "history":
        return historyOf(this.prepared(task.scenario), task.seed);
      case "observe":
        return observe(this.prepared(task.scenario), () => isLate(task, outside), task.urls);
      case "survey":
        return survey(this.prepared(task.scenario), task);
      case "trial":
        return trial(this.prepared(task.scenario), task);
    }
  }

  private batch(task: BatchTask, outside: TaskObserver): Run[] {
    const runs: Run[] = [];
    if (isLate(task, outside)) return runs;
    const prepared = this.prepared(task.scenario);
    let isPlanning = false;
    const plan = (seed: number): Plan => {
      isPlanning = true;
      outside.plans?.(runs.length === 0);
      const planned = watchingRuns({ isStartOverdue: () => isStartOverdue(task, outside) }, () => prepared.plan(seed));
      outside.plans?.(false);
      isPlanning = false;
      return planned;
    };
    // A seed whose cluster has another size needs a search of its own.
    const interrupted = (): boolean =>
      outside.interrupted?.() === true || (isPlanning && task.shared !== undefined && isLate(task, outside));
    announcing({ ...outside, interrupted }, () =>
      abandonable(outside.abandoned, () => batch({ ...prepared, plan }, task, outside, runs, this.firstRuns)),
    );
    if (task.step?.kind === "dry-run" && runs.length === 0 && !isPlanning) {
      this.dryRunWarnings.push(...(outside.warnings ?? []));
      return runs;
    }
    // A strategy that was stopped between its dry runs may have learnt only half of what they tell.
    if (isPlanning || (isStartOverdue(task, outside) && prepared.failedStart?.(task.firstSeed))) this.kept = undefined;
    const [first, ...others] = runs;
    const warnings = new Set([...this.dryRunWarnings.splice(0), ...(outside.warnings ?? [])]);
    const uncounted = uncountedRemarks({ warnings }, runs);
    if (first === undefined || uncounted.length === 0) return runs;
    return [{ ...first, remarks: [...(first.remarks ?? []), ...uncounted] }, ...others];
  }

  private search(task: SearchTask, outside: TaskObserver): Searched | undefined {
    outside.plans?.(true);
    const searched = announcing(outside, () =>
      searchUntil(this.prepared(task.scenario), task.seed, () => isLate(task, outside), task.onlyDiscovers),
    );
    return searched && { ...searched, remarks: uncountedRemarks(outside, []) };
  }

  private failure(task: FailureTask, outside: TaskObserver): FoundFailure {
    return failure(this.prepared(task.scenario), this.catalogue, task, withDeadline(task, outside));
  }

  private why({ scenario, futures, run }: WhyTask, { nowMs }: TaskObserver): FailureAnalysis {
    const prepared = this.prepared(scenario);
    const { shrinkMs } = prepared.world.policy;
    // Where time ends the shrinking, it also ends the analysis, unless the user has asked for a number of futures.
    const untilMs = shrinkMs === undefined || futures !== undefined ? undefined : nowMs && nowMs() + shrinkMs / 4;
    const isOverdue = untilMs === undefined ? undefined : (): boolean => nowMs!() >= untilMs;
    return analyse(prepared, this.catalogue, run ?? runTraced(prepared, scenario.explicit!.seed), futures, isOverdue);
  }

  private prepared(scenario: Scenario): Prepared {
    const key = JSON.stringify(scenario);
    if (this.kept === undefined || this.key !== key) {
      this.kept = prepare(interned(scenario), this.catalogue);
      this.key = key;
      this.dryRunWarnings = [];
    }
    return this.kept;
  }
}

/** The task's warnings that none of these runs has. */
function uncountedRemarks({ warnings = new Set() }: TaskObserver, runs: readonly Run[]): Remark[] {
  const counted = new Set(runs.flatMap(({ remarks = [] }) => remarks.map(({ text }) => text)));
  return [...warnings].filter((text) => !counted.has(text)).map((text) => ({ kind: "warning", text, times: 0 }));
}

/** Does work that may include a search, and passes on its findings at once. Undefined after an interrupt. */
function announcing<Result>({ suspects, interrupted }: TaskObserver, work: () => Result): Result | undefined {
  return watchingRuns({ suspects: (violation, plan) => suspects?.({ violation, plan }) }, () => stoppable(interrupted, work));
}

function withDeadline(task: FailureTask | CutTask, outside: TaskObserver): Watch {
  return { ...outside, interrupted: () => outside.interrupted?.() === true || isLate(task, outside) };
}

function isLate({ untilMs }: BatchTask | SearchTask | FailureTask | CutTask | ObserveTask, { nowMs }: TaskObserver): boolean {
  return untilMs !== undefined && nowMs !== undefined && nowMs() >= untilMs;
}

function isStartOverdue({ startUntilMs }: BatchTask, { nowMs }: TaskObserver): boolean {
  return startUntilMs !== undefined && nowMs !== undefined && nowMs() >= startUntilMs;
}

function find(prepared: Prepared, { firstSeed, runs }: FindTask, begins?: TaskObserver["begins"]): FindResult {
  for (let i = 0; i < runs; i++) {
    begins?.(i);
    const run = runOnce(prepared, firstSeed + i);
    if (run.verdict === "invalid") return { runs: i + 1, run };
  }
  return { runs };
}

/** After an interrupt there may be no time to repeat a run that took this long. */
const minSlowMs = 500;

/** Adds each run to `runs` as soon as it has ended, as the batch may be stopped at any time. */
function batch(prepared: Prepared, task: BatchTask, outside: TaskObserver, runs: Run[], firstRuns: FirstRuns): void {
  const isFruitlessEnd = fruitlessEnd();
  const repeat = (i: number): void => {
    if (prepared.world.repeats && runs[i]!.resembles === undefined)
      runs[i] = checkRepetition(prepared, runs[i]!, runAgain(prepared, runs[i]!.seed));
  };
  let hasLeaked: boolean | undefined;
  const unlessLeaked = (run: Run): Run => {
    // The check takes a run, so the passes of a search go without it.
    if (run.verdict !== "invalid" && task.scenario.explicit === undefined) return run;
    hasLeaked ??= firstRuns.hasLeaked(prepared);
    return hasLeaked ? withLeakedState(run) : run;
  };
  const nowMs = outside.nowMs ?? ((): number => 0);
  let isFirstTooLong = false;
  for (let i = 0; i < task.count; i++) {
    outside.begins?.(i);
    const plan = prepared.plan(task.firstSeed + i);
    const isOverdue = isStartOverdue(task, outside);
    const failed = task.opens === true || isOverdue ? unrepeatedStart(prepared, task.firstSeed + i, isOverdue) : undefined;
    if (failed !== undefined) {
      if (task.opens === true) runs.push(failed);
      return;
    }
    const seed = task.firstSeed + i;
    const { step, knownStalls } = task;
    if (step?.kind === "repetition") runs.push(runAgain(prepared, seed));
    if (step?.kind === "divergence") runs.push(checkRepetition(prepared, step.first, step.second));
    if (step !== undefined) return;
    const startMs = nowMs();
    const onRecording = ({ findings = {} }: PlayedRecording): void => prepared.learn?.(seed, findings);
    let corrections: Corrections | undefined;
    const onCorrections = (made: Corrections): void => {
      corrections = made;
    };
    const options = { plan, reuses: "boot", onRecording, onCorrections } as const;
    const made = knownStalls?.length ? runUnlessKnown(prepared, seed, options, knownStalls) : runOnce(prepared, seed, options);
    const run = markBrokenSetUp(prepared, unlessLeaked(made));
    const tookMs = nowMs() - startMs;
    if (i === 0) isFirstTooLong = tookMs >= (task.maxRepeatedMs ?? Number.POSITIVE_INFINITY);
    // A run that does not repeat has kept its trace.
    const isSlow = run.verdict === "invalid" && tookMs >= minSlowMs && prepared.world.repeats;
    const kept = run.verdict === "invalid" && corrections !== undefined && prepared.world.repeats ? { ...run, corrections } : run;
    runs.push(isSlow ? { ...kept, slow: { tookMs, plan: run.playedPlan ?? plan } } : kept);
    if (run.brokenSetUp !== undefined && task.opens === true && i === 0) return;
    if (run.search?.disruptions !== undefined) outside.measured?.({ seed, search: run.search });
    if (run.verdict === "invalid" && run.brokenSetUp === undefined) outside.found?.(run);
    if (task.twice) repeat(i);
    if ((task.bail && isFailure(task.scenario, run)) || (task.opens === true && isFruitlessEnd(run))) break;
    if (endsEnumeration(task.scenario, run)) break;
  }
  outside.begins?.(0);
  if (task.opens === true && runs.length === 1 && isTracedAsFound(prepared, runs[0]!)) return;
  // The first seed once more at the end of the batch: state that leaks from one run into the next shows here.
  if (!task.twice && !task.once && runs.length > 0 && !isFirstTooLong && !isLate(task, outside)) repeat(0);
}
