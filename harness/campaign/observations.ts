/** Applies the table of observations (observations/results.ts) to a campaign: to those of its runs, and to what only all runs together show. */

import { unracedWrites } from "../check/coverage.ts";
import { classOf } from "../observations/allow.ts";
import { observationRows } from "../observations/codes/index.ts";
import type { Observation } from "../observations/observation.ts";
import { neverSucceeded } from "../run/metrics/operation-kinds.ts";
import type { Prepared } from "../run/prepared.ts";
import { claimsWithoutFaults, untestedRejoin } from "./claims.ts";
import { campaignKindOf } from "./kinds.ts";
import { uncheckedResponses } from "./rules/checks.ts";
import type { CampaignObservation, Ending } from "./rules/rule.ts";
import { limitsWithoutValue, unfinishedChanges } from "./tested.ts";
import type { CampaignTotals } from "./totals.ts";
import { uncheckedWork } from "./unchecked-work.ts";

/** Each finds what the scenario demands and no run has tested. A failure is always observed by a run, so that its seed repeats it. */
const finders: readonly ((prepared: Prepared, totals: CampaignTotals, ending: Ending) => readonly Observation[])[] = [
  (_, { operationKinds }) => neverSucceeded(operationKinds),
  ({ scenario }, totals) => claimsWithoutFaults(scenario, totals),
  ({ scenario }, totals) => untestedRejoin(scenario, totals),
  limitsWithoutValue,
  uncheckedResponses,
  unfinishedChanges,
  ({ scenario }, { observations }) => uncheckedWork(scenario, observations.data()),
  ({ scenario }, { coverage }) =>
    coverage === undefined || scenario.require.exercisedPpm !== undefined ? [] : unracedWrites(coverage),
  (prepared, totals, ending) => campaignKindOf(prepared).untestedDemands(prepared, totals, ending),
];

/** A replay, a regression and a single seed repeat a given run, and are not meant to test all that their scenario demands. */
function isSearch({ scenario }: Prepared, { asked }: Ending): boolean {
  return scenario.explicit === undefined && scenario.regression !== true && asked !== 1;
}

/** Those of the most runs come first. */
export function observationsOf(prepared: Prepared, totals: CampaignTotals, ending: Ending): CampaignObservation[] {
  const { scenario } = prepared;
  // A run that fails or has no verdict may end early, so the gaps of its campaign mean nothing.
  const hasGaps = scenario.expect.kind === "valid" && totals.counts.valid === totals.runs && totals.runs > 0;
  const ofAllRuns = hasGaps
    ? finders.flatMap((find) => find(prepared, totals, ending)).map((one) => ({ ...one, times: 0, runs: 0 }))
    : [];
  return [...totals.observations.data(), ...ofAllRuns].map((one): CampaignObservation => {
    const observed = classOf(one, scenario.allow);
    if (observed !== "untested") return { ...one, class: observed };
    const isJudged = isSearch(prepared, ending) || observationRows[one.code].judgesSingleRun === true;
    // What only some runs have left untested was tested by the others.
    const isUntested = hasGaps && isJudged && (one.runs === 0 || one.runs === totals.runs);
    return isUntested ? { ...one, class: "untested", isInReason: true } : { ...one, class: "gap" };
  });
}
