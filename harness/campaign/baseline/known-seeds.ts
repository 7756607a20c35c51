/** Finds the entries of a baseline for each finding of a sample, and pairs the recorded seeds with the present ones. */

import { coversCause, exitCauseIn } from "../../run/failure/identity.ts";
import type { KnownBug, RecordedSeeds, Sample, SampledFinding, SeedRange } from "./evidence.ts";
import { occurrencesIn, SeedComparison, type Timing, timingOf } from "./recorded-seeds.ts";

/** Whether an entry has the check, service and cause of a finding. */
export function isEntryOf({ check, service, cause }: KnownBug, { kind, id }: SampledFinding): boolean {
  return check === kind && (service ?? id.service) === id.service && coversCause(cause, id.cause === undefined ? [] : [id.cause]);
}

/** The entries for the end of a process that no longer occurs. It has hidden whatever else the recorded runs would have shown. */
export function fixedExits<Entry extends KnownBug>(known: readonly Entry[], findings: readonly SampledFinding[]): Entry[] {
  return known.filter((entry) => entry.service !== undefined && !findings.some((finding) => isEntryOf(entry, finding)));
}

/** Whether the end of a process now ends all the recorded runs of an entry that lie in this range, so that they show no fix. */
export function isHiddenByExits(entry: KnownBug, findings: readonly SampledFinding[], { baseSeed, runs }: SeedRange): boolean {
  const exits = findings.filter((finding) => finding.id.service !== undefined && !isEntryOf(entry, finding));
  const recorded = [...occurrencesIn(entry.seeds === undefined ? [] : [entry.seeds]).keys()];
  const repeated = recorded.filter((seed) => seed >= baseSeed && seed < baseSeed + runs);
  return repeated.length > 0 && repeated.every((seed) => exits.some(({ seeds }) => seeds.has(seed)));
}

export class KnownSeeds {
  readonly sample: Sample;
  private readonly known: readonly KnownBug[];
  private readonly areVariations: boolean;
  private readonly endedUs = new Map<number, number>();
  private readonly timing: Timing = "unknown";

  /** `areVariations`: the seeds vary one saved run. */
  constructor(known: readonly KnownBug[], sample: Sample, areVariations = false) {
    this.areVariations = areVariations;
    this.known = known;
    this.sample = sample;
    const exits = occurrencesIn(fixedExits(known, sample.findings).flatMap(({ seeds }) => seeds ?? []));
    for (const [seed, { atUs = 0 }] of exits) this.endedUs.set(seed, atUs);
    this.timing = timingOf(sample.findings.flatMap((finding) => this.comparisonOf(finding) ?? []));
  }

  /** The findings that no entry has. */
  get unlisted(): SampledFinding[] {
    return this.sample.findings.filter((finding) => this.entriesOf(finding).length === 0);
  }

  /** The number of seeds from the sample's first to the last recorded one. It is 0 if that first seed was not recorded. */
  get recordedRuns(): number {
    const { baseSeed } = this.sample;
    return Math.max(0, ...this.records.map(({ first, last }) => (first <= baseSeed ? last - baseSeed + 1 : 0)));
  }

  entriesOf(finding: SampledFinding): KnownBug[] {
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
    return records.length === 0
      ? undefined
      : new SeedComparison(finding, records, this.sample, {
          timing: this.timing,
          endedUs: this.endedUs,
          areVariations: this.areVariations,
        });
  }

  private get records(): RecordedSeeds[] {
    return this.known.flatMap(({ seeds }) => seeds ?? []);
  }

  private get passingRecords(): RecordedSeeds[] {
    const [longest] = this.records.toSorted((a, b) => b.last - a.last);
    return longest === undefined ? [] : [{ ...longest, symptoms: {} }];
  }
}
