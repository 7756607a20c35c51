/** Decides for each finding of a campaign whether a baseline accounts for all its seeds. */

import { couldSee, seedsAddedSince } from "../../compat/earlier-baselines.ts";
import { circumstanceOf, isAfterLoss, isBeforeFaults } from "../../run/failure/symptom.ts";
import { countOf } from "../../text/count.ts";
import type { Campaign, ExaminedCampaign, Failure } from "../campaign.ts";
import { idOf } from "../failure-groups.ts";
import { hasFailureRates } from "../failure-rates.ts";
import { unexpectedFailures } from "./all-findings.ts";
import type { Comparer } from "./comparer.ts";
import {
  type BaselineStatus,
  type FailureEvidence,
  type FindingNote,
  type KnownBug,
  matches,
  type Ruling,
  type Sample,
  type SampledFinding,
} from "./evidence.ts";
import { type FurtherFailures, followsKnown, isFailureOf, isSameFinding } from "./further-failures.ts";
import { ownSample } from "./further-seeds.ts";
import { seedsOf } from "./known-figures.ts";
import { KnownSeeds } from "./known-seeds.ts";
import { type Doubt, occurrencesIn, type SeedComparison } from "./recorded-seeds.ts";

/** So many seeds of a scenario are shrunk to settle a doubt. A further one is inconclusive. */
const maxShrunk = 6;
/** So many of them are shrunk to tell a new bug from an inconclusive result. */
const maxSuspects = 2;
/** An unlisted check may be a rare consequence of a known bug if at most so many seeds violate it, and at most this share of the failing ones. */
const rare = { seeds: 3, share: 0.1 } as const;
/** How many seeds that fail only now are shrunk, for a baseline of an earlier release. */
const maxAddedSeeds = 3;

const advice = "replay it, and review the commit; if no bug was added, run --update-baseline";

export class Attribution {
  private readonly campaign: ExaminedCampaign;
  private readonly known: readonly KnownBug[];
  private readonly further: FurtherFailures;
  private readonly comparer: Comparer;
  private readonly failures: Failure[];
  private readonly evidence = new Map<number | string, FailureEvidence>();
  private readonly notes: FindingNote[] = [];
  /** The unlisted findings that have been reported. */
  private readonly unlisted: SampledFinding[] = [];
  /** The campaign's own seeds, and all that have run. */
  private readonly own: KnownSeeds;
  private readonly all: KnownSeeds;
  private shrunk = 0;

  constructor(
    campaign: ExaminedCampaign,
    sample: Sample,
    known: readonly KnownBug[],
    further: FurtherFailures,
    comparer: Comparer,
  ) {
    this.campaign = campaign;
    this.known = known;
    this.further = further;
    this.comparer = comparer;
    this.failures = [...campaign.failures];
    const areVariations = campaign.scenario.regression === true;
    this.own = new KnownSeeds(known, ownSample(campaign), areVariations);
    this.all = new KnownSeeds(known, sample, areVariations);
  }

  async result(): Promise<Pick<Campaign, "failures" | "evidence" | "findingNotes">> {
    for (const failure of unexpectedFailures(this.campaign)) await this.report(failure);
    const { unlisted, sample } = this.all;
    this.unlisted.push(...unlisted.filter((finding) => this.isReported(finding)));
    for (const finding of unlisted) if (!this.isReported(finding)) await this.attributeUnlisted(finding);
    for (const finding of sample.findings) if (!unlisted.includes(finding)) await this.attributeListed(finding);
    if (!this.listsSeeds) await this.findAdded();
    return { failures: this.failures, evidence: this.evidence, findingNotes: this.notes };
  }

  /** Releases up to 0.11.0 recorded only the first finding of a run, with few exceptions. */
  private get listsSeeds(): boolean {
    return this.known.some(({ seeds }) => seeds !== undefined);
  }

  /** Whether something is not shown to be known, so that further runs could not make the gate green. */
  private get hasObjection(): boolean {
    return this.unlisted.length > 0 || [...this.evidence.values()].some(({ ruling }) => ruling !== undefined);
  }

