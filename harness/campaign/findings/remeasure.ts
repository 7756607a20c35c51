/** Runs the seeds of a baseline again, because figures vary too much from seed to seed to be compared. */

import type { Catalogue } from "../../scenario/index.ts";
import type { Campaign } from "../campaign.ts";
import type { Executor } from "../executors/executor.ts";
import { runCampaign } from "../run-campaign.ts";
import { runBatch } from "../unfinished-runs.ts";
import { compareLimits, hasFigures, hasKnownSeeds, type KnownFigures, seedsToRemeasure } from "./known-figures.ts";
import { widerGaps } from "./known-gaps.ts";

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
  const batches = seedsToRemeasure(campaign, known).map((firstSeed) =>
    runBatch(executor, { kind: "batch", scenario, firstSeed, count: 1, once: true }),
  );
  const rows = (await Promise.all(batches)).flatMap((runs) => runs?.[0]?.search?.disruptions ?? []);
  const doubts = [...compareLimits(campaign, known), ...widerGaps(campaign, known)];
  if (doubts.length === 0) return { ...campaign, remeasured: { rows } };

  // Limits and gaps concern all runs together.
  const { baseSeed, runs } = known;
  const options = { baseSeed, runs, shrink: "none", analyses: false, interrupted } as const;
  const again = await runCampaign(executor, scenario, catalogue, options);
  const isComplete = again.runs >= runs;
  // Without all recorded runs, nothing clears the campaign's own gaps.
  const whole = isComplete ? { figures: again.figures, gaps: again } : { gaps: campaign };
  return { ...campaign, remeasured: { rows, ...whole } };
}
