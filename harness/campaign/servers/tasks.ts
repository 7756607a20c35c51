/** The tasks that only apps and Linux servers have, and how a worker does each. */

import { checkRepetition, runAgain } from "../../run/failure/forensics.ts";
import type { Run } from "../../run/run.ts";
import { type Observation, type ObserveTask, observe } from "../../run/servers/observe.ts";
import { type CutResult, type CutTask, tryCut } from "../../run/servers/shrink/cut-tasks.ts";
import type { CampaignTask, TaskContext } from "../executors/task-context.ts";
import { isPast, withDeadline } from "../executors/task-observer.ts";
import { unrepeatedStart } from "./broken-set-up.ts";

/** Makes the dry run that the plan of this seed needs. The result is a run only if the servers cannot start. */
export interface DryRunTask extends CampaignTask {
  readonly kind: "dry-run";
  readonly seed: number;
}

/** Runs a seed again, for the check of determinism. */
export interface RepetitionTask extends CampaignTask {
  readonly kind: "repetition";
  readonly seed: number;
}

/** Finds out why two runs of a seed differ. The result is the first, with a violation of determinism. */
export interface DivergenceTask extends CampaignTask {
  readonly kind: "divergence";
  readonly seed: number;
  readonly first: Run;
  readonly second: Run;
}

export type SingleRunTask = DryRunTask | RepetitionTask | DivergenceTask;
export type ServerTask = SingleRunTask | CutTask | ObserveTask;

export interface ServerResults extends Readonly<Record<SingleRunTask["kind"], Run | undefined>> {
  readonly cut: CutResult;
  readonly observe: Observation;
}

export function doServerTask(task: ServerTask, context: TaskContext): ServerResults[ServerTask["kind"]] {
  const { prepared, catalogue, outside } = context;
  switch (task.kind) {
    case "dry-run":
      return afterPlanning(task, context, () => unrepeatedStart(prepared, task.seed, isPast(task.startUntilMs, outside)));
    case "repetition":
      return afterPlanning(task, context, () => runAgain(prepared, task.seed));
    case "divergence":
      return afterPlanning(task, context, () => checkRepetition(prepared, task.first, task.second));
    case "cut":
      return tryCut(prepared, catalogue, task, withDeadline(task.untilMs, outside));
    case "observe":
      return observe(prepared, () => isPast(task.untilMs, outside), task.urls);
  }
}

/** The first plan that a worker makes includes the dry run, which may take minutes and must be reported as planning. */
function afterPlanning(task: SingleRunTask, context: TaskContext, work: () => Run | undefined): Run | undefined {
  return context.withPlans(task, task.seed, ({ plan }) => {
    plan(task.seed);
    return work();
  });
}
