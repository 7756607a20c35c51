/**
 * What a baseline keeps of the seeds of a finding, and how they compare with the present ones. A harmless edit makes about as many seeds
 * pass as it makes fail. A second bug only adds failures, or brings them forward. This module is pure.
 */

import { circumstanceOf, plainSymptom, shapeInSymptom } from "../../run/failure/symptom.ts";
import { edition } from "../../scenario/stored/edition.ts";
import { countOf } from "../../text/count.ts";
import { fisherPValue } from "../failure-rates.ts";
import { isOfOtherEdition } from "./editions.ts";
import type { Occurrence, RecordedSeeds, SampledFinding, SeedDoubt, SeedRange } from "./evidence.ts";

/** So many failing seeds of a finding are listed, which takes about 70 kB. */
const maxListed = 5_000;
/** Chance explains a difference unless its probability is below this. It is low because a scenario has many comparisons. */
const significance = 0.002;
/** A difference whose probability is below this is enough to keep a doubt from being cleared. */
const support = 0.05;
/** Further seeds may confirm a difference whose probability is below this. */
const suspicion = 0.3;
/** The seeds that have got worse must be more than this many times those that have got better. */
const imbalance = 2;
/** A violation has come forward if it takes less than this share of its former time, and the reverse. */
const earlierShare = 0.75;
/** So many seeds must have come forward if no further one fails. */
const minEarlier = 3;
/** An edit has left the timing of a finding alone if this share of its seeds violate it at the same microsecond. */
const steadyShare = 0.75;

/** Records those seeds of a finding that have one of these symptoms. */
export function recordSeeds(
  { seeds }: SampledFinding,
  symptoms: readonly string[],
  { baseSeed, runs }: SeedRange,
): RecordedSeeds {
  const last = Math.min([...seeds.keys()][maxListed - 1] ?? Number.POSITIVE_INFINITY, baseSeed + runs - 1);
  const listed = [...seeds].filter(([seed]) => seed <= last);
  return { edition, first: baseSeed, last, runs, symptoms: listsOf(listed, symptoms) };
}

/** The seeds of each of these symptoms, as the file has them. */
export function listsOf(seeds: readonly [number, Occurrence][], symptoms: readonly string[]): RecordedSeeds["symptoms"] {
  const listOf = (wanted: string): string =>
    seeds
      .filter(([, { symptom }]) => symptom === wanted)
      .map(([seed, { atUs }]) => (atUs === undefined ? `${seed}` : `${seed}@${atUs}`))
      .join(" ");
  return Object.fromEntries(symptoms.map((symptom) => [symptom, listOf(symptom)]));
}

/** The occurrences that these records list, by seed. A seed has two if one error has hidden another, and that which it shows `now` counts. */
export function occurrencesIn(records: readonly (RecordedSeeds | undefined)[], now?: Occurrences): Map<number, Occurrence> {
  const all = new Map<number, Occurrence>();
  for (const [symptom, list] of records.flatMap((record) => Object.entries(record?.symptoms ?? {})))
    for (const item of list.match(/\S+/g) ?? []) {
      const [seed, atUs] = item.split("@").map(Number);
      if (!all.has(seed!) || now?.get(seed!)?.symptom === symptom) all.set(seed!, { symptom, atUs });
    }
  return all;
}

export const isInRange = (seed: number, { baseSeed, runs }: SeedRange): boolean => seed >= baseSeed && seed < baseSeed + runs;

/** The range in which a record lists every failing seed. */
export const rangeOf = ({ first, last }: RecordedSeeds): SeedRange => ({ baseSeed: first, runs: last - first + 1 });

/** Whether all seeds of this range were recorded, and none of them had one of the record's symptoms. They then cannot show a fix. */
export function passedAt(record: RecordedSeeds, { baseSeed, runs }: SeedRange): boolean {
  const isRecorded = baseSeed >= record.first && baseSeed + runs - 1 <= record.last && Object.keys(record.symptoms).length > 0;
  return isRecorded && [...occurrencesIn([record]).keys()].every((seed) => !isInRange(seed, { baseSeed, runs }));
}

