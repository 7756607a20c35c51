/**
 * Collects the evidence on each finding of a campaign. A seed that the known bugs may not account for is shrunk, and is added as a failure
 * of its own, so that the reports tell its story. One such seed is enough to fail the gate, so no further one is shrunk after it.
 */

import { circumstanceOf, isAfterLoss, isBeforeFaults, plainSymptom } from "../../../run/failure/symptom.ts";
import type { Campaign, ExaminedCampaign, Failure } from "../../campaign.ts";
import { idOf } from "../../failure-groups.ts";
import { hasFailureRates } from "../../failure-rates.ts";
import type { FailureEvidence, FindingNote, LaterFinding, SampledFinding, SeedDoubt } from "../evidence.ts";
import type { BaselineEntry } from "../file.ts";
import { rulingsOf } from "../index.ts";
import { KnownSeeds } from "../known-seeds.ts";
import { occurrencesIn, type SeedComparison } from "../recorded-seeds.ts";
import { isRareConsequence } from "../rules.ts";
import { unexpectedFailures } from "./all-findings.ts";
import { Comparer } from "./counterexamples.ts";
import { FurtherFailures, followsKnown, isFailureOf, isSameFinding } from "./further-failures.ts";
import { ownSample, sampleToCompare } from "./further-seeds.ts";
import type { Runner } from "./runner.ts";

/** So many seeds of a scenario are shrunk to settle a doubt. A further doubt stands. */
const maxShrunk = 6;
/** So many of the seeds that have got worse are shrunk, if another edition has recorded them. */
const maxWorseSeeds = 3;

export class Suspects {
  private readonly campaign: ExaminedCampaign;
  private readonly known: readonly BaselineEntry[];
  private readonly runner: Runner;
  private readonly comparer: Comparer;
  private readonly failures: Failure[];
  private readonly evidence = new Map<number | string, FailureEvidence>();
  private readonly notes: FindingNote[] = [];
  /** The unlisted findings that have been reported. */
  private readonly unlisted: SampledFinding[] = [];
  /** The campaign's own seeds, and all that have run. */
  private readonly own: KnownSeeds;
  private all: KnownSeeds;
  private shrunk = 0;

  constructor(runner: Runner, campaign: ExaminedCampaign, known: readonly BaselineEntry[]) {
    this.runner = runner;
    this.campaign = campaign;
    this.known = known;
    this.comparer = new Comparer(runner, campaign, known);
    this.failures = [...campaign.failures];
    this.own = new KnownSeeds(known, ownSample(campaign), campaign.scenario.regression === true);
    this.all = this.own;
  }

  /** Returns undefined after an interrupt. */
  async result(): Promise<Pick<Campaign, "failures" | "evidence" | "findingNotes"> | undefined> {
    const { runner, campaign, known, evidence } = this;
    for (const failure of unexpectedFailures(campaign)) await this.report(failure);
    // Further seeds cannot clear a failure that is new. Rates do not count here, because --bail ignores them.
    const isNew = rulingsOf({ ...campaign, evidence }, known, "", true).some(({ status }) => status === "new");
    const sample = isNew ? this.own.sample : await sampleToCompare(runner, campaign, known);
    if (sample === undefined) return undefined;
    if (sample.runs > this.own.sample.runs) this.all = new KnownSeeds(known, sample);
    const { unlisted } = this.all;
    this.unlisted.push(...unlisted.filter((finding) => this.isReported(finding)));
    for (const finding of unlisted) if (!this.isReported(finding)) await this.examineUnlisted(finding);
    for (const finding of sample.findings) if (!unlisted.includes(finding)) await this.examineListed(finding);
    return { failures: this.failures, evidence, findingNotes: this.notes };
  }

  private get further(): FurtherFailures {
    return new FurtherFailures(this.runner, { ...this.campaign, findings: this.all.sample.findings });
  }

  /** Whether further runs could not make the gate green. */
  private get hasObjection(): boolean {
    return this.unlisted.length > 0 || [...this.evidence.values(), ...this.notes].some(({ doubt }) => doubt !== undefined);
  }

  private isReported(finding: SampledFinding): boolean {
    return this.campaign.failures.some((failure) => isFailureOf(failure, finding));
  }

  /** The finding with only the campaign's own seeds. Undefined if only further seeds show it. */
  private ownOf(finding: SampledFinding): SampledFinding | undefined {
    return this.campaign.findings.find((one) => isSameFinding(one, finding));
  }

