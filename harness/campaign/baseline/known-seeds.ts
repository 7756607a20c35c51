/** Finds the entries of a baseline for each finding of a sample, and pairs the recorded seeds with the present ones. */

import { exitCauseIn, findingIdOf } from "../../run/failure/identity.ts";
import type { Violation } from "../../run/run.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { coversOrigin } from "./entries.ts";
import type { RecordedSeeds, Sample, SampledFinding } from "./evidence.ts";
import type { BaselineEntry } from "./file.ts";
import {
  type Context,
  isImbalanced,
  isInRange,
  occurrencesIn,
  rangeOf,
  SeedComparison,
  supportsDoubt,
  timingOf,
} from "./recorded-seeds.ts";

/** Whether an entry has the check, service and cause of a finding. */
export function isEntryOf(entry: BaselineEntry, { kind, id: { service, cause } }: SampledFinding): boolean {
  return entry.check === kind && coversOrigin(entry, { service, cause: cause === undefined ? [] : [cause] });
}

/** Whether a run cannot go on after this violation, which is an error in a handler or the end of a process. */
export function endsRun(violation: Violation, { servers }: Scenario): boolean {
  return violation.family === "contract" || findingIdOf(violation, servers).service !== undefined;
}

/** The entries for the end of a process that no longer occurs. It has hidden whatever else the recorded runs would have shown. */
export function fixedExits(known: readonly BaselineEntry[], findings: readonly SampledFinding[]): BaselineEntry[] {
  return known.filter((entry) => entry.service !== undefined && !findings.some((finding) => isEntryOf(entry, finding)));
}

/**
 * Whether these seeds show no fix, because another error now comes first in all of them that were recorded as failing. An error hides what
 * follows if it ends the run, or if it violates the same check, which reports only its first violation. A violation of the same check at
 * the recorded time in every seed hides nothing: it is the known one in other words.
 */
export function isHidden(entry: BaselineEntry, findings: readonly SampledFinding[], hasRun: (seed: number) => boolean): boolean {
  const own = findings.filter((finding) => isEntryOf(entry, finding));
  const ending = findings.filter(({ id, violation }) => id.service !== undefined || violation.family === "contract");
  const isReworded = (seed: number, recordedUs?: number): boolean =>
    own.some(({ seeds }) => seeds.has(seed) && seeds.get(seed)!.atUs === recordedUs);
  const isPreceded = (seed: number, recordedUs = Number.POSITIVE_INFINITY): boolean =>
    [...own, ...ending].some(({ seeds }) => seeds.has(seed) && (seeds.get(seed)!.atUs ?? 0) <= recordedUs);
  const recorded = [...occurrencesIn([entry.seeds])].filter(([seed]) => hasRun(seed));
  return (
    recorded.every(([seed, { atUs }]) => isPreceded(seed, atUs)) && !recorded.every(([seed, { atUs }]) => isReworded(seed, atUs))
  );
}

export class KnownSeeds {
  readonly sample: Sample;
  private readonly known: readonly BaselineEntry[];
  private readonly context: Context;

  /** `areVariations`: the seeds vary one saved run. */
  constructor(known: readonly BaselineEntry[], sample: Sample, areVariations = false) {
    this.known = known;
    this.sample = sample;
    const exits = occurrencesIn(fixedExits(known, sample.findings).map(({ seeds }) => seeds));
    this.context = { areVariations, endedUs: new Map([...exits].map(([seed, { atUs = 0 }]) => [seed, atUs])) };
    this.context = { ...this.context, timing: timingOf(this.comparisons) };
  }

  /** Those of all findings that have one. */
  get comparisons(): SeedComparison[] {
    return this.sample.findings.flatMap((finding) => this.comparisonOf(finding) ?? []);
  }

  /** The findings that no entry has. */
  get unlisted(): SampledFinding[] {
    return this.sample.findings.filter((finding) => this.entriesOf(finding).length === 0);
  }

  /**
   * Whether so many seeds that used to pass every check now fail that chance is an unlikely explanation. If the known failures have kept their
   * exact times, chance explains nothing, and one such seed can be enough.
   */
  get hasMoreFailingSeeds(): boolean {
    const { sample, records } = this;
    const isInBoth = (seed: number): boolean => [sample, ...records.map(rangeOf)].every((range) => isInRange(seed, range));
    const before = new Set([...occurrencesIn(records).keys()].filter(isInBoth));
    const now = new Set(sample.findings.flatMap(({ seeds }) => [...seeds.keys()]).filter(isInBoth));
    const kept = [...now].filter((seed) => before.has(seed)).length;
    const [worse, better] = [now.size - kept, before.size - kept];
    return this.comparisons.some(({ isSteady }) => isSteady) ? isImbalanced(worse, better) : supportsDoubt(worse, better);
  }

  /** The number of seeds from the sample's first to the last recorded one. It is 0 if that first seed was not recorded. */
  get recordedRuns(): number {
    const { baseSeed } = this.sample;
    return Math.max(0, ...this.records.map(({ first, last }) => (first <= baseSeed ? last - baseSeed + 1 : 0)));
  }

  entriesOf(finding: SampledFinding): BaselineEntry[] {
    const all = this.known.filter((entry) => isEntryOf(entry, finding));
    // An entry without a cause accepts any, but has the seeds of another finding.
    const exact = all.filter(({ cause }) => exitCauseIn(cause) === finding.id.cause);
    return exact.length > 0 ? exact : all;
  }

  /**
   * A finding without an entry is compared with recorded seeds that all pass. The result is undefined if its entries have no seeds, or if
   * the user has deleted a signature to accept every failure of the check.
   */
  comparisonOf(finding: SampledFinding): SeedComparison | undefined {
    const entries = this.entriesOf(finding);
    if (entries.some(({ signature, example }) => signature === undefined && example !== undefined)) return undefined;
    const records = entries.length > 0 ? entries.flatMap(({ seeds }) => seeds ?? []) : this.passingRecords;
    return records.length === 0 ? undefined : new SeedComparison(finding, records, this.sample, this.context);
  }

  private get records(): RecordedSeeds[] {
    return this.known.flatMap(({ seeds }) => seeds ?? []);
  }

  private get passingRecords(): RecordedSeeds[] {
    const [longest] = this.records.toSorted((a, b) => b.last - a.last);
    return longest === undefined ? [] : [{ ...longest, symptoms: {} }];
  }
}
