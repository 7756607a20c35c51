/**
 * Forecasts whether more seeds are worth their time: if a bug has stayed hidden so far, how likely the next 10,000 are to find it.
 *
 * While most runs still behave in a new way, a hidden bug is usually just rare. Once runs only repeat each other, it is usually out of the
 * scenario's reach, and no number of seeds helps. `npm run bench -- forecast` fits the model on half of all mutants and tests it on the others.
 */

import { itemOf } from "../planner/common/groups.ts";
import type { Run } from "../run/run.ts";
import { strategyOf } from "../run/seeds.ts";
import { finish, hashText, mix } from "../sim/index.ts";
import type { Scenario } from "../worlds/scenario.ts";
import type { Campaign } from "./campaign.ts";

/** The number of further seeds that the forecast is about. */
export const nextSeeds = 10_000;
/** Fewer runs nearly always differ, whatever the scenario. */
const fewestRuns = 10;

/** Only the default strategy leaves out other faults in each run. Without that, runs look alike although they differ. */
export const canForecast = (scenario: Scenario): boolean => strategyOf(scenario) === "mixture";

/** The number of binary digits: counts that differ by less than a factor of two are mostly alike. */
const magnitude = (count: number): number => 32 - Math.clz32(count);

/**
 * How a run behaved, as 16 hexadecimal digits: the goals that it reached, the fault items that had an effect, and roughly how many messages
 * and operations they interrupted.
 */
export function behaviourOf({ goals, effects, post, operations }: Run): string {
  const items = new Set<string>();
  for (const id in effects) if (effects[id] !== 0) items.add(itemOf(id));
  const hash = hashText(JSON.stringify([goals, [...items].sort(), magnitude(post.cut), magnitude(operations.info)]));
  return [1, 2].map((lane) => (finish(mix(lane, hash)) >>> 0).toString(16).padStart(8, "0")).join("");
}

/** A campaign without a violation. */
export interface QuietCampaign {
  readonly runs: number;
  /** How many different behaviours its runs had. */
  readonly behaviours: number;
}

/** 0 if all runs behaved alike, 1 if each was new. It is the exponent of Heaps' law, which depends little on the number of runs. */
export function noveltyOf({ runs, behaviours }: QuietCampaign): number {
  return Math.min(1, Math.log(behaviours) / Math.log(runs));
}

/** Of a logistic regression. */
export interface Coefficients {
  readonly intercept: number;
  readonly novelty: number;
}

/** As `npm run bench -- forecast` prints them. */
export const fitted: Coefficients = { intercept: -19.07, novelty: 18.66 };

/** The probability, from 0 to 1, that the next seeds find a bug which this campaign has missed. */
export function forecast(campaign: QuietCampaign, { intercept, novelty }: Coefficients = fitted): number {
  // Rare bugs are assumed to spread evenly over the orders of magnitude, so the odds grow with those that the next seeds add.
  const odds = Math.log(1 + nextSeeds / campaign.runs) * Math.exp(intercept + novelty * noveltyOf(campaign));
  return odds / (1 + odds);
}

/** A probability as reports state it: in steps of 5 %, and never as a certainty. */
export function statedPercent(probability: number): number {
  return Math.min(95, Math.max(5, 5 * Math.round(20 * probability)));
}

/** Undefined if the campaign is too short, or has not counted behaviours. */
export function forecastOf(runs: number, behaviours: number | undefined): Campaign["forecast"] {
  if (behaviours === undefined || runs < fewestRuns) return undefined;
  return { seeds: nextSeeds, findPercent: statedPercent(forecast({ runs, behaviours })), behaviours };
}
