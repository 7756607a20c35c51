/** Runs a campaign without ever leaving the calling thread: the synchronous driver of the campaign loop. It has no watchdog. */

import { prepare } from "../run/prepare.ts";
import type { Catalogue } from "../scenario/index.ts";
import type { Scenario } from "../worlds/scenario.ts";
import type { Campaign } from "./campaign.ts";
import type { Dispatch } from "./dispatch.ts";
import { TaskRunner } from "./executors/task-runner.ts";
import { type CampaignOptions, campaignLoop } from "./loop.ts";

export interface InProcessOptions {
  /** The first seed. Default: 1. */
  readonly baseSeed?: number;
  /** Overrides the scenario's number of runs. */
  readonly runs?: number;
  /** Whether to stop at the first violation. */
  readonly bail?: boolean;
  /** The maximum number of runs for shrinking each violation. With 0, plans are not shrunk. */
  readonly shrinkBudget?: number;
}

export function campaignOptions({ baseSeed = 1, runs, bail, shrinkBudget }: InProcessOptions): CampaignOptions {
  return { baseSeed, runs, bail, shrinkRuns: shrinkBudget };
}

/**
 * Runs a scenario's seeds one after the other, reruns some seeds to check that they are deterministic, and shrinks its failures.
 */
export function runInProcess(scenario: Scenario, catalogue: Catalogue, options: InProcessOptions = {}): Campaign {
  const runner = new TaskRunner(catalogue);
  const dispatch: Dispatch = {
    workers: 0,
    batch: (task) => () => runner.do(task),
    singleRun: (task) => () => runner.do(task),
    failure: (task) => () => runner.do(task),
    cut: (task) => () => runner.do(task),
  };
  const loop = campaignLoop(dispatch, prepare(scenario, catalogue), campaignOptions(options));
  let step = loop.next();
  while (!step.done) step = loop.next(step.value());
  return step.value;
}
