/** The tasks that executors take, and how each is done. Pure and synchronous. */

import {
  type FailureAnalysis,
  type FailureTask,
  type FoundFailure,
  failure,
  tracedForReport,
  why,
} from "../../analysis/failure.ts";
import { checkRepetition } from "../../analysis/forensics.ts";
import { type SurveyResult, type SurveyTask, survey, type Trial, type TrialTask, trial } from "../../analysis/mutation.ts";
import type { Watch } from "../../analysis/shrink/search.ts";
import { prepare } from "../../run/prepare.ts";
import type { Prepared } from "../../run/prepared.ts";
import type { Run, TracedRun } from "../../run/run.ts";
import { runOnce, runTraced, type Watched } from "../../run/simulate.ts";
import type { Catalogue } from "../../scenario/index.ts";
import type { Plan, Scenario } from "../../scenario/scenario.ts";
import { fruitlessEnd } from "../fruitless.ts";
import { endsEnumeration } from "../verdict.ts";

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
}

/** The traced run of a seed, or its plan: drawing a plan may take dry runs, which are the protocol's code. */
export interface SeedTask<Kind extends "trace" | "plan"> {
  readonly kind: Kind;
  readonly scenario: Scenario;
  readonly seed: number;
}

/** What a violation takes and when it was lost, of an explicit scenario as it is. */
export interface WhyTask {
  readonly kind: "why";
  readonly scenario: Scenario;
  readonly futures?: number | undefined;
}

/** From this seed on, until a violation is found or so many have been run. */
export interface FindTask {
  readonly kind: "find";
  readonly scenario: Scenario;
  readonly firstSeed: number;
  readonly runs: number;
}

/** How many it took; `run` is the one that was found. */
export interface Finding {
  readonly runs: number;
  readonly run?: Run;
}

/** What goes on outside while a task is worked at. */
export interface TaskObserver extends Watch {
  /** Called before each run of a batch or a search, with its index. */
  readonly begins?: (index: number) => void;
}

export type Task = SeedTask<"plan"> | FindTask | WhyTask | BatchTask | FailureTask | SeedTask<"trace"> | SurveyTask | TrialTask;

/** The result of each kind of task. */
interface Results {
  readonly batch: Run[];
  readonly find: Finding;
  readonly plan: Plan;
  readonly trace: TracedRun;
  readonly failure: FoundFailure;
  readonly why: FailureAnalysis;
  readonly survey: SurveyResult;
  readonly trial: Trial;
}

export type ResultOf<T extends Task> = Results[T["kind"]];

/** Keeps what was prepared last: batches of one scenario follow each other. */
export class TaskRunner {
  private readonly catalogue: Catalogue;
  private key = "";
  private kept: Prepared | undefined;

  constructor(catalogue: Catalogue) {
    this.catalogue = catalogue;
  }

  /** An interrupt cuts shrinking short, which keeps the best so far. */
  do<T extends Task>(task: T, outside: TaskObserver = {}): ResultOf<T> {
    return this.resultOf(task, outside) as ResultOf<T>;
  }

  private resultOf(task: Task, outside: TaskObserver): ResultOf<Task> {
    const { beat } = outside;
    const watched = beat === undefined ? {} : { beat };
    switch (task.kind) {
      case "batch":
        return batch(this.prepared(task.scenario), task, watched, outside.begins);
      case "failure":
        return failure(this.prepared(task.scenario), this.catalogue, task, outside);
      case "why":
        return this.why(task, watched);
      case "plan":
        return this.prepared(task.scenario).plan(task.seed);
      case "find":
        return find(prepare(task.scenario, this.catalogue), task, watched, outside.begins);
      case "trace":
        return tracedForReport(this.prepared(task.scenario), this.catalogue, task.seed, watched);
      case "survey":
        return survey(this.prepared(task.scenario), task, watched);
      case "trial":
        return trial(this.prepared(task.scenario), task, watched);
    }
  }

  private why({ scenario, futures }: WhyTask, watched: Watched): FailureAnalysis {
    const prepared = this.prepared(scenario);
    return why(prepared, this.catalogue, runTraced(prepared, scenario.explicit!.seed, watched), futures, watched);
  }

  private prepared(scenario: Scenario): Prepared {
    const key = JSON.stringify(scenario);
    if (this.kept === undefined || this.key !== key) {
      this.kept = prepare(scenario, this.catalogue);
      this.key = key;
    }
    return this.kept;
  }
}

function find(prepared: Prepared, { firstSeed, runs }: FindTask, options: Watched, begins?: TaskObserver["begins"]): Finding {
  for (let i = 0; i < runs; i++) {
    begins?.(i);
    const run = runOnce(prepared, firstSeed + i, options);
    if (run.verdict === "invalid") return { runs: i + 1, run };
  }
  return { runs };
}

function batch(prepared: Prepared, task: BatchTask, options: Watched, begins?: TaskObserver["begins"]): Run[] {
  const runs: Run[] = [];
  const isFruitlessEnd = fruitlessEnd();
  for (let i = 0; i < task.count; i++) {
    begins?.(i);
    const run = runOnce(prepared, task.firstSeed + i, options);
    runs.push(task.twice && prepared.world.repeats ? checkRepetition(prepared, run, runOnce(prepared, run.seed, options)) : run);
    if ((task.bail && run.verdict === "invalid") || (task.opens === true && isFruitlessEnd(run))) break;
    if (endsEnumeration(task.scenario, run)) break;
  }
  begins?.(0);
  // The first seed once more at the end of the batch: state that leaks from one run into the next shows here.
  if (!task.twice && prepared.world.repeats && runs[0] !== undefined)
    runs[0] = checkRepetition(prepared, runs[0], runOnce(prepared, runs[0].seed, options));
  return runs;
}
