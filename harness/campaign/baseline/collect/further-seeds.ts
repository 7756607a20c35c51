/**
 * A few more failing seeds may be a second bug or a shift of timing, and only a larger sample can tell. So a baseline also records the seeds
 * after those of its scenario, and the gate runs them as long as the comparison is suspect.
 */

import { worldOf } from "../../../scenario/catalogue.ts";
import { type Catalogue, protocolOf } from "../../../scenario/index.ts";
import type { ExaminedCampaign } from "../../campaign.ts";
import type { Executor } from "../../executors/executor.ts";
import { hasFailureRates } from "../../failure-rates.ts";
import type { KnownBug, Sample } from "../evidence.ts";
import { seedsOf } from "../figures.ts";
import { KnownSeeds } from "../known-seeds.ts";
import { extendSample, settledSeeds } from "./all-findings.ts";
import { isFailureOf } from "./further-failures.ts";

/** A baseline records at most so many further runs for each run of the campaign, and in all. */
const maxFurther = { perRun: 4, total: 600 } as const;

export const ownSample = (campaign: ExaminedCampaign): Sample => ({ ...seedsOf(campaign), findings: campaign.findings });

/** The seeds that a baseline records. Returns undefined after an interrupt. */
export function sampleToRecord(
  executor: Executor,
  catalogue: Catalogue,
  campaign: ExaminedCampaign,
): Promise<Sample | undefined> {
  const own = ownSample(campaign);
  const further = allowsFurtherSeeds(campaign, catalogue) ? Math.min(maxFurther.perRun * own.runs, maxFurther.total) : 0;
  return extendSample(executor, campaign.scenario, own, own.runs + further);
}

/** Doubles the campaign's seeds until they are no longer suspect, or decide, or all recorded ones have run. Undefined after an interrupt. */
export async function sampleToCompare(
  executor: Executor,
  catalogue: Catalogue,
  campaign: ExaminedCampaign,
  known: readonly KnownBug[],
): Promise<Sample | undefined> {
  let seeds = new KnownSeeds(known, ownSample(campaign));
  const isPlainlyNew = seeds.unlisted.some((finding) => campaign.failures.some((failure) => isFailureOf(failure, finding)));
  const maxRuns = isPlainlyNew || !allowsFurtherSeeds(campaign, catalogue) ? 0 : seeds.recordedRuns;
  const hasUnlisted = seeds.unlisted.length > 0;
  while (seeds.sample.runs < maxRuns) {
    const comparisons = seeds.sample.findings.flatMap((finding) => seeds.comparisonOf(finding) ?? []);
    if (comparisons.some((one) => one.worseSeeds() !== undefined)) break;
    if (!hasUnlisted && !comparisons.some(({ isSuspect }) => isSuspect)) break;
    const sample = await extendSample(executor, campaign.scenario, seeds.sample, Math.min(2 * seeds.sample.runs, maxRuns));
    if (sample === undefined) return undefined;
    seeds = new KnownSeeds(known, sample);
  }
  return seeds.sample;
}

/** Further runs would take too long for Linux executables, and where runs hang. They say nothing if runs are not independent. */
function allowsFurtherSeeds(campaign: ExaminedCampaign, catalogue: Catalogue): boolean {
  const { hasExecutables } = worldOf(protocolOf(campaign.scenario, catalogue)).policy;
  return !hasExecutables && settledSeeds(campaign).size === 0 && hasFailureRates(campaign);
}