/** The error that the check has reported. It is empty for checks whose symptoms only name operations, which vary from run to run. */
export function errorIn({ violation }: SampledFinding, symptom: string): string {
  return ["linearizable", "liveness"].includes(violation.family) ? "" : shapeInSymptom(symptom);
}

type Occurrences = ReadonlyMap<number, Occurrence>;

/** A symptom that no recorded seed had. */
export interface SymptomDoubt extends SeedDoubt {
  /** Whether chance explains it, so that a shrunk story like the known one settles it. */
  readonly mayBeChance: boolean;
}

/** Seeds that have got worse, and the probability that a harmless edit does as much. */
interface Worsening {
  readonly pValue: number;
  readonly doubt: SeedDoubt;
}

/** What all findings of the campaign say together. */
export interface Context {
  /** See `timingOf`. */
  readonly timing?: Timing;
  /** For the seeds whose recorded runs ended early: the time of that in µs. From then on, a violation has no recorded run to be paired with. */
  readonly endedUs?: ReadonlyMap<number, number>;
  /** Whether the seeds vary one saved run. A shift of timing changes them all together, so no test of significance applies. */
  readonly areVariations?: boolean;
}

/** "shifted": recorded seeds have lost findings, and not far more have gained one. "steady": otherwise, if most have their exact times. */
type Timing = "steady" | "shifted" | "unknown";

export function timingOf(comparisons: readonly SeedComparison[]): Timing {
  const sum = (key: keyof SeedComparison["counts"]): number => comparisons.reduce((all, { counts }) => all + counts[key], 0);
  const gained = sum("now") - sum("before") + sum("lost");
  if (sum("lost") > 0 && gained <= imbalance * sum("lost")) return "shifted";
  return sum("exact") > 0 && sum("exact") >= steadyShare * sum("before") ? "steady" : "unknown";
}

/** The seeds of one finding, then and now. */
export class SeedComparison {
  private readonly finding: SampledFinding;
  private readonly records: readonly RecordedSeeds[];
  private readonly range: SeedRange;
  private readonly context: Context;
  /** These have only the seeds that both campaigns have run. */
  private readonly before: Occurrences;
  private readonly now: Occurrences;

  /** There is at least one record. */
  constructor(finding: SampledFinding, records: readonly RecordedSeeds[], range: SeedRange, context: Context = {}) {
    this.context = context;
    this.finding = finding;
    this.records = records;
    this.range = range;
    this.before = new Map([...occurrencesIn(records, finding.seeds)].filter(([seed]) => this.isInBoth(seed)));
    const wasReached = (seed: number, atUs = Number.POSITIVE_INFINITY): boolean =>
      context.endedUs?.has(seed) !== true || atUs < context.endedUs.get(seed)!;
    const now = [...finding.seeds].filter(
      ([seed, { atUs }]) => this.before.has(seed) || (this.isInBoth(seed) && wasReached(seed, atUs)),
    );
    // A doubt names the first seed that has got worse. One with an unrecorded symptom is the likeliest to show another bug.
    const recorded = new Set(this.symptoms);
    this.now = new Map(now.sort(([, a], [, b]) => Number(recorded.has(a.symptom)) - Number(recorded.has(b.symptom))));
  }

  /** Among the seeds that both campaigns have run: how many failed then, fail now, fail no longer, and fail at the same microsecond. */
  get counts(): Readonly<Record<"before" | "now" | "lost" | "exact", number>> {
    const lost = [...this.before.keys()].filter((seed) => !this.now.has(seed)).length;
    const exact = this.countRepeated((then, now) => then.atUs !== undefined && then.atUs === now.atUs);
    return { before: this.before.size, now: this.now.size, lost, exact };
  }

  /** Whether a recorded seed may give another run now, although the code is unchanged. */
  get isOfOtherEdition(): boolean {
    return this.records.some(isOfOtherEdition);
  }

