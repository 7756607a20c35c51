/** Looks for the known bugs that no failure of a campaign has shown. The seeds may have missed them by chance. */

import { bareCheck, qualifiedCheck } from "../../../run/failure/identity.ts";
import type { Reproduction } from "../../../run/failure/reproduce.ts";
import { shapeIn } from "../../../run/failure/signature.ts";
import { isAfterLoss, plainSymptom, shapeOfSymptom } from "../../../run/failure/symptom.ts";
import { loadSavedRun, type Unusable } from "../../../scenario/saved-runs.ts";
import { edition } from "../../../scenario/stored/edition.ts";
import { countOf } from "../../../text/count.ts";
import type { Campaign, Failure } from "../../campaign.ts";
import { idOf } from "../../failure-groups.ts";
import {
  type CurrentEntry,
  conclusionOf,
  coversOrigin,
  currentEntries,
  hasSameCheck,
  isComplete,
  replayFor,
} from "../entries.ts";
import type { Example, Occurrence, RecordedSeeds, RemainingBug, Sample, SeedRange } from "../evidence.ts";
import { isUnjudged, seedsOf } from "../figures.ts";
import type { BaselineEntry } from "../file.ts";
import { isEntryOf, isHidden } from "../known-seeds.ts";
import { isInRange, listsOf, occurrencesIn, rangeOf } from "../recorded-seeds.ts";
import { extendSample } from "./all-findings.ts";
import { Comparer, unfinished } from "./counterexamples.ts";
import type { Runner } from "./runner.ts";

/** A known bug, and the other old entries and the new ones that have its finding. */
interface MissingBug {
  readonly entry: BaselineEntry;
  readonly siblings: readonly BaselineEntry[];
  readonly found: readonly CurrentEntry[];
}

/** Adds `stillFailing`, for an update. A bug that is not recorded again stays, unless its counterexample and its recorded seeds pass. */
export async function withRemainingBugs(runner: Runner, campaign: Campaign, known: readonly BaselineEntry[]): Promise<Campaign> {
  if (!isComplete(campaign) || isUnjudged(campaign)) return campaign;
  const comparer = new Comparer(runner, campaign, known);
  const current = currentEntries(campaign);
  const samples = new Map<string, Sample | undefined>();
  const sampleOf = async (seeds: RecordedSeeds): Promise<Sample | undefined> => {
    const range = rangeOf(seeds);
    const earlier = [...occurrencesIn([seeds]).keys()].filter((seed) => !isInRange(seed, range));
    const key = JSON.stringify([range, earlier]);
    if (!samples.has(key))
      samples.set(key, await extendSample(runner, campaign.scenario, ranOf(campaign, range), range.runs, earlier));
    return samples.get(key);
  };
  const stillFailing = new Map<Example | RecordedSeeds, RemainingBug>();
  for (const entry of known) {
    const isOfFinding = (other: BaselineEntry): boolean =>
      other !== entry && hasSameCheck(entry, other) && coversOrigin(entry, other);
    const bug = { entry, siblings: known.filter(isOfFinding), found: current.filter(isOfFinding) };
    const key = entry.example ?? entry.seeds;
    if (key === undefined || isRecordedAgain(bug, current)) continue;
    const sample = entry.seeds && (await sampleOf(entry.seeds));
    if (entry.seeds !== undefined && sample === undefined) return { ...campaign, verdict: "interrupted" };
    const { why = await whyNotFixed(entry, campaign, comparer), seeds } = sample === undefined ? {} : compareSeeds(bug, sample);
    if (why !== undefined) stillFailing.set(key, { why, seeds });
  }
  return stillFailing.size === 0 ? campaign : { ...campaign, stillFailing };
}

/** The beginning of this range of seeds, as far as the campaign has run it and its findings are known. */
function ranOf(campaign: Campaign, range: SeedRange): Sample {
  const { baseSeed, runs } = seedsOf(campaign);
  const isUsable =
    baseSeed === range.baseSeed && runs <= range.runs && (campaign.findings !== undefined || campaign.invalid === 0);
  return isUsable ? { baseSeed, runs, findings: campaign.findings ?? [] } : { ...range, runs: 0, findings: [] };
}

/** Whether a new entry takes the place of this one: it has the same error, and the same story or a symptom, or that is all one can compare. */
function isRecordedAgain(bug: MissingBug, current: readonly CurrentEntry[]): boolean {
  const { entry, found } = bug;
  if (current.some((one) => replayFor(entry, one)?.error === "renamed")) return true;
  const symptoms = ownSymptoms(entry, bug.siblings).map(plainSymptom);
  return found.some(({ signature, evidence }) => {
    if (signature !== undefined && entry.signature !== undefined && shapeIn(signature) !== shapeIn(entry.signature)) return false;
    const hasSymptom = plainSymptomsIn([evidence]).some((symptom) => symptoms.includes(symptom));
    return hasSymptom || symptoms.length === 0 || entry.signature === signature;
  });
}

function plainSymptomsIn(owners: readonly ({ readonly seeds?: RecordedSeeds | undefined } | undefined)[]): string[] {
  return owners.flatMap((owner) => Object.keys(owner?.seeds?.symptoms ?? {})).map(plainSymptom);
}

/** Whether the counterexample of an entry has the error of this symptom. */
function reports({ check, signature }: BaselineEntry, symptom: string): boolean {
  return signature !== undefined && shapeIn(signature) === shapeOfSymptom(check, symptom);
}

