/** Runs a campaign without ever leaving the calling thread: the synchronous driver of the campaign loop. It has no watchdog. */

import { prepare } from "../run/prepare.ts";
import type { Catalogue } from "../scenario/index.ts";
import type { Scenario } from "../worlds/scenario.ts";
import type { Campaign } from "./campaign.ts";
import type { Dispatch } from "./dispatch.ts";
import { TaskRunner } from "./executors/task-runner.ts";
import { type CampaignOptions, campaignLoop } from "./loop.ts";

export interface InProcessOptions {
  /** Default 1. */
  readonly baseSeed?: number;
  /** Instead of the scenario's own number. */
  readonly runs?: number;
  /** End at the first violation. */
  readonly bail?: boolean;
  /** Runs that shrinking may take for each violation; 0 leaves the plans as they are. */
  readonly shrinkBudget?: number;
}

export function campaignOptions({ baseSeed = 1, runs, bail, shrinkBudget }: InProcessOptions): CampaignOptions {
  return { baseSeed, runs, bail, shrinkRuns: shrinkBudget };
}

/** Runs a scenario's seeds one after the other, repeats some to check that they are deterministic, and shrinks its failures. */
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
