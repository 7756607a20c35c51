/** The rules of a campaign's verdict. All are evaluated, the worst finding decides, and the others become notes. */

import type { Prepared } from "../../run/prepared.ts";
import { notTested, warning } from "../../text/notes.ts";
import type { Campaign } from "../campaign.ts";
import { observationsOf } from "../observations.ts";
import type { CampaignTotals } from "../totals.ts";
import { missedGoals, silentChecks, unmeasuredLimits, unprovenAlerts, untestedTable } from "./checks.ts";
import { excludedCrashes, ineffectiveFault, ineffectiveTolerated, missingProfile, refusedChanges } from "./faults.ts";
import { lackingInRuns, observedOutsideRuns, untestedDemands } from "./observed.ts";
import { missingWorkload, tooFewExercised, tooFewResponses, tooFewSuccesses, untestedUpgrade } from "./operations.ts";
import {
  brokenSetUp,
  exceededLimit,
  expectedViolation,
  furtherExceededLimits,
  interruption,
  missingViolation,
  searchCutShort,
  unconfirmedRuns,
  unexpectedViolation,
  unjudgedPair,
  unjudgedRuns,
  unrepeatedFinding,
} from "./outcomes.ts";
import { staleCheck, staleFaults, staleMoments } from "./regressions.ts";
import type { Ending, Objection, Rule } from "./rule.ts";

interface Entry {
  readonly rule: Rule;
  readonly verdict: Campaign["verdict"];
  /** Makes a note of its reason, if a worse finding decides. Absent if reports show the finding anyway. */
  readonly asNote?: (reason: string) => string;
  /** The rules that have nothing to add to its finding, because they would report the same or its consequences. */
  readonly explains?: readonly Rule[];
}

/** An explicit plan or a regression only has to repeat its runs. */
function inSearches(rule: Rule): Rule {
  return (prepared, ...rest) => {
    const { explicit, regression } = prepared.scenario;
    return explicit === undefined && regression !== true ? rule(prepared, ...rest) : undefined;
  };
}

const successes = inSearches(tooFewSuccesses);
const upgrade = inSearches(untestedUpgrade);
const checks = inSearches(silentChecks);

/** Why runs without a violation prove too little. */
const shortfalls: readonly Omit<Entry, "verdict">[] = [
  { rule: observedOutsideRuns },
  { rule: lackingInRuns },
  { rule: missingWorkload, explains: [tooFewResponses, unprovenAlerts, upgrade, checks, unmeasuredLimits] },
  { rule: tooFewResponses, asNote: warning, explains: [successes] },
  { rule: tooFewExercised, asNote: warning },
  { rule: staleFaults, asNote: notTested, explains: [staleMoments] },
  { rule: staleMoments, asNote: notTested },
  { rule: staleCheck, asNote: notTested },
  { rule: missedGoals, asNote: notTested },
  { rule: unprovenAlerts, asNote: warning },
  { rule: inSearches(missingProfile), asNote: notTested },
  { rule: successes, asNote: warning, explains: [upgrade, checks] },
  { rule: upgrade, asNote: notTested },
  { rule: checks, asNote: notTested },
  { rule: untestedTable, asNote: warning, explains: [unmeasuredLimits] },
  { rule: inSearches(excludedCrashes), asNote: notTested },
  { rule: inSearches(ineffectiveTolerated), asNote: notTested },
  // The notes on membership have these counts.
  { rule: inSearches(refusedChanges) },
  { rule: inSearches(ineffectiveFault), asNote: notTested },
  { rule: unmeasuredLimits, asNote: notTested },
  { rule: untestedDemands, asNote: (reason) => reason },
];

/** Runs that failed, had no verdict or were never made would have added to the evidence, so its gaps mean nothing. */
const gaps = shortfalls.map(({ rule }) => rule);
const ofSearch = [unrepeatedFinding, unjudgedPair];

/** The worst comes first. */
const entries: readonly Entry[] = [
  { rule: unexpectedViolation, verdict: "violation", explains: [...ofSearch, ...gaps] },
  { rule: expectedViolation, verdict: "as expected", explains: [...ofSearch, ...gaps] },
  { rule: brokenSetUp, verdict: "unknown", explains: [exceededLimit, furtherExceededLimits, unjudgedRuns, ...ofSearch, ...gaps] },
  { rule: interruption, verdict: "interrupted", explains: [...ofSearch, ...gaps] },
  { rule: searchCutShort, verdict: "inconclusive", explains: [...ofSearch, ...gaps] },
  { rule: missingViolation, verdict: "not found", explains: [...ofSearch, ...gaps] },
  { rule: exceededLimit, verdict: "violation", asNote: warning },
  { rule: furtherExceededLimits, verdict: "violation", asNote: warning },
  { rule: unjudgedRuns, verdict: "unknown", asNote: warning, explains: gaps },
  { rule: unconfirmedRuns, verdict: "unknown", asNote: warning, explains: gaps },
  { rule: unrepeatedFinding, verdict: "unknown", asNote: warning, explains: gaps },
  { rule: unjudgedPair, verdict: "unknown", asNote: warning, explains: gaps },
  ...shortfalls.map((entry): Entry => ({ ...entry, verdict: "inconclusive" })),
];

export interface Judgement extends Objection, Pick<Campaign, "shortfalls"> {
  readonly verdict: Campaign["verdict"];
  /** The other findings. */
  readonly notes: readonly string[];
}

/** Undefined if no rule has a finding, so that the campaign passes. */
export function applyRules(
  prepared: Prepared,
  totals: CampaignTotals,
  ending: Ending,
  observations = observationsOf(prepared, totals, ending),
): Judgement | undefined {
  const found = entries.flatMap((entry) => {
    const finding = entry.rule(prepared, totals, ending, observations);
    return finding === undefined ? [] : [{ ...entry, finding }];
  });
  const [worst, ...others] = found;
  if (worst === undefined) return undefined;
  const explained = new Set(found.flatMap(({ explains = [] }) => explains));
  const notes = others.flatMap(({ rule, asNote, finding }) => (explained.has(rule) ? [] : (asNote?.(finding.reason) ?? [])));
  const { finding, verdict } = worst;
  if (verdict === "as expected") return { ...finding, verdict, notes: [] };
  const own = found.flatMap(({ rule, finding: { code, ...rest } }) => (code && gaps.includes(rule) ? { code, ...rest } : []));
  return { ...finding, verdict, notes, ...(own.length > 0 && { shortfalls: own }) };
}
