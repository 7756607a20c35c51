/** How often a check fails in a campaign, and whether one such rate is significantly higher than another. */

import type { Campaign, Failure } from "./campaign.ts";
import { seedsOf } from "./failure-groups.ts";
import { hasIndependentRuns } from "./thoroughness.ts";
import { extent } from "./verdict.ts";

/** `failed` of `runs` runs failed. */
export interface FailureRate {
  readonly failed: number;
  readonly runs: number;
}

/** The chance that the comparison of one check raises a false alarm is below this. */
const significance = 0.001;

/** Whether the campaign's runs are a random sample. They are not if they replay the findings of a search, or end at the first failure. */
export function hasFailureRates({ scenario, coverage }: Campaign): boolean {
  return hasIndependentRuns(scenario) && !extent(scenario).bail && (coverage?.findings ?? 0) === 0;
}

/** The number of runs that a failure stands for. With `--shrink all`, some of its other seeds are failures of their own. */
export function failedRunsOf(failure: Failure, { failures }: Campaign): number {
  return seedsOf(failure) - failure.otherSeeds.filter((other) => failures.some(({ seed }) => seed === other)).length;
}

/** Whether the rate has at least doubled, and chance does not explain it. */
export function isWorse(before: FailureRate, now: FailureRate): boolean {
  return now.failed * before.runs >= 2 * before.failed * now.runs && fisherPValue(before, now) < significance;
}

/** Fisher's exact test, one-sided: the probability that `now` has this many of all failures or more, if both have the same rate. */
export function fisherPValue(before: FailureRate, now: FailureRate): number {
  const failed = before.failed + now.failed;
  let logTerm = logChoose(now.runs, now.failed) + logChoose(before.runs, before.failed) - logChoose(before.runs + now.runs, failed);
  let sum = 0;
  for (let k = now.failed; k <= Math.min(failed, now.runs); k++) {
    sum += Math.exp(logTerm);
    logTerm += Math.log(((now.runs - k) * (failed - k)) / ((k + 1) * (before.runs - failed + k + 1)));
  }
  return Math.min(1, sum);
}

function logChoose(n: number, k: number): number {
  let sum = 0;
  for (let i = 1; i <= Math.min(k, n - k); i++) sum += Math.log((n - i + 1) / i);
  return sum;
}