  /** Whether the known failures are unchanged, so that a shift of timing explains no difference. */
  get isSteady(): boolean {
    return this.context.timing === "steady" || (this.context.timing !== "shifted" && timingOf([this]) === "steady");
  }

  /** Whether at least half of the recorded seeds still fail with their symptom. */
  get mostlyRepeats(): boolean {
    const same = this.countRepeated((then, now) => then.symptom === now.symptom);
    return same > 0 && 2 * same >= this.before.size;
  }

  get symptoms(): string[] {
    return this.records.flatMap(({ symptoms }) => Object.keys(symptoms));
  }

  /** Returns one doubt for each symptom that was not recorded. Its seed is one that used to pass, if there is any. */
  otherSymptoms(): SymptomDoubt[] {
    const { symptoms } = this;
    const [plain, circumstances] = [new Set(symptoms.map(plainSymptom)), new Set(symptoms.map(circumstanceOf))];
    const bySymptom = new Map<string, number[]>();
    for (const [seed, { symptom }] of this.finding.seeds) {
      if (plain.has(plainSymptom(symptom)) && circumstances.has(circumstanceOf(symptom))) continue;
      if (!bySymptom.has(symptom)) bySymptom.set(symptom, []);
      bySymptom.get(symptom)!.push(seed);
    }
    return [...bySymptom].map(([symptom, seeds]) => {
      const recorded = { failed: 0, runs: Math.min(...this.records.map(({ runs }) => runs)) };
      const now = { failed: Math.min(seeds.length, this.range.runs), runs: this.range.runs };
      // Another error of a check is rarely a matter of timing.
      const isOtherError = !symptoms.some((known) => errorIn(this.finding, known) === errorIn(this.finding, symptom));
      const seed = seeds.find((one) => !this.before.has(one)) ?? seeds[0]!;
      const isRepeated = !this.isOfOtherEdition && seeds.some((one) => this.isInBoth(one));
      const isCaused = (this.isSteady || isOtherError) && seeds.length > 1 && isRepeated;
      const why = `${countOf(seeds.length, "run")} had the symptom "${symptom}", and no recorded run had it`;
      return {
        seed,
        why,
        sign: "symptom",
        mayBeChance: !isCaused && (this.context.areVariations || fisherPValue(recorded, now) >= significance),
      };
    });
  }

  /** Returns a doubt if the seeds have got worse, and chance does not explain that. */
  worseSeeds(): SeedDoubt | undefined {
    return this.worsenings().find(({ pValue }) => pValue < significance)?.doubt;
  }

  /** Returns a doubt if the seeds have got worse although the known failures are unchanged, so that no shift of timing explains it. */
  addedSeeds(): SeedDoubt | undefined {
    const [better, worse] = [changesFrom(this.before, this.now), changesFrom(this.now, this.before)];
    // A second bug may also delay the known one in a seed, which excuses no seed that used to pass.
    const isWorse =
      worse.only.length > imbalance * better.only.length || (better.earlier.length === 0 && worse.earlier.length >= minEarlier);
    return this.isSteady && isWorse ? doubtAbout("it", worse, better) : undefined;
  }

  /** Whether the seeds have got worse by enough that further ones may rule out chance. */
  get isSuspect(): boolean {
    const { before, now } = this.counts;
    if (now > before && this.context.timing !== "shifted") return true;
    return this.addedSeeds() !== undefined || this.worsenings().some(({ pValue }) => pValue < suspicion);
  }

  /** Returns a doubt if most recorded seeds now pass, and others fail. Only a shift of timing can explain that. */
  replacedSeeds(): SeedDoubt | undefined {
    const [passing, added] = [changesFrom(this.before, this.now).only, changesFrom(this.now, this.before).only];
    if (this.isOfOtherEdition || added.length === 0 || 2 * passing.length <= this.before.size) return undefined;
    const why = `${passing.length} of the ${countOf(this.before.size, "recorded seed")} no longer violate it, but this one now does`;
    return { sign: "replaced", seed: added[0]!, why };
  }