/** An entry may list the symptom of another error: shrinking can change the error, and releases up to 0.12.0 did not compare them. */
function ownSymptoms(entry: BaselineEntry, others: readonly BaselineEntry[]): string[] {
  const listed = Object.keys(entry.seeds?.symptoms ?? {});
  return listed.filter((symptom) => reports(entry, symptom) || !others.some((other) => reports(other, symptom)));
}

/** Why the recorded seeds show no fix, unless they do, and the seeds that the entry has if it stays. */
function compareSeeds(bug: MissingBug, sample: Sample): Partial<RemainingBug> {
  const { entry, siblings, found } = bug;
  const newSymptoms = plainSymptomsIn(found.map(({ evidence }) => evidence));
  const own = ownSymptoms(entry, siblings).filter((one) => reports(entry, one) || !newSymptoms.includes(plainSymptom(one)));
  const taken = siblings.flatMap((other) => ownSymptoms(other, [entry, ...siblings]));
  // Other errors and lost writes are not accepted without a report.
  const isOwn = (symptom: string): boolean =>
    own.includes(symptom) ||
    (!taken.includes(symptom) && !isAfterLoss(symptom) && own.map(plainSymptom).includes(plainSymptom(symptom)));
  const now = sample.findings.filter((finding) => isEntryOf(entry, finding)).flatMap(({ seeds }) => [...seeds]);
  const failing = now.filter(([, { symptom }]) => isOwn(symptom)).sort(([a], [b]) => a - b);
  const keep = (seeds: readonly [number, Occurrence][]): RecordedSeeds => seedsToKeep(bug, seeds, own, sample);
  if (failing.length > 0) return { why: `it still fails in ${countOf(failing.length, "recorded seed")}`, seeds: keep(failing) };

  const recorded = occurrencesIn([entry.seeds]);
  const listed = [...newSymptoms, ...plainSymptomsIn(siblings)];
  const [seed] = now.find(([one, { symptom }]) => recorded.has(one) && !listed.includes(plainSymptom(symptom))) ?? [];
  const why = isHidden(entry, sample.findings, () => true)
    ? "another error now comes first in all its recorded runs. If it is fixed, delete its line"
    : seed !== undefined
      ? `its recorded seed ${seed} still violates the check, with another symptom. To record that, update with --seed ${seed}`
      : undefined;
  return why === undefined ? { seeds: keep([]) } : { why, seeds: { ...keep([...recorded]), edition: entry.seeds!.edition } };
}

/**
 * Only the seeds that all entries of a finding share are compared, so beside a new entry it takes that one's range. Its failing seeds
 * outside that range stay listed, for the next update. A violation that a new entry lists is not listed twice.
 */
function seedsToKeep(
  { found }: MissingBug,
  seeds: readonly [number, Occurrence][],
  own: string[],
  { baseSeed, runs }: SeedRange,
): RecordedSeeds {
  const records = found.flatMap(({ evidence }) => evidence?.seeds ?? []);
  const listed = occurrencesIn(records);
  const kept = seeds.filter(([seed, { symptom }]) => listed.get(seed)?.symptom !== symptom);
  const symptoms = listsOf(kept, [...new Set([...own, ...kept.map(([, { symptom }]) => symptom)])]);
  return { ...(records[0] ?? { edition, first: baseSeed, last: baseSeed + runs - 1, runs }), symptoms };
}

/** Undefined if the counterexample passes, or if there is none. */
async function whyNotFixed(entry: BaselineEntry, { searches }: Campaign, comparer: Comparer): Promise<string | undefined> {
  const search = entry.example && searches?.get(entry.example);
  const result = search === undefined ? await comparer.resultOf(entry) : "error" in search ? search : search.found && "recurs";
  if (typeof result === "object") return `its counterexample could not be run: ${result.error}. If it is fixed, delete its line`;
  if (result === "recurs") return "its counterexample still fails";
  // Recorded seeds that pass take the place of a stale counterexample.
  const why = result === "stale" && entry.seeds === undefined ? "is stale" : await comparer.whyNoPass(entry);
  return why && `its counterexample ${why}. If it is fixed, delete its line`;
}

/** Adds `searches`. A rebuilt executable gives every seed another run, so a known bug may be missing from a campaign by chance. */
export async function withSearches(runner: Runner, campaign: Campaign, known: readonly BaselineEntry[]): Promise<Campaign> {
  const { scenario, failures, evidence, runs } = campaign;
  if (scenario.live === true || runs === 0) return campaign;
  const searches = new Map<Example, Reproduction | Unusable>();
  for (const { check, example } of known) {
    if (example?.run["inputs"] === undefined) continue;
    const showsIt = (failure: Failure): boolean => {
      const replay = evidence?.get(idOf(failure))?.replays.get(example);
      return qualifiedCheck(failure.violation) === check && (replay === undefined || conclusionOf(replay) !== "gone");
    };
    if (failures.some(showsIt)) continue;
    const saved = loadSavedRun(example, scenario, runner.catalogue);
    const search =
      "error" in saved ? saved : await runner.task({ kind: "reproduce", scenario: { ...saved, violated: bareCheck(check!) } });
    searches.set(example, search ?? unfinished);
  }
  return searches.size === 0 ? campaign : { ...campaign, searches };
}
