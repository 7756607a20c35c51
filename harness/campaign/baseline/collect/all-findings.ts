/**
 * Lists all findings of a campaign. A run ends at its first violation, so each failing seed runs again and goes on after those that have
 * been found, until it shows no other.
 */

import { itemOf } from "../../../planner/common/groups.ts";
import { qualifiedCheck } from "../../../run/failure/identity.ts";
import { symptomOf } from "../../../run/failure/symptom.ts";
import { isUnfinished } from "../../../run/failure/unfinished.ts";
import { type KnownViolation, withKnown } from "../../../run/known-findings.ts";
import type { Run, Violation } from "../../../run/run.ts";
import type { Scenario } from "../../../scenario/index.ts";
import { isLate } from "../../../sim/index.ts";
import { type FindingId, findingIdOf, findingKey } from "../../../sim/model/finding-id.ts";
import type { Campaign, Failure } from "../../campaign.ts";
import { isExpected } from "../../expectation.ts";
import type { Occurrence, Sample, SampledFinding } from "../evidence.ts";
import { seedsOf } from "../figures.ts";
import type { Runner } from "./runner.ts";

/**
 * So many seeds are run at a time. A seed that meets a further finding must run again, so the first few look for those findings, and the
 * number then doubles. Its maximum bounds the memory for the results.
 */
const windowSize = { first: 4, max: 256 } as const;

/** The failures that the scenario does not expect. */
export function unexpectedFailures({ scenario, failures }: Campaign): Failure[] {
  return failures.filter(({ violation }) => !isExpected(scenario, violation));
}

/**
 * The findings are in the order in which they first occur. `likely` are passed from the start, which saves runs and changes no result.
 * Returns undefined after an interrupt.
 */
export async function listFindings(runner: Runner, campaign: Campaign, likely: FindingId[]): Promise<Sample | undefined> {
  const { scenario } = campaign;
  const violations = unexpectedFailures(campaign).map(({ violation }) => violation);
  const knownFindings = [...(scenario.knownFindings ?? []), ...likely];
  const sampler = new Sampler(runner, scenario, withKnown({ ...scenario, knownFindings }, violations));
  const settled = settledSeeds(campaign);
  const findings = await sampler.run(failingSeeds(campaign, settled), settled);
  return findings && { ...seedsOf(campaign), findings, effective: sampler.effective };
}

/** Runs the seeds after those of a sample, until it has `runs` of them, and then any `others`. Returns undefined after an interrupt. */
export async function extendSample(
  runner: Runner,
  scenario: Scenario,
  sample: Sample,
  runs: number,
  others: readonly number[] = [],
): Promise<Sample | undefined> {
  const { baseSeed } = sample;
  const violations = sample.findings.map(({ violation }) => violation);
  const seeds = Array.from({ length: runs - sample.runs }, (_, i) => baseSeed + sample.runs + i);
  const findings = await new Sampler(runner, scenario, withKnown(scenario, violations), sample.findings).run([
    ...seeds,
    ...others,
  ]);
  return findings && { baseSeed, runs, findings };
}

/** The seeds that need no further run, with their violations: nothing can be judged after those, and a run may take very long. */
export function settledSeeds(campaign: Campaign): Map<number, Violation> {
  const settled = new Map<number, Violation>();
  for (const { seed, otherSeeds, violation, run } of unexpectedFailures(campaign)) {
    const own = [seed, ...otherSeeds];
    const isFinal = isUnfinished(run) || violation.check === "determinism" || isLate(violation);
    const stalls = violation.family === "liveness" ? (campaign.unconfirmedStalls ?? []) : [];
    const unconfirmed = stalls.flatMap(({ likeSeed, seeds }) => (own.includes(likeSeed) ? seeds : []));
    for (const one of isFinal ? own : unconfirmed) settled.set(one, violation);
  }
  return settled;
}