  /** A second bug may hide among the failures of the whole check, so each symptom and each circumstance is also compared by itself. */
  private worsenings(): Worsening[] {
    if (this.context.areVariations) return [];
    const symptoms = [...this.now.values()].map(({ symptom }) => symptom);
    const parts = [plainSymptom, circumstanceOf].flatMap((partOf) =>
      [...new Set(symptoms.map(partOf))].flatMap((part) => {
        const withPart = (all: Occurrences) => new Map([...all].filter(([, { symptom }]) => partOf(symptom) === part));
        const subject = `its symptom "${part.replace(/^ \| /, "")}"`;
        return part === "" ? [] : worseningOf(subject, withPart(this.before), withPart(this.now));
      }),
    );
    return [...worseningOf("it", this.before, this.now), ...parts];
  }

  private isInBoth(seed: number): boolean {
    return [this.range, ...this.records.map(rangeOf)].every((range) => isInRange(seed, range));
  }

  private countRepeated(isSame: (then: Occurrence, now: Occurrence) => boolean): number {
    return [...this.before].filter(([seed, then]) => this.now.has(seed) && isSame(then, this.now.get(seed)!)).length;
  }
}

/** The seeds that fail only in one of two campaigns, and those that fail much earlier there. */
interface Changes {
  readonly only: readonly number[];
  readonly earlier: readonly number[];
}

const sizeOf = ({ only, earlier }: Changes): number => only.length + earlier.length;

/** Whether far more seeds have got worse than better. */
export const isImbalanced = (worse: number, better: number): boolean => worse > imbalance * better;

const pValueOf = (worse: number, better: number): number => (isImbalanced(worse, better) ? signPValue(worse, better) : 1);

/** Whether the sign test supports a doubt that other evidence has already raised. */
export const supportsDoubt = (worse: number, better: number): boolean => pValueOf(worse, better) < support;

/** Applies the sign test to the failing seeds, with and without their times. The result is empty unless far more have got worse. */
function worseningOf(subject: string, before: Occurrences, now: Occurrences): Worsening[] {
  const [better, worse] = [changesFrom(before, now), changesFrom(now, before)];
  const pValue = Math.min(pValueOf(worse.only.length, better.only.length), pValueOf(sizeOf(worse), sizeOf(better)));
  return pValue < 1 ? [{ pValue, doubt: doubtAbout(subject, worse, better) }] : [];
}

function doubtAbout(subject: string, { only, earlier }: Changes, better: Changes): SeedDoubt {
  const changes = [
    ...(only.length > 0 ? [`${countOf(only.length, "seed")} that did not show it`] : []),
    ...(earlier.length > 0 ? [`${countOf(earlier.length, "seed")} that showed it much later`] : []),
  ];
  const why = `${subject} has got worse in ${changes.join(" and ")} when the baseline was recorded, and better in ${sizeOf(better)}`;
  const seeds = [...only, ...earlier];
  return { sign: "worse", seed: seeds[0]!, seeds, why };
}

function changesFrom(one: Occurrences, other: Occurrences): Changes {
  const seeds = [...one.keys()];
  const isEarlier = (seed: number): boolean =>
    (one.get(seed)!.atUs ?? Number.POSITIVE_INFINITY) < earlierShare * (other.get(seed)?.atUs ?? 0);
  return { only: seeds.filter((seed) => !other.has(seed)), earlier: seeds.filter(isEarlier) };
}

/** The one-sided sign test: the probability of `heads` or more in `heads + tails` tosses of a fair coin. */
export function signPValue(heads: number, tails: number): number {
  const tosses = heads + tails;
  // The weight of k tails is relative to the most likely k, so that nothing overflows. So many heads are just as likely.
  let [tail, total] = [0, 0];
  for (let k = Math.floor(tosses / 2), weight = 1; k >= 0; weight *= k / (tosses - k + 1), k--) {
    for (const count of new Set([k, tosses - k])) {
      total += weight;
      if (count <= tails) tail += weight;
    }
  }
  return tail / total;
}
