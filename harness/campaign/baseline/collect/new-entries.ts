/** Prepares what `--update-baseline` keeps of a campaign: a counterexample and the failing seeds of each bug. */

import { violationShape } from "../../../run/failure/identity.ts";
import { isAfterLoss, shapeOfSymptom, withoutLoss } from "../../../run/failure/symptom.ts";
import type { Campaign, ExaminedCampaign, Failure } from "../../campaign.ts";
import { idOf } from "../../failure-groups.ts";
import { fieldsOf } from "../entries.ts";
import type { FailureEvidence, Sample, SampledFinding, SeedRange } from "../evidence.ts";
import { seedsOf } from "../figures.ts";
import type { BaselineEntry } from "../file.ts";
import { errorIn, recordSeeds } from "../recorded-seeds.ts";
import { unexpectedFailures } from "./all-findings.ts";
import { Comparer } from "./counterexamples.ts";
import { FurtherFailures, isFailureOf } from "./further-failures.ts";
import { sampleToRecord } from "./further-seeds.ts";
import type { Runner } from "./runner.ts";

/** Gives every finding a failure, and every failure the evidence that its entry keeps. Returns undefined after an interrupt. */
export async function recordFindings(
  runner: Runner,
  campaign: ExaminedCampaign,
  known: readonly BaselineEntry[],
): Promise<Pick<Campaign, "failures" | "evidence"> | undefined> {
  const sample = await sampleToRecord(runner, campaign);
  if (sample === undefined) return undefined;
  const further = new FurtherFailures(runner, { ...campaign, findings: sample.findings });
  const comparer = new Comparer(runner, campaign, known);
  const failures = unexpectedFailures(campaign);
  for (const finding of sample.findings) {
    const first = failures.some((failure) => isFailureOf(failure, finding)) ? undefined : await further.of(finding);
    if (first !== undefined) failures.push(first);
    for (const seeds of otherWays(finding, failures, seedsOf(campaign))) {
      const failure = await failureOfWay(seeds, finding, failures, further, comparer);
      if (failure !== undefined) failures.push(failure);
    }
  }
  const evidence = new Map<number | string, FailureEvidence>();
  for (const failure of failures) {
    const replays = await comparer.compare(failure);
    const first = failures.find((other) => entryKeyOf(other) === entryKeyOf(failure))!;
    const example = evidence.get(idOf(first))?.example ?? (await comparer.exampleOf(failure));
    if (example !== undefined) replays.set(example, { result: "recurs", error: "same" });
    evidence.set(idOf(failure), { replays, example, ...seedsOfEntry(failure, failures, sample) });
  }
  return { failures: [...new Set([...campaign.failures, ...failures])], evidence };
}

/**
 * The seeds of each way of failing that the user would otherwise accept unseen: another error that only further seeds show, and a
 * violation after the loss of a write.
 */
function otherWays(finding: SampledFinding, failures: readonly Failure[], { baseSeed, runs }: SeedRange): number[][] {
  const shown = failures.filter((failure) => isFailureOf(failure, finding)).map(({ seed }) => seed);
  const byError = new Map<string, number[]>();
  for (const [seed, { symptom }] of finding.seeds) {
    const error = errorIn(finding, symptom);
    byError.set(error, [...(byError.get(error) ?? []), seed]);
  }
  const further = [...byError.values()].filter(([seed]) => seed! >= baseSeed + runs);
  const afterLoss = [...finding.seeds].flatMap(([seed, { symptom }]) => (isAfterLoss(symptom) ? seed : []));
  return [...further, afterLoss].filter((seeds) => seeds.length > 0 && !seeds.some((seed) => shown.includes(seed)));
}

/** Shrinking keeps the way of failing. The result is undefined if the run has a reported error, and needs no loss after all. */
async function failureOfWay(
  seeds: readonly number[],
  finding: SampledFinding,
  reported: readonly Failure[],
  further: FurtherFailures,
  comparer: Comparer,
): Promise<Failure | undefined> {
  const own = new Map(seeds.map((seed) => [seed, finding.seeds.get(seed)!]));
  const failure = await further.of({ ...finding, seeds: own }, isAfterLoss(own.get(seeds[0]!)!.symptom) ? [withoutLoss] : []);
  if (failure === undefined) return undefined;
  const isOtherError = reported.every(({ violation }) => violationShape(violation) !== violationShape(failure.violation));
  return isOtherError || (await comparer.needsLoss(failure)) ? failure : undefined;
}

/** A baseline has one entry for the failures with the same key. */
const entryKeyOf = (failure: Failure): string => JSON.stringify(fieldsOf(failure));

/** Each symptom of a finding belongs to the entry that has its first seed, among those that report its error. */
function seedsOfEntry(failure: Failure, all: readonly Failure[], sample: Sample): Pick<FailureEvidence, "seeds" | "failed"> {
  const finding = sample.findings.find((one) => isFailureOf(failure, one));
  if (finding === undefined) return {};
  const ofFinding = all.filter((one) => isFailureOf(one, finding));
  const owners = new Map<string, string>();
  for (const [seed, { symptom }] of finding.seeds) {
    if (owners.has(symptom)) continue;
    const ofError = ofFinding.filter(({ violation }) => violationShape(violation) === shapeOfSymptom(finding.kind, symptom));
    const rivals = ofError.length > 0 ? ofError : ofFinding;
    const owner = rivals.findLast((one) => one.seed === seed || one.otherSeeds.includes(seed));
    owners.set(symptom, entryKeyOf(rivals.find((one) => one.seed === seed) ?? owner ?? rivals[0]!));
  }
  const symptoms = [...owners].flatMap(([symptom, key]) => (key === entryKeyOf(failure) ? symptom : []));
  const failed = [...finding.seeds.values()].filter(({ symptom }) => symptoms.includes(symptom)).length;
  return { seeds: recordSeeds(finding, symptoms, sample), failed };
}
