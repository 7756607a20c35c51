/** Runs the seeds of a baseline again, because figures vary too much from seed to seed to be compared. */

import type { Disruption } from "../../../check/servers/disruptions.ts";
import type { Run } from "../../../run/run.ts";
import type { Campaign } from "../../campaign.ts";
import { compareLimits, hasFigures, hasKnownSeeds, type KnownFigures, seedsOf, seedsToRemeasure } from "../figures.ts";
import { widerGaps } from "../gaps.ts";
import type { Runner } from "./runner.ts";

/** Adds `remeasured` to a failing campaign whose seeds are not those of its baseline. */
export async function withRemeasured(runner: Runner, campaign: Campaign, known: KnownFigures): Promise<Campaign> {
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
    const { baseSeed, runs } = known;
    const again = await runner.campaign(scenario, { baseSeed, runs, shrink: "none", ...(pending.size > 0 && { onRun }) });
    const isComplete = seedsOf(again).runs >= runs;
    // Without all recorded runs, nothing clears the campaign's own gaps.
    whole = isComplete ? { figures: again.figures, gaps: again } : { gaps: campaign };
  }

  for (const run of await Promise.all([...pending].map((seed) => runner.seed(scenario, seed)))) if (run !== undefined) onRun(run);
  return { ...campaign, remeasured: { rows, ...whole } };
}

/** Adds `isUnchanged` to a campaign whose seeds are not those of its baseline, if those still give the recorded runs. */
export async function withRecordedRuns(runner: Runner, campaign: Campaign, known: KnownFigures): Promise<Campaign> {
  const { digest, baseSeed, runs } = known;
  if (digest === undefined || campaign.findings === undefined || hasKnownSeeds(campaign, known)) return campaign;
  const again = await runner.campaign(campaign.scenario, { baseSeed, runs, shrink: "none" });
  return again.digest === digest ? { ...campaign, isUnchanged: true } : campaign;
}
