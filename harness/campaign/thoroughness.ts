/** Computes how rare a bug must be to stay undetected after a number of passing runs. */

import { enumerates, strategyOf } from "../run/seeds.ts";
import type { Scenario } from "../worlds/scenario.ts";
import type { Campaign } from "./campaign.ts";

/** With fewer runs, only a bug that makes every run fail is ruled out, which says nothing. */
const fewestRuns = 6;

/** Strategies whose runs depend on each other: many of them tell less than as many independent runs. */
const dependent: ReadonlySet<string> = new Set(["coverage", "exhaustive", "crash-points"]);

/** Whether each seed generates its run independently of the others. */
export function hasIndependentRuns(scenario: Scenario): boolean {
  return scenario.explicit === undefined && !enumerates(scenario) && !dependent.has(strategyOf(scenario));
}

/** How many runs without a violation rule out a bug that fails one run in `oneIn`. See `thoroughnessOf`. */
export function runsToRuleOut(oneIn: number): number {
  return 3 * oneIn;
}

/**
 * What runs without a violation rule out. Each seed generates a run of its own, so a bug that fails a share p of all runs stays hidden in n of them
 * with a probability of (1 - p)^n. That is 5 % for p = 3 / n. How likely the next runs are to find something does not follow from it: that
 * depends on how many rare bugs there are.
 */
export function thoroughnessOf(scenario: Scenario, quietRuns: number): Campaign["thoroughness"] {
  // These runs only repeat the requests that the search chose, so they say nothing about a bug that needs others.
  if (scenario.workload.name === "api") return undefined;
  if (!hasIndependentRuns(scenario) || scenario.expect.kind !== "valid" || quietRuns < fewestRuns) return undefined;
  return { oneIn: Math.floor(quietRuns / runsToRuleOut(1)), certaintyPercent: 95 };
}
