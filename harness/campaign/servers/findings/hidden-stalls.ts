/**
 * Finds the stalls that a known violation of linearizability hides. A run with such a history does not wait for its servers to recover, so
 * those seeds run again without the checks of the history.
 */

import { linearizability } from "../../../check/checkers/linearizable.ts";
import { shrinkBudget } from "../../../run/failure/shrink/shrink.ts";
import { shapeKey } from "../../../run/failure/violation-shape.ts";
import type { Violation } from "../../../run/run.ts";
import { worldOf } from "../../../scenario/catalogue.ts";
import { type Catalogue, protocolOf, workloadOf } from "../../../scenario/index.ts";
import { checkersOf } from "../../../workloads/checkers.ts";
import type { Campaign } from "../../campaign.ts";
import type { Executor } from "../../executors/executor.ts";
import { shrinkFailure } from "../../unfinished-runs.ts";
import { failingRuns } from "./later-failures.ts";

/** Adds those stalls to a campaign whose baseline lists a violation of linearizability. */
export async function withHiddenStalls(executor: Executor, catalogue: Catalogue, campaign: Campaign): Promise<Campaign> {
  const { scenario: own } = campaign;
  const hiding = campaign.failures.filter(({ violation }) => violation.family === linearizability);
  if (campaign.verdict !== "violation" || hiding.length === 0 || own.expect.kind !== "valid") return campaign;
  if (worldOf(protocolOf(own, catalogue)).policy.describes !== "always") return campaign;

  const ofHistory = checkersOf(workloadOf(own, catalogue)).map(({ name }) => name);
  const others = own.check.filter((name) => !ofHistory.includes(name));
  // A counterexample without `check` would get the usual checks.
  const check = others.length > 0 ? others : ["invariants"];
  const isStall = ({ family, code }: Violation): boolean =>
    family === "liveness" || (code === "cannot-start" && others.length > 0);
  const failures = [...campaign.failures];
  const knownBefore = 1 + Math.max(...failures.map((failure) => failure.knownBefore ?? 0));
  for (const { seed, otherSeeds, shrinkRuns, scenario: explicit } of hiding) {
    const { knownAssertions } = explicit;
    const scenario = { ...own, check, ...(knownAssertions && { knownAssertions }) };
    const runs = (await failingRuns(executor, scenario, [seed, ...otherSeeds])).filter(({ violation }) => isStall(violation!));
    const budget = shrinkRuns > 0 ? shrinkBudget(false) : 0;
    for (const run of runs) {
      const key = shapeKey(run.violation!);
      if (failures.some(({ violation }) => shapeKey(violation) === key)) continue;
      const found = await shrinkFailure(executor, { kind: "failure", scenario, run, budget, analyses: false }, catalogue);
      const same = runs.filter((one) => one !== run && shapeKey(one.violation!) === key);
      failures.push({ ...found, otherSeeds: same.map((one) => one.seed), knownBefore });
    }
  }
  return { ...campaign, failures };
}