/** The seeds are in ascending order. A campaign keeps only the lowest seeds of a failure, so every later seed may be a failing one. */
function failingSeeds(campaign: Campaign, settled: ReadonlyMap<number, Violation>): number[] {
  const failures = unexpectedFailures(campaign);
  const unconfirmed = (campaign.unconfirmedStalls ?? []).flatMap(({ seeds }) => seeds);
  const seeds = new Set([...failures.flatMap(({ seed, otherSeeds }) => [seed, ...otherSeeds]), ...unconfirmed]);
  const { baseSeed, runs } = seedsOf(campaign);
  for (const { seed, otherSeeds, moreSeeds } of failures) {
    if (moreSeeds === undefined || settled.has(seed)) continue;
    for (let later = otherSeeds.at(-1) ?? seed; later < baseSeed + runs; later++) seeds.add(later);
  }
  return [...seeds].sort((a, b) => a - b);
}

class Sampler {
  /** The ids of the faults that have had an effect. */
  readonly effective = new Set<string>();
  private readonly runner: Runner;
  private readonly scenario: Scenario;
  /** The scenario that passes all findings so far. */
  private passing: Scenario;
  private readonly byKey = new Map<string, SampledFinding & { readonly seeds: Map<number, Occurrence> }>();

  constructor(runner: Runner, scenario: Scenario, passing: Scenario, earlier: readonly SampledFinding[] = []) {
    this.runner = runner;
    this.scenario = scenario;
    this.passing = passing;
    for (const finding of earlier) this.byKey.set(findingKey(finding.id), { ...finding, seeds: new Map(finding.seeds) });
  }

  /** Adds the findings of these seeds, and returns all so far, or undefined after an interrupt. */
  async run(seeds: readonly number[], settled = new Map<number, Violation>()): Promise<SampledFinding[] | undefined> {
    for (
      let from = 0, size: number = windowSize.first;
      from < seeds.length;
      from += size, size = Math.min(2 * size, windowSize.max)
    ) {
      const window = seeds.slice(from, from + size);
      const runs = await this.runToEnd(window.filter((seed) => !settled.has(seed)));
      if (runs === undefined) return undefined;
      for (const seed of window) {
        const { known = [], violation = settled.get(seed) } = runs.get(seed) ?? {};
        for (const one of known) this.add(seed, one, one.violation.atUs);
        if (violation !== undefined) this.add(seed, { violation, symptom: symptomOf(violation) }, undefined);
      }
    }
    return [...this.byKey.values()];
  }

  /** Returns the last run of each seed, or undefined after an interrupt. It has a violation only if no run can go on after that. */
  private async runToEnd(seeds: readonly number[]): Promise<Map<number, Run> | undefined> {
    const last = new Map<number, Run>();
    for (let pending = seeds; pending.length > 0;) {
      const { runner, passing } = this;
      const runs = await Promise.all(pending.map((seed) => runner.seed(passing, seed)));
      if (!runs.every((run) => run !== undefined)) return undefined;
      for (const run of runs) last.set(run.seed, run);
      for (const [id, count] of runs.flatMap(({ effects }) => Object.entries(effects)))
        if (count > 0) this.effective.add(id).add(itemOf(id));
      const stopped = runs.filter((run) => run.violation && !isUnfinished(run) && !isPassedBy(passing, run.violation));
      const violations = stopped.map(({ violation }) => violation!);
      this.passing = withKnown(passing, violations);
      pending = stopped.map(({ seed }) => seed);
    }
    return last;
  }

  private add(seed: number, { violation, symptom }: KnownViolation, atUs: number | undefined): void {
    const { scenario, byKey } = this;
    // The scenario itself accepts these.
    if (isExpected(scenario, violation) || isPassedBy(scenario, violation)) return;
    const id = findingIdOf(violation, scenario.servers);
    const key = findingKey(id);
    if (!byKey.has(key)) byKey.set(key, { id, kind: qualifiedCheck(violation), violation, seeds: new Map() });
    byKey.get(key)!.seeds.set(seed, { symptom, atUs });
  }
}

function isPassedBy(scenario: Scenario, violation: Violation): boolean {
  const count = ({ knownAssertions = [], knownFindings = [] }: Scenario): number => knownAssertions.length + knownFindings.length;
  return count(withKnown(scenario, [violation])) === count(scenario);
}
