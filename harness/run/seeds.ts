/** What a seed decides: the strategy that searches its schedule, and the seed for its random choices. */

import { strategyRoot } from "../planner/index.ts";
import { keepsSavedSeed } from "../planner/variations.ts";
import { isBound, isOfDisruptions, type StrategyName, sized, usualStrategy } from "../scenario/index.ts";
import type { Scenario } from "../worlds/scenario.ts";

/** Seeds of one enumeration share their plan and their network; each tries the fault at another effect. */
const enumerationSize = 1_000;

/** Whether a fault of the scenario is tried at every effect, one run each. */
export function enumerates(scenario: Scenario): boolean {
  return scenario.faults.some(({ when }) => "enumerate" in when);
}

/** Which effect this seed of an enumeration tries, from 1. */
export function enumeratedEffect(seed: number): number {
  return ((((seed - 1) % enumerationSize) + enumerationSize) % enumerationSize) + 1;
}

/**
 * How schedules of a scenario are searched. An explicit plan and an enumeration leave nothing to search. Limits and alerts are about what the scenario
 * itself generates, so where they are judged nothing else is generated, unless the scenario names a strategy.
 */
export function strategyOf(scenario: Scenario): StrategyName {
  if (scenario.explicit !== undefined || enumerates(scenario)) return "random";
  const hasLimits =
    !scenario.limits.every((limit) => isBound(limit) || isOfDisruptions(limit)) && scenario.expect.kind === "valid";
  return scenario.strategy ?? (hasLimits || scenario.observe !== undefined ? "random" : usualStrategy);
}

/** The scenario with the cluster that this seed generates. */
export function scenarioOfSeed(scenario: Scenario, seed: number): Scenario {
  return scenario.fewest === undefined ? scenario : sized(scenario, rootSeed(scenario, seed));
}

/** The seed that chance is rooted in. */
export function rootSeed(scenario: Scenario, seed: number): number {
  if (scenario.explicit !== undefined) {
    const isSaved = scenario.from === undefined || (scenario.variations !== undefined && keepsSavedSeed(scenario, seed));
    return isSaved ? scenario.explicit.seed : seed;
  }
  return enumerates(scenario) ? Math.floor((seed - 1) / enumerationSize) + 1 : strategyRoot(strategyOf(scenario), seed);
}
