/**
 * A few more failing seeds may be a second bug or a shift of timing, and only a larger sample can tell. So a baseline also records the seeds
 * after those of its scenario, and the gate runs them as long as the comparison is suspect.
 */

import { worldOf } from "../../../scenario/catalogue.ts";
import { protocolOf } from "../../../scenario/index.ts";
import type { ExaminedCampaign } from "../../campaign.ts";
import { hasFailureRates } from "../../failure-rates.ts";
import type { Sample } from "../evidence.ts";
import { seedsOf } from "../figures.ts";
import type { BaselineEntry } from "../file.ts";
import { KnownSeeds } from "../known-seeds.ts";
import { extendSample, settledSeeds } from "./all-findings.ts";
import { isFailureOf } from "./further-failures.ts";
import type { Runner } from "./runner.ts";

/** A baseline records at most so many further runs for each run of the campaign, and in all. */
const maxFurther = { perRun: 4, total: 600 } as const;

export const ownSample = (campaign: ExaminedCampaign): Sample => ({ ...seedsOf(campaign), findings: campaign.findings });

/** The seeds that a baseline records. Returns undefined after an interrupt. */
export function sampleToRecord(runner: Runner, campaign: ExaminedCampaign): Promise<Sample | undefined> {
  const own = ownSample(campaign);
  const further = allowsFurtherSeeds(runner, campaign) ? Math.min(maxFurther.perRun * own.runs, maxFurther.total) : 0;
  return extendSample(runner, campaign.scenario, own, own.runs + further);
}

/** Doubles the campaign's seeds until they are no longer suspect, or decide, or all recorded ones have run. Undefined after an interrupt. */
export async function sampleToCompare(
  runner: Runner,
  campaign: ExaminedCampaign,
  known: readonly BaselineEntry[],
): Promise<Sample | undefined> {
  let seeds = new KnownSeeds(known, ownSample(campaign));
  const isPlainlyNew = seeds.unlisted.some((finding) => campaign.failures.some((failure) => isFailureOf(failure, finding)));
  const maxRuns = isPlainlyNew || !allowsFurtherSeeds(runner, campaign) ? 0 : seeds.recordedRuns;
  const hasUnlisted = seeds.unlisted.length > 0;
  while (seeds.sample.runs < maxRuns) {
    const { comparisons } = seeds;
    if (comparisons.some((one) => one.worseSeeds() !== undefined)) break;
    if (!hasUnlisted && !comparisons.some(({ isSuspect }) => isSuspect)) break;
    const sample = await extendSample(runner, campaign.scenario, seeds.sample, Math.min(2 * seeds.sample.runs, maxRuns));
    if (sample === undefined) return undefined;
    seeds = new KnownSeeds(known, sample);
  }
  return seeds.sample;
}

/** Further runs would take too long for Linux executables, and where runs hang. They say nothing if runs are not independent. */
function allowsFurtherSeeds({ catalogue }: Runner, campaign: ExaminedCampaign): boolean {
  const { hasExecutables } = worldOf(protocolOf(campaign.scenario, catalogue)).policy;
  return !hasExecutables && settledSeeds(campaign).size === 0 && hasFailureRates(campaign);
}
