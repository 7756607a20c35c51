/** Makes the further runs of the gate. After an interrupt, a run or a task has no result. */

import type { FailureTask, FoundFailure } from "../../../run/failure/failure.ts";
import type { Run } from "../../../run/run.ts";
import type { Catalogue, Scenario } from "../../../scenario/index.ts";
import type { Campaign } from "../../campaign.ts";
import type { Executor } from "../../executors/executor.ts";
import type { ResultOf, Task } from "../../executors/tasks.ts";
import type { CampaignOptions } from "../../options.ts";
import { runCampaign } from "../../run-campaign.ts";
import { runBatch, shrinkFailure, unlessHung } from "../../unfinished-runs.ts";

export interface Runner {
  readonly catalogue: Catalogue;
  /** Runs one seed without the check of determinism. */
  seed(scenario: Scenario, seed: number): Promise<Run | undefined>;
  /** Runs a campaign without analyses. */
  campaign(scenario: Scenario, options: CampaignOptions): Promise<Campaign>;
  shrink(task: FailureTask): Promise<FoundFailure>;
  /** The result is also undefined if a run does not end. */
  task<T extends Task>(task: T): Promise<ResultOf<T> | undefined>;
}

export function runnerOn(executor: Executor, catalogue: Catalogue, interrupted = (): boolean => false): Runner {
  return {
    catalogue,
    seed: async (scenario, firstSeed) =>
      (await runBatch(executor, { kind: "batch", scenario, firstSeed, count: 1, once: true }))?.[0],
    campaign: (scenario, options) => runCampaign(executor, scenario, catalogue, { ...options, analyses: false, interrupted }),
    shrink: (task) => shrinkFailure(executor, task, catalogue),
    task: (task) => unlessHung(executor.submit(task)),
  };
}
