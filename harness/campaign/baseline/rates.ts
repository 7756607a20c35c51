/** How often the known checks fail now, and how often they did when the baseline was recorded. This module is pure. */

import { coversCause, qualifiedCheck } from "../../run/failure/identity.ts";
import { fullName } from "../../worlds/scenario.ts";
import type { Campaign } from "../campaign.ts";
import { type FailureRate, failedRunsOf, hasFailureRates } from "../failure-rates.ts";
import { failuresOf, hasSameCheck, signatureField } from "./entries.ts";
import type { BaselineEntry } from "./file.ts";
import { fixedExits } from "./known-seeds.ts";

export interface Rates {
  readonly check: string;
  readonly now: FailureRate;
  /** Undefined if an entry has no counts. */
  readonly before?: FailureRate;
  /** `before`, without the runs that ended early for a reason that is gone. Those could not show this check. */
  readonly expected?: FailureRate;
}

/** The rate of an entry of `failuresOf`, or of its whole check. Undefined for a limit, and if the runs are not independent. */
export function rateOf(
  campaign: Campaign,
  { verdict, check, signature, cause }: BaselineEntry,
  isWholeCheck = false,
): FailureRate | undefined {
  if (verdict !== "violation" || campaign.scenario.testCommand !== undefined || !hasFailureRates(campaign)) return undefined;
  const failed = campaign.failures
    .filter(
      (failure) =>
        qualifiedCheck(failure.violation) === check && (isWholeCheck || signatureField(failure).signature === signature),
    )
    .filter((failure) => isWholeCheck || coversCause(cause, signatureField(failure).cause))
    .reduce((sum, failure) => sum + failedRunsOf(failure, campaign), 0);
  // A run that goes on after a known assertion may fail twice.
  return failed === 0 ? undefined : { failed: Math.min(failed, campaign.runs), runs: campaign.runs };
}

/** The rate of a check among all findings, which is what an entry with `seeds` counts. */
function rateOfFindings(campaign: Campaign, check: string | undefined): FailureRate | undefined {
  const failed = (campaign.findings ?? []).reduce((sum, { kind, seeds }) => sum + (kind === check ? seeds.size : 0), 0);
  return failed === 0 || !hasFailureRates(campaign)
    ? undefined
    : { failed: Math.min(failed, campaign.runs), runs: campaign.runs };
}

/**
 * The present and the recorded rate of each known check that failed. The signatures of a check are added up: only a few runs are shrunk, so
 * the signature under which the others are counted varies with the base seed.
 */
export function ratesOf(campaign: Campaign, entries: readonly BaselineEntry[]): Rates[] {
  const ofScenario = entries.filter(({ scenario }) => scenario === fullName(campaign.scenario));
  const exits = campaign.findings === undefined ? [] : fixedExits(ofScenario, campaign.findings);
  const endedEarly = exits.reduce((share, { failed = 0, runs = 1 }) => share + failed / runs, 0);
  const byCheck = new Map(failuresOf(campaign).map((found) => [found.check, found]));
  return [...byCheck.values()].flatMap((found) => {
    const { check } = found;
    const own = entries.filter((entry) => hasSameCheck(entry, found));
    const now = own.some(({ seeds }) => seeds !== undefined) ? rateOfFindings(campaign, check) : rateOf(campaign, found, true);
    if (check === undefined || now === undefined || own.length === 0) return [];
    if (own.some(({ runs }) => runs === undefined)) return [{ check, now }];
    // After a merge of two branches, entries may come from campaigns of different sizes.
    const runs = Math.min(...own.map((entry) => entry.runs!));
    const failed = Math.ceil(own.reduce((sum, entry) => sum + (entry.failed! * runs) / entry.runs!, 0));
    const before = { failed: Math.min(failed, runs), runs };
    const complete = Math.max(before.failed, Math.round(runs * (1 - endedEarly)));
    return [{ check, now, before, expected: { ...before, runs: complete } }];
  });
}