  /** Returns a doubt if all seeds that have run show this finding to be worse. */
  private worseningOf(finding: SampledFinding): SeedDoubt | undefined {
    // The user may have deleted the counts, to accept any rate.
    if (hasFailureRates(this.campaign) && this.all.entriesOf(finding).some(({ runs }) => runs === undefined)) return undefined;
    const comparison = this.all.comparisonOf(finding);
    return comparison?.worseSeeds() ?? comparison?.addedSeeds();
  }

  /** Like `worseningOf`. Another edition may explain worse seeds with known stories, unless more runs fail in all. */
  private async unexplainedWorseningOf(finding: SampledFinding): Promise<SeedDoubt | undefined> {
    const doubt = this.worseningOf(finding);
    const comparison = this.all.comparisonOf(finding);
    if (doubt === undefined || comparison?.isOfOtherEdition !== true || this.all.hasMoreFailingSeeds) return doubt;
    for (const seed of doubt.seeds!.slice(0, maxWorseSeeds)) {
      const failure = await this.further.at(seed, finding, comparison.symptoms);
      if (failure === undefined || !(await this.comparer.hasKnownStory(failure))) return { ...doubt, seed };
    }
    return undefined;
  }

  /** Adds a failure to the result, with the replays of the known counterexamples. */
  private async report(failure: Failure, doubt?: SeedDoubt): Promise<void> {
    const finding = this.campaign.findings.find((one) => isFailureOf(failure, one));
    const seedsRepeat = finding !== undefined && this.own.comparisonOf(finding)?.mostlyRepeats === true;
    const replays = new Map(
      [...(await this.comparer.compare(failure))].map(([example, one]) => [example, { ...one, seedsRepeat }]),
    );
    if (!this.failures.includes(failure)) this.failures.push(failure);
    this.evidence.set(idOf(failure), { replays, doubt });
  }

  private note({ kind, seeds }: SampledFinding, facts: Partial<FindingNote>): void {
    this.notes.push({ kind, seed: seeds.keys().next().value!, ...facts });
  }

  /** No entry has this finding, and it is the first violation of none of the campaign's own runs. */
  private async examineUnlisted(finding: SampledFinding): Promise<void> {
    const seeds = [...finding.seeds.keys()];
    if (this.hasObjection && this.ownOf(finding) === undefined) return;
    // What always comes with a new finding would only repeat its report.
    if (seeds.every((seed) => this.unlisted.some((other) => other.seeds.has(seed)))) return;
    const beside = this.all.sample.findings.filter((other) => other !== finding && other.seeds.has(seeds[0]!));
    const failure = await this.further.of(finding);
    const failing = new Set(this.all.sample.findings.flatMap((one) => [...one.seeds.keys()])).size;
    const later: LaterFinding = {
      seeds: { own: this.ownOf(finding)?.seeds.size ?? 0, all: seeds.length, failing },
      followsHarmfulBug: beside.some((other) => this.breaksOtherChecks(other)),
      followsWhenShrunk: failure !== undefined && followsKnown(failure.scenario),
      mayBeTiming:
        this.worseningOf(finding) === undefined && beside.some((other) => this.all.comparisonOf(other)?.isSteady !== true),
    };
    // A known finding needs no story.
    if (isRareConsequence(later)) return this.note(finding, { later });
    this.unlisted.push(finding);
    return failure === undefined ? this.note(finding, { later }) : this.report(failure);
  }

  /** Whether a recorded seed of this finding has violated another check too. */
  private breaksOtherChecks(finding: SampledFinding): boolean {
    const seedsIn = (entries: readonly BaselineEntry[]) => occurrencesIn(entries.map(({ seeds }) => seeds));
    const ofOtherChecks = seedsIn(this.known.filter(({ check }) => check !== finding.kind));
    return [...seedsIn(this.own.entriesOf(finding)).keys()].some((seed) => ofOtherChecks.has(seed));
  }

  /** All seeds count for whether it has got worse. Only the campaign's own are examined one by one. */
  private async examineListed(whole: SampledFinding): Promise<void> {
    const finding = this.ownOf(whole) ?? { ...whole, seeds: new Map() };
    if (finding.seeds.size > 0 && !this.isReported(finding)) await this.checkExamples(finding);
    const comparison = this.own.comparisonOf(finding);
    if (comparison === undefined || this.hasObjection) return;
    const symptoms = comparison.otherSymptoms();
    // If chance does not explain a doubt, no story can clear it.
    const firm = symptoms.find(({ mayBeChance }) => !mayBeChance) ?? (await this.unexplainedWorseningOf(whole));
    if (firm !== undefined) return this.reportDoubt(firm, whole, await this.storyOf(firm.seed, whole, comparison));
    for (const doubt of symptoms) if (!this.hasObjection) await this.settle(doubt, finding, comparison);
    if (!this.hasObjection) await this.checkReplaced(finding, comparison);
    const { before, now } = this.all.comparisonOf(whole)!.counts;
    const { baseSeed, runs } = this.all.sample;
    if (now > before && !this.hasObjection) this.note(whole, { rise: { before, now, seeds: { baseSeed, runs } } });
  }

