/** The tasks that executors take, and their results. All are plain data, so that they can travel to a worker. */

import type { FailureAnalysis } from "../../run/failure/analysis.ts";
import type { FailureTask, FoundFailure } from "../../run/failure/failure.ts";
import type { Fingerprint, FingerprintTask, Recurrence, RecurrenceTask } from "../../run/failure/fingerprint.ts";
import type { SurveyResult, SurveyTask, Trial, TrialTask } from "../../run/failure/mutation.ts";
import type { ReproduceTask, Reproduction } from "../../run/failure/reproduce.ts";
import type { UnfinishedTask } from "../../run/failure/unfinished.ts";
import type { Run, TracedRun } from "../../run/run.ts";
import type { Searched } from "../../run/timed-search.ts";
import type { Reason } from "../../text/run-reasons.ts";
import type { Plan, Scenario } from "../../worlds/scenario.ts";
import type { KnownStalls } from "../servers/known-stalls.ts";
import type { ServerResults, ServerTask, SingleRunTask } from "../servers/tasks.ts";
import type { CampaignTask } from "./task-context.ts";

/** Runs consecutive seeds, and then the first of them again, to check that it repeats. */
export interface BatchTask extends CampaignTask {
  readonly kind: "batch";
  readonly firstSeed: number;
  readonly count: number;
  /** Stop after the first run with a violation. */
  readonly bail?: boolean;
  /** It begins a campaign, so it stops early if the system does not work at all: see fruitless.ts. */
  readonly isFirst?: boolean;
  /** Run every seed twice, not only the first. */
  readonly twice?: boolean;
  /** Do not run the first seed again. */
  readonly once?: boolean;
  /** Do not run the first seed again if it took this many ms or more. */
  readonly maxRepeatedMs?: number | undefined;
  /** Runs that look like one of these stalls are not confirmed. */
  readonly knownStalls?: KnownStalls;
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

/** The traced run of a seed, its history, or its plan: generating a plan may take planning runs, which are the protocol's code. */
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

export type Task =
  | SeedTask<"plan">
  | FindTask
  | SearchTask
  | WhyTask
  | FingerprintTask
  | RecurrenceTask
  | ReproduceTask
  | BatchTask
  | FailureTask
  | UnfinishedTask
  | SeedTask<"trace">
  | SeedTask<"history">
  | SurveyTask
  | TrialTask
  | ServerTask;

/** The result of each kind of task. */
interface Results extends ServerResults {
  readonly batch: Run[];
  readonly find: FindResult;
  readonly search: Searched | undefined;
  readonly plan: Plan;
  readonly trace: TracedRun;
  readonly history: TracedRun["history"];
  readonly failure: FoundFailure;
  readonly unfinished: FoundFailure;
  readonly why: FailureAnalysis;
  readonly fingerprint: Fingerprint | undefined;
  readonly recurrence: Recurrence | undefined;
  readonly reproduce: Reproduction | undefined;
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
  reproduce: "compare",
  observe: "dry-run",
  survey: "plan",
  trial: "seed",
  "dry-run": "dry-run",
  repetition: "determinism",
  divergence: "determinism",
};

/** Why the simulations of a task are made. */
export const reasonOf = (task: Task): Reason => reasonsByKind[task.kind];

/** Whether the task runs seeds of a campaign, which drops it when it ends. */
export function runsSeeds(task: Task): task is BatchTask | SingleRunTask {
  return ["batch", "dry-run", "repetition", "divergence"].includes(task.kind);
}