  private isReported(finding: SampledFinding): boolean {
    return this.campaign.failures.some((failure) => isFailureOf(failure, finding));
  }

  /** The finding with only the campaign's own seeds. Undefined if only further seeds show it. */
  private ownOf(finding: SampledFinding): SampledFinding | undefined {
    return this.campaign.findings.find((one) => isSameFinding(one, finding));
  }

  /** Returns a doubt if all seeds that have run show this finding to be worse. */
  private worseningOf(finding: SampledFinding): Doubt | undefined {
    // The user may have deleted the counts, to accept any rate.
    if (hasFailureRates(this.campaign) && this.all.entriesOf(finding).some(({ runs }) => runs === undefined)) return undefined;
    const comparison = this.all.comparisonOf(finding);
    return comparison?.worseSeeds() ?? comparison?.addedSeeds();
  }

  /** Adds a failure to the result, with what the examples say about it. */
  private async report(failure: Failure, ruling?: Ruling): Promise<void> {
    const found = await this.comparer.compare(failure);
    const finding = this.campaign.findings.find((one) => isFailureOf(failure, one));
    const seeds = finding && this.own.comparisonOf(finding);
    for (const [example, match] of found) if (match === "stale" && seeds?.mostlyRepeats) found.set(example, "same-seeds");
    const isUnexplained = [...found.values()].every((match) => match === "gone" || match === "not-shrunk");
    const [example] = finding === undefined ? [] : this.own.entriesOf(finding).flatMap((entry) => entry.example ?? []);
    if (isUnexplained && seeds?.isRepetition && example !== undefined) found.set(example, "same-runs");
    if (!this.failures.includes(failure)) this.failures.push(failure);
    this.evidence.set(idOf(failure), { matches: found, errors: this.comparer.errors, ...(ruling && { ruling }) });
  }

  private note(
    { kind, seeds }: SampledFinding,
    status: BaselineStatus,
    remark: string,
    seed: number = seeds.keys().next().value!,
  ): void {
    this.notes.push({ kind, seed, status, remark });
  }

  /** No entry has this finding, and it is the first violation of none of the campaign's own runs. */
  private async attributeUnlisted(finding: SampledFinding): Promise<void> {
    const seeds = [...finding.seeds.keys()];
    if (this.hasObjection && this.ownOf(finding) === undefined) return;
    // What always comes with a new finding would only repeat its report.
    if (seeds.every((seed) => this.unlisted.some((other) => other.seeds.has(seed)))) return;
    const beside = this.all.sample.findings.filter((other) => other !== finding && other.seeds.has(seeds[0]!));
    const earlier = beside.filter((other) => this.own.entriesOf(other).length > 0).map(({ violation }) => violation);
    const formats = this.known.flatMap(({ example }) => (example === undefined ? [] : Number(example.run["format"])));
    // A regression that names its scenario is newer than such a baseline, and its own check always counts.
    const { scenario: origin, violated } = this.campaign.scenario.recorded ?? {};
    const mayBeUnseen = !this.listsSeeds && (origin === undefined || violated !== finding.id.check);
    if (mayBeUnseen && !couldSee(finding.violation, earlier, this.campaign.failures[0]!.run.story === "servers", formats)) {
      const remark =
        "it follows a known failure, where the release that wrote the baseline did not look; record it with --update-baseline";
      return this.note(finding, "known", remark);
    }
    const failure = await this.further.of(finding);
    const isRare = this.mayBeConsequence(finding, beside);
    if (failure !== undefined && followsKnown(failure.scenario) && isRare) {
      const remark = `it follows a known failure in ${countOf(seeds.length, "run")}, also when shrunk, and that is known to break other checks`;
      return this.note(finding, "known", remark);
    }
    this.unlisted.push(finding);
    if (failure === undefined) this.note(finding, "new", "it follows another failure, and the baseline does not list it");
    else if (isRare)
      await this.report(failure, {
        status: "inconclusive",
        remark: `a known bug may cause it, but its shrunk run has no known failure; ${advice}`,
      });
    else await this.report(failure);
  }