  /** A commit may fix the known bug, and add one with the same story. Other seeds then fail, although the timing is the same. */
  private async checkReplaced(finding: SampledFinding, comparison: SeedComparison): Promise<void> {
    const doubt = comparison.replacedSeeds();
    if (doubt === undefined || !(await this.comparer.passUnchanged(this.own.entriesOf(finding)))) return;
    const why = `${doubt.why}, and the known counterexample passes with no sign of other timing`;
    await this.reportDoubt({ ...doubt, why }, finding, await this.storyOf(doubt.seed, finding, comparison));
  }

  /** Another bug may have taken the place of a known one that only ever follows another finding. */
  private async checkExamples(finding: SampledFinding): Promise<void> {
    // The counterexample of a consequence adds nothing to that of its cause.
    const standsAlone = ({ example }: BaselineEntry): boolean =>
      example !== undefined && (example.run["known-findings"] ?? example.run["known-assertions"]) === undefined;
    const entries = this.own.entriesOf(finding);
    if (this.hasObjection || !entries.every(standsAlone)) return;
    for (const entry of entries) if ((await this.comparer.resultOf(entry)) === "recurs") return;
    const failure = await this.further.of(finding);
    if (failure !== undefined) await this.report(failure);
  }

  /**
   * Shrinks the seed of a doubt so that it keeps what has raised that doubt. The campaign's own failure at that seed may not serve, because
   * it was shrunk freely, and may have ended at the known bug.
   */
  private async storyOf(seed: number, finding: SampledFinding, { symptoms }: SeedComparison): Promise<Failure | undefined> {
    const { symptom } = finding.seeds.get(seed)!;
    if (isAfterLoss(symptom) && !symptoms.some(isAfterLoss)) {
      // The known bug may strike after a loss by coincidence, so this looks for a seed that needs its loss.
      const others = [...finding.seeds].flatMap(([other, one]) => (other !== seed && isAfterLoss(one.symptom) ? other : []));
      for (const one of [seed, ...others].slice(0, maxShrunk)) {
        const failure = await this.further.shrinkAgain(one, finding, [], true);
        if (failure !== undefined) return failure;
      }
    }
    const own = this.campaign.failures.find((one) => one.seed === seed && isFailureOf(one, finding));
    if (own !== undefined && symptoms.every((one) => plainSymptom(one) === plainSymptom(symptom))) return own;
    const failure = await this.further.shrinkAgain(seed, finding, symptoms);
    return own !== undefined && own.run.digest === failure?.run.digest ? own : failure;
  }

  /** Chance explains this symptom, so a story like the known one clears it. A lost write may be a coincidence, and shrinking may remove it. */
  private async settle(doubt: SeedDoubt, finding: SampledFinding, { symptoms }: SeedComparison): Promise<void> {
    const { symptom, atUs = 0 } = finding.seeds.get(doubt.seed)!;
    const earlier = this.campaign.findings.filter(({ seeds }) => (seeds.get(doubt.seed)?.atUs ?? atUs) < atUs);
    // What follows a harmful bug takes many forms. Only the loss of a write then points to another.
    if (!isAfterLoss(symptom) && earlier.some((other) => this.breaksOtherChecks(other))) return;
    const failure = this.shrunk++ < maxShrunk ? await this.further.at(doubt.seed, finding, symptoms) : undefined;
    if (failure === undefined || !(await this.isKnownStory(failure, finding, symptoms)))
      await this.reportDoubt(doubt, finding, failure);
  }

  private async reportDoubt(doubt: SeedDoubt, finding: SampledFinding, failure: Failure | undefined): Promise<void> {
    if (failure === undefined) return this.note(finding, { doubt, seed: doubt.seed });
    const hint = failure.shrinkRuns > 0 ? "" : "; a shrunk story may settle this, so run it without --shrink none";
    return this.report(failure, { ...doubt, why: `${doubt.why}${hint}` });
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
}
