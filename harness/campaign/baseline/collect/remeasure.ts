/** Runs the seeds of a baseline again, because figures vary too much from seed to seed to be compared. */

import type { Disruption } from "../../../check/servers/disruptions.ts";
import type { Run } from "../../../run/run.ts";
import type { Catalogue } from "../../../scenario/index.ts";
import type { Campaign } from "../../campaign.ts";
import type { Executor } from "../../executors/executor.ts";
import type { CampaignOptions } from "../../options.ts";
import { runCampaign } from "../../run-campaign.ts";
import { runBatch } from "../../unfinished-runs.ts";
import { compareLimits, hasFigures, hasKnownSeeds, type KnownFigures, seedsOf, seedsToRemeasure } from "../figures.ts";
import { widerGaps } from "../gaps.ts";

/** The options of a campaign that only repeats the recorded runs. */
function optionsToRepeat({ baseSeed, runs }: KnownFigures, interrupted: () => boolean): CampaignOptions {
  return { baseSeed, runs, shrink: "none", analyses: false, interrupted };
}

/** Adds `remeasured` to a failing campaign whose seeds are not those of its baseline. */
export async function withRemeasured(
  executor: Executor,
  catalogue: Catalogue,
  campaign: Campaign,
  known: KnownFigures,
  interrupted: () => boolean,
): Promise<Campaign> {
  if (!hasFigures(campaign) || hasKnownSeeds(campaign, known)) return campaign;
  const { scenario } = campaign;
  const pending = new Set(seedsToRemeasure(campaign, known));
  const rows: Disruption[] = [];
  const onRun = ({ seed, search }: Run): void => {
    if (pending.delete(seed)) rows.push(...(search?.disruptions ?? []));
  };

  // Limits and gaps concern all runs together. Those runs also supply the rows.
  let whole: Omit<NonNullable<Campaign["remeasured"]>, "rows"> = {};
  if (compareLimits(campaign, known).filter(({ isNew }) => isNew).length + widerGaps(campaign, known).length > 0) {
    const options = optionsToRepeat(known, interrupted);
    const again = await runCampaign(executor, scenario, catalogue, pending.size > 0 ? { ...options, onRun } : options);
    const isComplete = seedsOf(again).runs >= known.runs;
    // Without all recorded runs, nothing clears the campaign's own gaps.
    whole = isComplete ? { figures: again.figures, gaps: again } : { gaps: campaign };
  }

  const batches = [...pending].map((firstSeed) =>
    runBatch(executor, { kind: "batch", scenario, firstSeed, count: 1, once: true }),
  );
  for (const runs of await Promise.all(batches)) runs?.forEach(onRun);
  return { ...campaign, remeasured: { rows, ...whole } };
}

/** Adds `isUnchanged` to a campaign whose seeds are not those of its baseline, if those still give the recorded runs. */
export async function withRecordedRuns(
  executor: Executor,
  catalogue: Catalogue,
  campaign: Campaign,
  known: KnownFigures,
  interrupted: () => boolean,
): Promise<Campaign> {
  const { digest } = known;
  if (digest === undefined || campaign.findings === undefined || hasKnownSeeds(campaign, known)) return campaign;
  const again = await runCampaign(executor, campaign.scenario, catalogue, optionsToRepeat(known, interrupted));
  return again.digest === digest ? { ...campaign, isUnchanged: true } : campaign;
}