  /** Other seeds or other timing may show a further consequence of a bug that is recorded with several. */
  private mayBeConsequence(finding: SampledFinding, beside: readonly SampledFinding[]): boolean {
    const failing = new Set(this.all.sample.findings.flatMap(({ seeds }) => [...seeds.keys()]));
    if ((this.ownOf(finding)?.seeds.size ?? 0) > rare.seeds || finding.seeds.size > rare.share * failing.size) return false;
    if (this.worseningOf(finding) !== undefined) return false;
    if (beside.every((other) => this.all.comparisonOf(other)?.isSteady === true)) return false;
    return beside.some((other) => this.breaksOtherChecks(other));
  }

  /** Whether a recorded seed of this finding has violated another check too. */
  private breaksOtherChecks(finding: SampledFinding): boolean {
    const seedsIn = (entries: readonly KnownBug[]) => occurrencesIn(entries.flatMap((entry) => entry.seeds ?? []));
    const ofOtherChecks = seedsIn(this.known.filter(({ check }) => check !== finding.kind));
    return [...seedsIn(this.own.entriesOf(finding)).keys()].some((seed) => ofOtherChecks.has(seed));
  }

  /** All seeds count for whether it has got worse. Only the campaign's own are examined one by one. */
  private async attributeListed(whole: SampledFinding): Promise<void> {
    const finding = this.ownOf(whole) ?? { ...whole, seeds: new Map() };
    if (finding.seeds.size > 0 && !this.isReported(finding)) await this.checkExamples(finding);
    const comparison = this.own.comparisonOf(finding);
    if (comparison === undefined) return;
    const worse = this.worseningOf(whole);
    const doubts = [...comparison.otherSymptoms(), ...(worse === undefined ? [] : [worse])];
    doubts.sort((a, b) => b.novelty - a.novelty);
    const firm = doubts.find(({ mayBeChance }) => !mayBeChance);
    if (firm !== undefined && !this.hasObjection) await this.object(firm, doubts, finding, comparison.symptoms);
    for (const doubt of doubts) if (!this.hasObjection) await this.settle(doubt, finding, comparison.symptoms);
    if (!this.hasObjection) await this.checkReplaced(finding, comparison);
    const { before, now } = this.all.comparisonOf(whole)!.counts;
    if (now > before && !this.hasObjection)
      this.note(whole, "known", `${now} of the recorded seeds violate it, and ${before} did; a shift of timing can explain that`);
  }

  /** A commit may fix the known bug, and add one with the same story. Other seeds then fail, although the timing is the same. */
  private async checkReplaced(finding: SampledFinding, comparison: SeedComparison): Promise<void> {
    const doubt = comparison.replacedSeeds();
    if (doubt === undefined || !(await this.comparer.passUnchanged(this.own.entriesOf(finding)))) return;
    const why = `${doubt.why}, and the known counterexample passes with no sign of other timing`;
    await this.reportInconclusive({ ...doubt, why }, finding, await this.shrink(doubt.seed, finding, comparison.symptoms));
  }

  /** Another bug may have taken the place of a known one that only ever follows another finding. */
  private async checkExamples(finding: SampledFinding): Promise<void> {
    // The counterexample of a consequence adds nothing to that of its cause.
    const standsAlone = ({ example }: KnownBug): boolean =>
      example !== undefined && (example.run["known-findings"] ?? example.run["known-assertions"]) === undefined;
    const entries = this.own.entriesOf(finding);
    if (this.hasObjection || !entries.every(standsAlone) || (await this.comparer.recurs(entries))) return;
    const failure = await this.further.of(finding);
    if (failure !== undefined) await this.report(failure);
  }

  /** Returns undefined once the effort for this scenario is used up. */
  private async shrink(seed: number, finding: SampledFinding, recorded: readonly string[]): Promise<Failure | undefined> {
    return this.shrunk++ < maxShrunk ? this.further.at(seed, finding, recorded) : undefined;
  }

