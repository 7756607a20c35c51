/** Makes failures of the findings and seeds that a campaign has not reported by themselves. */

import { sameKind, withKeptWrites } from "../../../run/failure/shrink/search.ts";
import { shrinkBudget } from "../../../run/failure/shrink/shrink.ts";
import { plainSymptom } from "../../../run/failure/symptom.ts";
import { withKnown } from "../../../run/known-findings.ts";
import type { Run, Violation } from "../../../run/run.ts";
import type { Scenario } from "../../../scenario/index.ts";
import { findingIdOf, findingKey } from "../../../sim/model/finding-id.ts";
import type { ExaminedCampaign, Failure } from "../../campaign.ts";
import { lowestSeeds } from "../../failure-groups.ts";
import type { SampledFinding } from "../evidence.ts";
import type { Runner } from "./runner.ts";

/** A further failure gets this share of the runs that the campaign's own may take. */
const budgetShare = 1 / 8;

export function isFailureOf({ violation, scenario }: Pick<Failure, "violation" | "scenario">, { id }: SampledFinding): boolean {
  return findingKey(findingIdOf(violation, scenario.servers)) === findingKey(id);
}

/** Whether both have the same check, service and cause. They may come from samples of different sizes. */
export const isSameFinding = (one: SampledFinding, other: SampledFinding): boolean => findingKey(one.id) === findingKey(other.id);

/** Whether the counterexample passes a known finding on its way to the violation. */
export function followsKnown({ knownAssertions, knownFindings }: Pick<Scenario, "knownAssertions" | "knownFindings">): boolean {
  return (knownAssertions ?? knownFindings) !== undefined;
}

export class FurtherFailures {
  private readonly runner: Runner;
  private readonly campaign: ExaminedCampaign;

  /** The `findings` of the campaign are those of all seeds that have run. */
  constructor(runner: Runner, campaign: ExaminedCampaign) {
    this.runner = runner;
    this.campaign = campaign;
  }

  /** The failure of a finding's lowest seed, which stands for the others. */
  async of(finding: SampledFinding, avoided: readonly string[] = []): Promise<Failure | undefined> {
    const [seed, ...others] = finding.seeds.keys();
    const failure = await this.at(seed!, finding, avoided);
    const otherSeeds = lowestSeeds(others);
    const moreSeeds = others.length - otherSeeds.length;
    return failure && { ...failure, otherSeeds, ...(moreSeeds > 0 && { moreSeeds }) };
  }

  /** The campaign's own failure at this seed, or else that of `shrinkAgain`. */
  async at(seed: number, finding: SampledFinding, avoided: readonly string[] = []): Promise<Failure | undefined> {
    const reported = this.campaign.failures.find((one) => one.seed === seed && isFailureOf(one, finding));
    return reported ?? this.shrinkAgain(seed, finding, avoided);
  }

  /**
   * The failure is shrunk if those of the campaign are, and takes on none of the `avoided` symptoms meanwhile. It is undefined if the
   * finding cannot be made the verdict of that run. With `needsLoss`, both the run and its shrunk one must pass if no write is lost.
   */
  async shrinkAgain(
    seed: number,
    finding: SampledFinding,
    avoided: readonly string[],
    needsLoss = false,
  ): Promise<Failure | undefined> {
    const { runner, campaign } = this;
    const isOwn = (one: SampledFinding): boolean => isSameFinding(one, finding);
    const others = campaign.findings.filter((one) => !isOwn(one)).map(({ violation }) => violation);
    const own = plainSymptom(campaign.findings.find(isOwn)!.seeds.get(seed)!.symptom);
    const symptoms = [...new Set(avoided.map(plainSymptom))].filter((symptom) => symptom !== own);
    const knownFindings = [
      ...(campaign.scenario.knownFindings ?? []),
      ...symptoms.map((symptom) => ({ ...finding.id, symptom })),
    ];
    const scenario = withKnown({ ...campaign.scenario, ...(knownFindings.length > 0 && { knownFindings }) }, others);
    const run = await runner.seed(scenario, seed);
    if (run?.violation === undefined || !isFailureOf({ violation: run.violation, scenario }, finding)) return undefined;
    if (needsLoss && (await this.failsWithoutLoss(scenario, run))) return undefined;
    const budget = campaign.failures.some(({ shrinkRuns }) => shrinkRuns > 0) ? shrinkBudget(false) * budgetShare : 0;
    const task = { kind: "failure", scenario, run, budget, analyses: false, needsLoss } as const;
    let found = await runner.shrink(task);
    // Shrinking may have moved an exit to a service that has no finding.
    if (!isFailureOf(found, finding)) found = await runner.shrink({ ...task, budget: 0 });
    const isOwnSeed = run.known === undefined && !campaign.failures.some((one) => one.seed === seed);
    const knownBefore = campaign.findings.filter(({ seeds }) => seeds.has(seed)).findIndex(isOwn) || campaign.findings.length;
    return {
      ...found,
      scenario: await this.withNeededKnown(found.scenario, found.run),
      otherSeeds: [],
      ...(!isOwnSeed && { knownBefore }),
    };
  }

  private async failsWithoutLoss(scenario: Scenario, run: Run): Promise<boolean> {
    const { scenario: asFound } = await this.runner.shrink({ kind: "failure", scenario, run, budget: 0, analyses: false });
    const { seed, plan } = asFound.explicit!;
    const kept = withKeptWrites(asFound, plan);
    const again = await this.runner.seed({ ...kept.scenario, explicit: { seed, plan: kept.plan } }, seed);
    return again === undefined || sameKind(again.violation, run.violation);
  }

  /** Returns a counterexample that passes only the findings which its run meets, if that gives the same run. */
  private async withNeededKnown(explicit: Scenario, { known = [], digest, violation }: Run): Promise<Scenario> {
    if (!followsKnown(explicit)) return explicit;
    const { knownAssertions, knownFindings = [], ...plain } = explicit;
    const met: Violation[] = known.map((one) => one.violation);
    const needed = withKnown(plain, met);
    const again = await this.runner.seed(needed, needed.explicit!.seed);
    if (again?.digest === digest && again.violation?.check === violation?.check) return needed;
    const whole = knownFindings.filter(({ symptom }) => symptom === undefined);
    return { ...plain, ...(knownAssertions && { knownAssertions }), ...(whole.length > 0 && { knownFindings: whole }) };
  }
}
