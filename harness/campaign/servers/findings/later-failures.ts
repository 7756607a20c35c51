/** Finds the failures that known assertions hide. A failed assertion ends its run, so those seeds run again and go on past it. */

import { shrinkBudget } from "../../../run/failure/shrink/shrink.ts";
import { exitCause, shapeKey } from "../../../run/failure/violation-shape.ts";
import type { Run } from "../../../run/run.ts";
import type { Catalogue, Scenario } from "../../../scenario/index.ts";
import type { Campaign, Failure } from "../../campaign.ts";
import type { Executor } from "../../executors/executor.ts";
import { runBatch, shrinkFailure } from "../../unfinished-runs.ts";
import { isExpected } from "../../verdict.ts";

/** Adds those failures to a campaign. `isKnown` gets the message of an assertion. */
export async function withLaterFailures(
  executor: Executor,
  catalogue: Catalogue,
  campaign: Campaign,
  isKnown: (message: string) => boolean,
): Promise<Campaign> {
  if (campaign.verdict !== "violation" || campaign.scenario.live === true) return campaign;
  const failures = [...campaign.failures];
  const passed = new Set(campaign.scenario.knownAssertions);
  const endsEarly = ({ violation }: Pick<Run, "violation">): boolean =>
    violation?.code === "assertion-failed" && isKnown(exitCause(violation)!);
  const hiding = failures.filter(endsEarly);
  const budget = hiding.some(({ shrinkRuns }) => shrinkRuns > 0) ? shrinkBudget(false) : 0;
  let seeds = hiding.flatMap(({ seed, otherSeeds }) => [seed, ...otherSeeds]).sort((a, b) => a - b);
  while (seeds.length > 0) {
    const before = passed.size;
    for (const { violation } of failures.filter(endsEarly)) passed.add(exitCause(violation)!);
    if (passed.size === before) break;
    const scenario = { ...campaign.scenario, knownAssertions: [...passed] };
    const runs = await failingRuns(executor, scenario, seeds);
    for (const run of runs) {
      const key = shapeKey(run.violation!);
      if (failures.some(({ violation }) => shapeKey(violation) === key)) continue;
      const found = await shrinkFailure(executor, { kind: "failure", scenario, run, budget, analyses: false }, catalogue);
      const others = runs.filter((one) => one !== run && shapeKey(one.violation!) === key);
      if (!failures.some((one) => isSameBug(one, found)))
        failures.push({ ...found, otherSeeds: others.map(({ seed }) => seed), knownBefore: passed.size });
    }
    seeds = runs.filter(endsEarly).map(({ seed }) => seed);
  }
  return { ...campaign, failures };
}

function isSameBug(a: Failure, b: Pick<Failure, "signature" | "violation">): boolean {
  return a.signature === b.signature && exitCause(a.violation) === exitCause(b.violation);
}

/** Runs these seeds again, and returns those with an unexpected violation. */
export async function failingRuns(executor: Executor, scenario: Scenario, seeds: readonly number[]): Promise<Run[]> {
  const batches = seeds.map((firstSeed) => runBatch(executor, { kind: "batch", scenario, firstSeed, count: 1, once: true }));
  const runs = (await Promise.all(batches)).flatMap((batch) => batch ?? []);
  return runs.filter(({ violation }) => violation !== undefined && !isExpected(scenario, violation));
}
