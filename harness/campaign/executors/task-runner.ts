/** Runs one task synchronously in the calling thread. A batch of seeds is passed on to seed-loop.ts. */

import { collectNotices } from "../../observations/notices.ts";
import { type Observation, observationKey } from "../../observations/observation.ts";
import { analyse, type FailureAnalysis } from "../../run/failure/analysis.ts";
import { type FailureTask, type FoundFailure, failure, tracedForReport } from "../../run/failure/failure.ts";
import { fingerprint, recurrence } from "../../run/failure/fingerprint.ts";
import { FirstRuns } from "../../run/failure/leaked-state.ts";
import { survey, trial } from "../../run/failure/mutation.ts";
import { reproduce } from "../../run/failure/reproduce.ts";
import { unfinishedFailure, untracedFailure } from "../../run/failure/unfinished.ts";
import { type DryRuns, prepare, prepareSharing } from "../../run/prepare.ts";
import type { Prepared } from "../../run/prepared.ts";
import type { Run } from "../../run/run.ts";
import { historyOf, planOf, runOnce, runTraced, watchingRuns } from "../../run/simulate.ts";
import { abandonable, stoppable } from "../../run/stoppable.ts";
import { type Searched, searchUntil } from "../../run/timed-search.ts";
import type { Catalogue } from "../../scenario/index.ts";
import { setGuards } from "../../sim/contract/guards.ts";
import type { Plan, Scenario } from "../../worlds/scenario.ts";
import { type CampaignKind, campaignKindOf } from "../kinds.ts";
import { interned } from "./interned.ts";
import { withMaskedResults } from "./masked-results.ts";
import { SeedLoop } from "./seed-loop.ts";
import type { CampaignTask, TaskContext } from "./task-context.ts";
import { isPast, type TaskObserver, withDeadline } from "./task-observer.ts";
import {
  type BatchTask,
  type FindResult,
  type FindTask,
  type ResultOf,
  runsSeeds,
  type SearchTask,
  type Task,
  type WhyTask,
} from "./tasks.ts";

/** Caches the scenario that was prepared last, because the batches of one scenario follow each other. */
export class TaskRunner {
  private readonly catalogue: Catalogue;
  readonly firstRuns = new FirstRuns();
  private key = "";
  private kept: Prepared | undefined;
  /** The planning runs and dry runs of the last scenario that generates its plans. */
  private planning: { readonly key: string; readonly dryRuns: DryRuns } | undefined;
  /** The notices of a dry run that had no run to report them. The next run of the same scenario reports them. */
  private heldNotices: Observation[] = [];

  constructor(catalogue: Catalogue) {
    this.catalogue = catalogue;
  }

  /**
   * An interrupt ends a batch after its current run. It also cuts shrinking short, which then returns its best result so far.
   * Secrets are masked in results and errors.
   */
  do<T extends Task>(task: T, outside: TaskObserver = {}): ResultOf<T> {
    // This fixes the locale for the user's workloads and checks too. Outside a worker, it also saves each run from setting the guards.
    const release = setGuards();
    const { notices = new Map<string, Observation>() } = outside;
    const stopCollecting = collectNotices(notices);
    try {
      const watcher = { ...outside.watcher, ...this.firstRuns.watcher, shared: "shared" in task ? task.shared : undefined };
      const work = (masking: TaskObserver): ResultOf<Task> => watchingRuns(watcher, () => this.resultOf(task, masking));
      return withMaskedResults(task, this.catalogue, { ...outside, notices }, work) as ResultOf<T>;
    } finally {
      stopCollecting();
      release();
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
      case "unfinished":
        return unfinishedFailure(prepare(task.scenario, this.catalogue), this.catalogue, task);
      case "why":
        return stoppable(outside.interrupted, () => this.why(task, outside)) ?? {};
      case "fingerprint":
        return stoppable(outside.interrupted, () => fingerprint(this.prepared(task.scenario)));
      case "recurrence":
        return stoppable(outside.interrupted, () => recurrence(this.prepared(task.scenario), task));
      case "reproduce":
        return stoppable(outside.interrupted, () => reproduce(this.prepared(task.scenario), this.catalogue, task.exact));
      case "plan":
        return this.prepared(task.scenario).plan(task.seed);
      case "find":
        return find(prepare(task.scenario, this.catalogue), task, outside.begins);
      case "trace":
        return tracedForReport(this.prepared(task.scenario), this.catalogue, task.seed, task.seeksNearest);
      case "history":
        return historyOf(this.prepared(task.scenario), task.seed);
      case "survey":
        return survey(this.prepared(task.scenario), task);
      case "trial":
        return trial(this.prepared(task.scenario), task);
      default:
        return this.taskOfKind(task, outside);
    }
  }

  private batch(task: BatchTask, outside: TaskObserver): Run[] {
    const runs: Run[] = [];
    this.withPlans(task, task.firstSeed, outside, (prepared) =>
      new SeedLoop(prepared, task, outside, this.firstRuns).addRunsTo(runs),
    );
    return this.withNotices(runs, outside);
  }

  /** Runs a task that is specific to the scenario's kind of system. */
  private taskOfKind(task: Parameters<CampaignKind["doTask"]>[0], outside: TaskObserver): ResultOf<Task> {
    const prepared = this.prepared(task.scenario);
    const withPlans: TaskContext["withPlans"] = (own, seed, work) => this.withPlans(own, seed, outside, work);
    const result = campaignKindOf(prepared).doTask(task, { prepared, catalogue: this.catalogue, outside, withPlans });
    if (!runsSeeds(task)) return result;
    if (result !== undefined) return this.withNotices([result as Run], outside)[0];
    this.heldNotices.push(...(outside.notices?.values() ?? []));
    return undefined;
  }

