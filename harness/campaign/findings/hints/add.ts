/** Adds hints to the failures of a finished campaign. index.ts explains them. */

import type { Failure } from "../../../run/failure/failure.ts";
import type { Hint } from "../../../run/failure/hint.ts";
import { prepare } from "../../../run/prepare.ts";
import type { Catalogue, Scenario } from "../../../scenario/index.ts";
import type { Campaign } from "../../campaign.ts";
import type { Executor } from "../../executors/executor.ts";
import { isExpected } from "../../expectation.ts";
import { unlessHung } from "../../unfinished-runs.ts";
import { mayHaveHint } from "./index.ts";

/** Each hint may take half a minute. */
const maxHints = 3;

/** `scenario`: an explicit one with a violation. */
export async function hintOf(executor: Executor, scenario: Scenario, catalogue: Catalogue): Promise<Hint | undefined> {
  if (catalogue.own === undefined || !mayHaveHint(prepare(scenario, catalogue))) return undefined;
  return await unlessHung(executor.submit({ kind: "hint", scenario }));
}

/** For the first failures that were shrunk, and are neither expected nor among `known`. */
export async function withHints(
  executor: Executor,
  campaign: Campaign,
  catalogue: Catalogue,
  knownSeeds: readonly number[],
): Promise<Campaign> {
  const isNews = ({ seed, shrinkRuns, violation }: Failure): boolean =>
    shrinkRuns > 0 && !isExpected(campaign.scenario, violation) && !knownSeeds.includes(seed);
  const chosen = campaign.failures.filter(isNews).slice(0, maxHints);
  const failures = campaign.failures.map(async (failure) => {
    const hint = chosen.includes(failure) ? await hintOf(executor, failure.scenario, catalogue) : undefined;
    return hint === undefined ? failure : { ...failure, hint };
  });
  return { ...campaign, failures: await Promise.all(failures) };
}
