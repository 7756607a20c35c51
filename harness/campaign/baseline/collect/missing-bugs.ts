/** Looks for the known bugs that no failure of a campaign has shown. The seeds may have missed them by chance. */

import { coversCause, qualifiedCheck } from "../../../run/failure/identity.ts";
import { shapeIn } from "../../../run/failure/signature.ts";
import { isAfterLoss, plainSymptom, shapeOfSymptom } from "../../../run/failure/symptom.ts";
import type { NearbySearch } from "../../../run/servers/failure/nearby.ts";
import type { Catalogue } from "../../../scenario/index.ts";
import { loadSavedRun, type Unusable } from "../../../scenario/saved-runs.ts";
import { countOf } from "../../../text/count.ts";
import type { Campaign, Failure } from "../../campaign.ts";
import type { Executor } from "../../executors/executor.ts";
import { idOf } from "../../failure-groups.ts";
import { unlessHung } from "../../unfinished-runs.ts";
import { conclusionOf, currentEntries, hasSameCheck, isComplete, replayFor } from "../entries.ts";
import type { Example, KnownBug, Occurrence, RecordedSeeds, RemainingBug, Sample } from "../evidence.ts";
import { isUnjudged, seedsOf } from "../figures.ts";
import type { BaselineEntry } from "../file.ts";
import { isEntryOf, isHiddenByExits } from "../known-seeds.ts";
import { occurrencesIn, recordSeeds } from "../recorded-seeds.ts";
import { extendSample } from "./all-findings.ts";
import { Comparer, unfinished } from "./counterexamples.ts";

/** Adds `stillFailing`, for an update. A bug that is not recorded again stays, unless its counterexample and its recorded seeds pass. */
export async function withRemainingBugs(
  executor: Executor,
  catalogue: Catalogue,
  campaign: Campaign,
  known: readonly BaselineEntry[],
): Promise<Campaign> {
  if (!isComplete(campaign) || isUnjudged(campaign)) return campaign;
  const comparer = new Comparer(executor, catalogue, campaign, known);
  const samples = new Map<string, Sample | undefined>();
  const sampleOf = async ({ first, last }: RecordedSeeds): Promise<Sample | undefined> => {
    const key = `${first} ${last}`;
    if (!samples.has(key))
      samples.set(key, await extendSample(executor, campaign.scenario, ranOf(campaign, first, last), last - first + 1));
    return samples.get(key);
  };
  const stillFailing = new Map<Example | RecordedSeeds, RemainingBug>();
  for (const entry of known) {
    const key = entry.example ?? entry.seeds;
    if (key === undefined || isRecordedAgain(entry, known, campaign)) continue;
    const sample = entry.seeds && (await sampleOf(entry.seeds));
    if (entry.seeds !== undefined && sample === undefined) return { ...campaign, verdict: "interrupted" };
    const seeds = sample && seedsNow(entry, known, sample);
    const failing = occurrencesIn(seeds ? [seeds] : []).size;
    const unclear = failing === 0 && sample !== undefined ? whyUnclear(entry, known, campaign, sample) : undefined;
    const why =
      failing > 0
        ? `it still fails in ${countOf(failing, "recorded seed")}`
        : (unclear ?? (await whyNotFixed(entry, campaign, comparer)));
    const kept = unclear === undefined ? seeds : entry.seeds;
    if (why !== undefined) stillFailing.set(key, { why, seeds: kept && inRangeOfNewEntries(kept, entry, campaign) });
  }
  return stillFailing.size === 0 ? campaign : { ...campaign, stillFailing };
}

/** The beginning of this range of seeds, as far as the campaign has run it and its findings are known. */
function ranOf(campaign: Campaign, first: number, last: number): Sample {
  const { baseSeed, runs } = seedsOf(campaign);
  const findings = campaign.findings ?? [];
  const isUsable = baseSeed === first && runs <= last - first + 1 && (campaign.findings !== undefined || campaign.invalid === 0);
  return isUsable ? { baseSeed, runs, findings } : { baseSeed: first, runs: 0, findings: [] };
}

/** Whether a new entry takes the place of this one: it has the same story or one of its symptoms, or that is all one can compare. */
function isRecordedAgain(entry: BaselineEntry, known: readonly BaselineEntry[], campaign: Campaign): boolean {
  const symptoms = ownSymptoms(entry, known).map(plainSymptom);
  return currentEntries(campaign).some((found) => {
    const replay = replayFor(entry, found);
    if (replay?.error === "renamed" || replay?.error === "reclassified") return true;
    if (!isOfSameFinding(entry, found)) return false;
    const hasSymptom = symptomsIn(found.evidence?.seeds).some((symptom) => symptoms.includes(symptom));
    return hasSymptom || symptoms.length === 0 || entry.signature === found.signature;
  });
}

/** Only the seeds that all entries of a finding share are compared. So beside a new entry with other seeds, it takes those, of which none has its symptoms. */
function inRangeOfNewEntries(seeds: RecordedSeeds, entry: BaselineEntry, campaign: Campaign): RecordedSeeds {
  const range = currentEntries(campaign).find((found) => isOfSameFinding(entry, found))?.evidence?.seeds;
  return range === undefined
    ? seeds
    : { ...range, symptoms: Object.fromEntries(Object.keys(seeds.symptoms).map((symptom) => [symptom, ""])) };
}

