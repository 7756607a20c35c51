/** Runs a campaign on an executor: the asynchronous driver of the campaign loop. */

import { prepare } from "../run/prepare.ts";
import { strategyOf } from "../run/seeds.ts";
import type { Catalogue } from "../scenario/index.ts";
import { inMacrotask } from "../sim/tasks/drain.ts";
import type { Scenario } from "../worlds/scenario.ts";
import type { Campaign } from "./campaign.ts";
import type { Dispatch, Pending, Steps } from "./dispatch.ts";
import type { Executor, ShrinkProgress } from "./executors/executor.ts";
import { withReproduction } from "./findings/saved-runs.ts";
import { withUnconfirmed } from "./findings/unconfirmed.ts";
import { type CampaignOptions, campaignLoop } from "./loop.ts";
import { withSimulationCosts } from "./simulation-costs.ts";
import { runBatch, runSingle, shrinkFailure, unlessHung } from "./unfinished-runs.ts";

/** How often an interrupt is passed on to the executor, and the progress of shrinking is reported. */
export const pollMs = 100;

/** @throws when a worker fails. */
export function runCampaign(
  executor: Executor,
  scenario: Scenario,
  catalogue: Catalogue,
  options: CampaignOptions,
): Promise<Campaign> {
  return withSimulationCosts(executor, (metered) =>
    withReproduction(metered, scenario, options, (one, own) => driveLoop(metered, one, catalogue, own)),
  );
}

/** The error of a task is thrown inside `steps`, where they wait for it. */
async function drive<T>(steps: Steps<T>): Promise<T> {
  let step = steps.next();
  while (!step.done) {
    const [result] = await Promise.allSettled([step.value()]);
    step = result.status === "fulfilled" ? steps.next(result.value) : steps.throw(result.reason);
  }
  return step.value;
}

async function driveLoop(
  executor: Executor,
  scenario: Scenario,
  catalogue: Catalogue,
  options: CampaignOptions,
): Promise<Campaign> {
  const running = new Set<Promise<unknown>>();
  const track = <T>(result: Promise<T>): Pending<T> => {
    running.add(result);
    // An error is thrown where the loop waits for the result.
    const forget = (): boolean => running.delete(result);
    result.then(forget, forget);
    return () => result;
  };
  let [failures, shrunk] = [0, 0];
  let cutting: ShrinkProgress | undefined;
  const waitedBeforeMs = executor.waitedMs?.(scenario) ?? 0;
  const dispatch: Dispatch = {
    get workers() {
      return executor.workers;
    },
    catalogue,
    tally: executor.tally && ((task) => track(executor.tally!(task))),
    batch: (task) => track(runBatch(executor, task)),
    singleRun: (task) => track(runSingle(executor, task)),
    search: (task) => track(unlessHung(executor.submit(task))),
    failure: (task, isPreview) => {
      if (isPreview === true) return track(shrinkFailure(executor, task, catalogue));
      failures++;
      return track(shrinkFailure(executor, task, catalogue).finally(() => shrunk++));
    },
    cut: (task) => track(unlessHung(executor.submit(task))),
    onCut: (progress) => {
      cutting = progress;
    },
    waitedMs: () => (executor.waitedMs?.(scenario) ?? 0) - waitedBeforeMs,
    dropBatches: () => {
      executor.dropBatches?.(scenario);
      return () => Promise.allSettled(running);
    },
  };
  const poll = setInterval(() => {
    if (options.interrupted?.() === true) executor.cutShort?.();
    if (failures === shrunk && cutting === undefined) return;
    options.onProgress?.({
      phase: "shrink",
      runs: shrunk,
      of: failures + Number(cutting !== undefined),
      smaller: cutting === undefined ? (executor.shrinking?.(scenario) ?? []) : [cutting],
    });
  }, pollMs);
  try {
    const prepared = prepare(scenario, catalogue);
    // To say how much of its space was covered, this thread makes the base run too.
    if (strategyOf(scenario) === "exhaustive") {
      await prepared.system.load?.();
      await inMacrotask(() => prepared.covered(1, 1));
    }
    const campaign = await drive(campaignLoop(dispatch, prepared, options));
    if (options.interrupted?.() !== true) return campaign;
    return withUnconfirmed(campaign, executor.suspicions?.(scenario) ?? [], catalogue);
  } finally {
    clearInterval(poll);
  }
}