  /** Chance does not explain `firm`, so no story can clear it. The most novel of all `doubts` may show the second bug. */
  private async object(
    firm: Doubt,
    doubts: readonly Doubt[],
    finding: SampledFinding,
    recorded: readonly string[],
  ): Promise<void> {
    let first: Failure | undefined;
    for (const seed of [...new Set(doubts.map((doubt) => doubt.seed))].slice(0, maxSuspects)) {
      const failure = await this.shrink(seed, finding, recorded);
      if (failure !== undefined && (await this.comparer.needsOtherFaults(failure)))
        return this.report(failure, { status: "new", remark: `${firm.why}; this story needs other faults than the known ones` });
      first ??= failure;
    }
    return this.reportInconclusive(firm, finding, first);
  }

  /** Chance explains the doubt, so a story like the known one clears it. */
  private async settle(doubt: Doubt, finding: SampledFinding, recorded: readonly string[]): Promise<void> {
    const { symptom, atUs = 0 } = finding.seeds.get(doubt.seed)!;
    const earlier = this.campaign.findings.filter(({ seeds }) => (seeds.get(doubt.seed)?.atUs ?? atUs) < atUs);
    // What follows a harmful bug takes many forms. Only the loss of a write then points to another.
    if (!isAfterLoss(symptom) && earlier.some((other) => this.breaksOtherChecks(other))) return;
    const failure = await this.shrink(doubt.seed, finding, recorded);
    if (failure === undefined || !(await this.isKnownStory(failure, finding, recorded)))
      await this.reportInconclusive(doubt, finding, failure);
  }

  private async reportInconclusive({ seed, why }: Doubt, finding: SampledFinding, failure: Failure | undefined): Promise<void> {
    if (failure === undefined) return this.note(finding, "inconclusive", `${why}; ${advice}`, seed);
    const next = failure.shrinkRuns > 0 ? advice : matches["not-shrunk"].remark;
    return this.report(failure, { status: "inconclusive", remark: `${why}; ${next}` });
  }

  private async isKnownStory(failure: Failure, finding: SampledFinding, recorded: readonly string[]): Promise<boolean> {
    // A bug that usually needs a fault may now and then do without.
    const calm = [...finding.seeds.values()].filter(({ symptom }) => isBeforeFaults(symptom));
    const isCalmer = 2 * calm.length > finding.seeds.size && !recorded.some(isBeforeFaults);
    if (this.own.entriesOf(finding).some(({ example }) => example !== undefined))
      return this.comparer.mayBeKnown(failure, isCalmer);
    // Without a counterexample there is no story to compare. Some seed must still fail in a recorded circumstance.
    const circumstances = recorded.map(circumstanceOf);
    return [...finding.seeds.values()].some((one) => circumstances.includes(circumstanceOf(one.symptom)));
  }

  /** Such a baseline has no symptoms. A seed that fails only now counts if the known failures are unchanged, and its story differs. */
  private async findAdded(): Promise<void> {
    const { campaign, further } = this;
    const recorded = this.known.find(({ example }) => example?.seeds !== undefined)?.example?.seeds;
    if (recorded === undefined || !hasFailureRates(campaign) || this.hasObjection) return;
    const failing = campaign.findings.flatMap(({ seeds }) => [...seeds.keys()]);
    const added = seedsAddedSince(recorded, failing, seedsOf(campaign));
    if (added.length === 0 || (await further.digestOf(recorded.failing[0]!)) !== recorded.digest) return;
    // Shrinking may end at the known bug, so several seeds are tried.
    for (const seed of added.slice(0, maxAddedSeeds)) {
      const failure = await further.at(seed, campaign.findings.find(({ seeds }) => seeds.has(seed))!);
      if (failure === undefined || !(await this.comparer.differsFromKnown(failure))) continue;
      const remark =
        "this seed passed when the baseline was recorded, the known failures are unchanged, and its story differs from theirs";
      return this.report(failure, { status: "new", remark });
    }
  }
}