function isOfSameFinding(entry: BaselineEntry, found: BaselineEntry): boolean {
  return (
    hasSameCheck(entry, found) && coversCause(entry.cause, found.cause) && (entry.service ?? found.service) === found.service
  );
}

const symptomsIn = (seeds: RecordedSeeds | undefined): string[] => Object.keys(seeds?.symptoms ?? {}).map(plainSymptom);

const siblingsOf = (entry: BaselineEntry, known: readonly BaselineEntry[]): BaselineEntry[] =>
  known.filter((other) => other !== entry && isOfSameFinding(entry, other));

/** Releases up to 0.12.0 may have listed a symptom under the entry of another error. */
function ownSymptoms(entry: BaselineEntry, known: readonly BaselineEntry[]): string[] {
  const reports = ({ check, signature }: BaselineEntry, symptom: string): boolean =>
    signature !== undefined && shapeIn(signature) === shapeOfSymptom(check, symptom);
  const siblings = siblingsOf(entry, known);
  const listed = Object.keys(entry.seeds?.symptoms ?? {});
  return listed.filter((symptom) => reports(entry, symptom) || !siblings.some((other) => reports(other, symptom)));
}

/** The seeds of the sample that have one of the entry's symptoms. Other errors and lost writes are not accepted without a report. */
function seedsNow(entry: BaselineEntry, known: readonly BaselineEntry[], sample: Sample): RecordedSeeds {
  const own = ownSymptoms(entry, known);
  const taken = siblingsOf(entry, known).flatMap((other) => ownSymptoms(other, known));
  const isOwn = (symptom: string): boolean =>
    own.includes(symptom) ||
    (!taken.includes(symptom) && !isAfterLoss(symptom) && own.map(plainSymptom).includes(plainSymptom(symptom)));
  const seeds = new Map(
    occurrencesOf(entry, sample)
      .filter(([, { symptom }]) => isOwn(symptom))
      .sort(([a], [b]) => a - b),
  );
  return recordSeeds({ seeds }, [...new Set([...own, ...[...seeds.values()].map(({ symptom }) => symptom)])], sample);
}

function occurrencesOf(entry: BaselineEntry, { findings }: Sample): [number, Occurrence][] {
  return findings.filter((finding) => isEntryOf(entry, finding)).flatMap(({ seeds }) => [...seeds]);
}

/** Why the recorded seeds show no fix, although none has a symptom of the entry. Undefined if they do show it. */
function whyUnclear(
  entry: BaselineEntry,
  known: readonly BaselineEntry[],
  campaign: Campaign,
  sample: Sample,
): string | undefined {
  if (isHiddenByExits(entry, sample.findings, sample))
    return "another error now ends all its recorded runs. If it is fixed, delete its line";
  const current = currentEntries(campaign).filter((found) => isOfSameFinding(entry, found));
  const listed = [...siblingsOf(entry, known).map(({ seeds }) => seeds), ...current.map(({ evidence }) => evidence?.seeds)];
  const [symptoms, recorded] = [listed.flatMap(symptomsIn), occurrencesIn([entry.seeds!])];
  const [seed] =
    occurrencesOf(entry, sample).find(([one, { symptom }]) => recorded.has(one) && !symptoms.includes(plainSymptom(symptom))) ??
    [];
  return seed === undefined
    ? undefined
    : `its recorded seed ${seed} still violates the check, with another symptom. To record that, update with --seed ${seed}`;
}

/** Undefined if the counterexample passes, or if there is none. */
async function whyNotFixed(entry: KnownBug, { searches }: Campaign, comparer: Comparer): Promise<string | undefined> {
  const search = entry.example && searches?.get(entry.example);
  const result = search === undefined ? await comparer.resultOf(entry) : "error" in search ? search : search.found && "recurs";
  if (typeof result === "object") return `its counterexample could not be run: ${result.error}. If it is fixed, delete its line`;
  return result === "recurs" ? "its counterexample still fails" : undefined;
}

/** Adds `searches`. A rebuilt executable gives every seed another run, so a known bug may be missing from a campaign by chance. */
export async function withSearches(
  executor: Executor,
  catalogue: Catalogue,
  campaign: Campaign,
  known: readonly KnownBug[],
): Promise<Campaign> {
  const { scenario, failures, evidence, runs } = campaign;
  if (scenario.live === true || runs === 0) return campaign;
  const searches = new Map<Example, NearbySearch | Unusable>();
  for (const { check, example } of known) {
    if (example?.run["inputs"] === undefined) continue;
    const showsIt = (failure: Failure): boolean => {
      const replay = evidence?.get(idOf(failure))?.replays.get(example);
      return qualifiedCheck(failure.violation) === check && (replay === undefined || conclusionOf(replay) !== "gone");
    };
    if (failures.some(showsIt)) continue;
    const saved = loadSavedRun(example, scenario, catalogue);
    const search = "error" in saved ? saved : await unlessHung(executor.submit({ kind: "nearby", scenario: saved, check }));
    searches.set(example, search ?? unfinished);
  }
  return searches.size === 0 ? campaign : { ...campaign, searches };
}
