/** How often the known checks fail now, and how often they did when the baseline was recorded. This module is pure. */

import { coversCause } from "../../run/failure/identity.ts";
import { fullName } from "../../worlds/scenario.ts";
import type { Campaign } from "../campaign.ts";
import { type FailureRate, failedRunsOf, fisherPValue, hasFailureRates } from "../failure-rates.ts";
import { isOfOtherEdition } from "./editions.ts";
import { failuresOf, fieldsOf, hasSameCheck } from "./entries.ts";
import type { BaselineEntry } from "./file.ts";
import { fixedExits } from "./known-seeds.ts";
import { isInRange, occurrencesIn, rangeOf } from "./recorded-seeds.ts";

export interface Rates {
  readonly check: string;
  readonly now: FailureRate;
  /** Undefined if an entry has no counts. */
  readonly before?: FailureRate;
  /** `before`, without the runs that ended early for a reason that is gone. Those could not show this check. Without it, the rates are not compared. */
  readonly expected?: FailureRate;
}

/** The rate of an entry of `failuresOf`, or of its whole check. Undefined for a limit, and if the runs are not independent. */
export function rateOf(campaign: Campaign, entry: BaselineEntry, isWholeCheck = false): FailureRate | undefined {
  if (entry.verdict !== "violation" || campaign.scenario.testCommand !== undefined) return undefined;
  const own = campaign.failures.filter((failure) => {
    const { check, signature, cause } = fieldsOf(failure);
    return check === entry.check && (isWholeCheck || (signature === entry.signature && coversCause(entry.cause, cause)));
  });
  const counts = own.map((failure) => failedRunsOf(failure, campaign));
  return addedUp(counts, campaign);
}

/** A run that goes on after a known assertion may fail twice, so the sum is at most the number of runs. */
function addedUp(counts: readonly number[], campaign: Campaign): FailureRate | undefined {
  const { runs } = campaign;
  const failed = counts.reduce((sum, count) => sum + count, 0);
  return failed === 0 || !hasFailureRates(campaign) ? undefined : { failed: Math.min(failed, runs), runs };
}

/** More runs fail than before if chance has a lower probability than this. */
const significance = 0.05;

/**
 * Whether another edition has recorded the entries, and there is no sign that more runs fail now. The edition may end a run in another order,
 * which changes the checks that a failing run violates. So the rate of a single check then says nothing.
 */
function failsAsOftenInOtherEdition({ invalid, runs }: Campaign, entries: readonly BaselineEntry[]): boolean {
  const records = entries.flatMap(({ seeds }) => seeds ?? []);
  if (records.length === 0 || !records.every(isOfOtherEdition)) return false;
  const range = rangeOf(records[0]!);
  const failed = [...occurrencesIn(records).keys()].filter((seed) => isInRange(seed, range)).length;
  return fisherPValue({ failed, runs: range.runs }, { failed: invalid, runs }) >= significance;
}

/**
 * The present and the recorded rate of each known check that failed. The signatures of a check are added up: only a few runs are shrunk, so
 * the signature under which the others are counted varies with the base seed.
 */
export function ratesOf(campaign: Campaign, entries: readonly BaselineEntry[]): Rates[] {
  const ofScenario = entries.filter(({ scenario }) => scenario === fullName(campaign.scenario));
  const exits = campaign.findings === undefined ? [] : fixedExits(ofScenario, campaign.findings);
  const endedEarly = exits.reduce((share, { failed = 0, runs = 1 }) => share + failed / runs, 0);
  const isReordered = failsAsOftenInOtherEdition(campaign, ofScenario);
  const byCheck = new Map(failuresOf(campaign).map((found) => [found.check, found]));
  return [...byCheck.values()].flatMap((found) => {
    const { check } = found;
    const own = entries.filter((entry) => hasSameCheck(entry, found));
    // An entry with `seeds` counts all findings, and not only the first violation of each run.
    const counts = (campaign.findings ?? []).flatMap(({ kind, seeds }) => (kind === check ? seeds.size : []));
    const now = own.some(({ seeds }) => seeds !== undefined) ? addedUp(counts, campaign) : rateOf(campaign, found, true);
    if (check === undefined || now === undefined || own.length === 0) return [];
    if (own.some(({ runs }) => runs === undefined)) return [{ check, now }];
    // After a merge of two branches, entries may come from campaigns of different sizes.
    const runs = Math.min(...own.map((entry) => entry.runs!));
    const failed = Math.ceil(own.reduce((sum, entry) => sum + (entry.failed! * runs) / entry.runs!, 0));
    const before = { failed: Math.min(failed, runs), runs };
    if (isReordered) return [{ check, now, before }];
    const complete = Math.max(before.failed, Math.round(runs * (1 - endedEarly)));
    return [{ check, now, before, expected: { ...before, runs: complete } }];
  });
}