  /** See `TaskContext`. The first plan may take long, because it includes the planning runs or a workload's whole search. */
  private withPlans<Result>(
    task: CampaignTask,
    firstSeed: number,
    outside: TaskObserver,
    work: (prepared: Prepared) => Result,
  ): Result | undefined {
    if (isPast(task.untilMs, outside)) return undefined;
    const prepared = this.prepared(task.scenario);
    const isStartOverdue = (): boolean => isPast(task.startUntilMs, outside);
    let [isPlanning, isFirstPlan] = [false, true];
    const plan = (seed: number): Plan => {
      isPlanning = true;
      outside.plans?.(isFirstPlan);
      const planned = watchingRuns({ isStartOverdue }, () => prepared.plan(seed));
      outside.plans?.(false);
      [isPlanning, isFirstPlan] = [false, false];
      return planned;
    };
    // A seed whose cluster has a different size needs a separate search.
    const interrupted = (): boolean =>
      outside.interrupted?.() === true || (isPlanning && task.shared !== undefined && isPast(task.untilMs, outside));
    const result = announcing({ ...outside, interrupted }, () =>
      abandonable(outside.abandoned, () => work({ ...prepared, plan })),
    );
    // A strategy that was stopped between its planning runs may have incomplete results.
    if (isPlanning || (isStartOverdue() && prepared.failedStart?.(firstSeed)))
      [this.kept, this.planning] = [undefined, undefined];
    return result;
  }

  /** Adds to the first run the notices that no run contains, such as the notices from planning. */
  private withNotices(runs: Run[], outside: TaskObserver): Run[] {
    const [first, ...others] = runs;
    const notices = [...this.heldNotices.splice(0), ...(outside.notices?.values() ?? [])];
    const uncounted = uncountedObservations(notices, runs);
    if (first === undefined || uncounted.length === 0) return runs;
    return [{ ...first, observations: [...(first.observations ?? []), ...uncounted] }, ...others];
  }

  private search(task: SearchTask, outside: TaskObserver): Searched | undefined {
    outside.plans?.(true);
    const searched = announcing(outside, () =>
      searchUntil(this.prepared(task.scenario), task.seed, () => isPast(task.untilMs, outside), task.onlyDiscovers),
    );
    const notices = uncountedObservations([...(outside.notices?.values() ?? [])], []);
    return searched && { ...searched, observations: [...(searched.observations ?? []), ...notices] };
  }

  private why({ scenario, futures, run }: WhyTask, { nowMs }: TaskObserver): FailureAnalysis {
    const prepared = this.prepared(scenario);
    const { shrinkMs } = prepared.world.policy;
    // If shrinking has a time limit, so does the analysis, unless the user has specified a number of futures.
    const untilMs = shrinkMs === undefined || futures !== undefined ? undefined : nowMs && nowMs() + shrinkMs / 4;
    const isOverdue = untilMs === undefined ? undefined : (): boolean => nowMs!() >= untilMs;
    return analyse(prepared, this.catalogue, run ?? runTraced(prepared, scenario.explicit!.seed), futures, isOverdue);
  }

  private failure(task: FailureTask, outside: TaskObserver): FoundFailure {
    const prepared = this.prepared(task.scenario);
    if (task.traces === false) return untracedFailure(task.scenario, this.catalogue, task.run, planOf(prepared, task.run));
    return failure(prepared, this.catalogue, task, withDeadline(task.untilMs, outside));
  }

  private prepared(scenario: Scenario): Prepared {
    const key = JSON.stringify(scenario);
    if (this.kept === undefined || this.key !== key) {
      this.kept = prepareSharing(interned(scenario), this.catalogue, this.dryRunsFor(scenario));
      this.key = key;
      this.heldNotices = [];
    }
    return this.kept;
  }

  /**
   * A baseline's gate runs a scenario with several lists of known findings, and a study runs it with several planted bugs.
   * Planning runs have neither, so those variants share the same planning runs.
   */
  private dryRunsFor({ knownFindings, mutant, mutation, expect: _expect, ...plain }: Scenario): DryRuns {
    if (plain.explicit !== undefined) return {};
    const key = JSON.stringify(plain);
    const isVariant = (knownFindings ?? mutant ?? mutation) !== undefined;
    if (!isVariant || this.planning?.key !== key) this.planning = { key, dryRuns: {} };
    return this.planning.dryRuns;
  }
}

/** The notices that none of these runs has. */
function uncountedObservations(notices: readonly Observation[], runs: readonly Run[]): Observation[] {
  const counted = new Set(runs.flatMap(({ observations = [] }) => observations.map(observationKey)));
  return notices.filter((one) => !counted.has(observationKey(one))).map((one) => ({ ...one, times: 0 }));
}

/** Does work that may include a search, and reports the search's findings immediately. Returns undefined after an interrupt. */
function announcing<Result>({ suspects, interrupted }: TaskObserver, work: () => Result): Result | undefined {
  return watchingRuns({ suspects: (violation, plan) => suspects?.({ violation, plan }) }, () => stoppable(interrupted, work));
}

function find(prepared: Prepared, { firstSeed, runs }: FindTask, begins?: TaskObserver["begins"]): FindResult {
  for (let i = 0; i < runs; i++) {
    begins?.(i);
    const run = runOnce(prepared, firstSeed + i);
    if (run.verdict === "invalid") return { runs: i + 1, run };
  }
  return { runs };
}
