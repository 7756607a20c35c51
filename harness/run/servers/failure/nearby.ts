/**
 * Searches near a saved plan whose inputs have changed. Another build or library takes other turns under the same plan, so one run that passes
 * says little about the bug.
 */

import { describeChanges } from "../../../sim/servers/inputs.ts";
import { countOf } from "../../../text/count.ts";
import type { Scenario } from "../../../worlds/scenario.ts";
import { maxVariations, variation } from "../../failure/fingerprint.ts";
import { qualifiedCheck } from "../../failure/identity.ts";
import type { Prepared } from "../../prepared.ts";
import type { Run, Violation } from "../../run.ts";
import { runOnce } from "../../simulate.ts";

export interface NearbyTask {
  readonly kind: "nearby";
  /** An explicit scenario with `inputs`. */
  readonly scenario: Scenario;
  /** The run of its own plan, if that has been made. */
  readonly exact?: Run | undefined;
  /** Only a violation of this kind ends the search; see `qualifiedCheck`. Default: any. */
  readonly check?: string | undefined;
}

export interface NearbySearch {
  /** See `describeChanges`. Without any, no nearby run is made. */
  readonly changes: string | undefined;
  /** The verdict on the saved plan itself. */
  readonly exact: Run["verdict"];
  /** How many nearby runs were made, and how many of them passed. */
  readonly runs: number;
  readonly passed: number;
  /** The explicit scenario of the run that failed: the saved one, or the last of the nearby runs. */
  readonly found?: { readonly scenario: Scenario; readonly violation: Violation };
}

/** What has changed since this counterexample was saved, judged by a run of it. Undefined if nothing has, or it has no `inputs`. */
export function changesSince({ inputs, explicit, from }: Scenario, run: Run): string | undefined {
  // The seeds around a regression are not the saved run.
  const isSavedRun = explicit !== undefined && (from ?? explicit.seed) === explicit.seed;
  return isSavedRun && inputs !== undefined && run.inputs !== undefined ? describeChanges(inputs, run.inputs) : undefined;
}

export function searchNearby(prepared: Prepared, task: NearbyTask): NearbySearch {
  const { scenario } = prepared;
  const isWanted = (violation: Violation | undefined): violation is Violation =>
    violation !== undefined && (task.check ?? qualifiedCheck(violation)) === qualifiedCheck(violation);
  const exact = task.exact ?? runOnce(prepared, scenario.explicit!.seed);
  const search = { changes: changesSince(scenario, exact), exact: exact.verdict, runs: 0, passed: 0 };
  if (isWanted(exact.violation)) return { ...search, found: { scenario, violation: exact.violation } };
  if (search.changes === undefined || exact.unknownCode === "cannot-host") return search;
  while (search.runs < maxVariations.costly) {
    // A violation here is reported, and correct code need not survive a longer fault.
    const varied = variation(prepared, ++search.runs, { keepsFaultsShort: true });
    const { seed } = varied.scenario.explicit!;
    const { verdict, violation, inputs } = runOnce(varied, seed);
    if (verdict === "valid") search.passed++;
    if (!isWanted(violation)) continue;
    const from = scenario.from === undefined ? {} : { from: seed };
    return { ...search, found: { scenario: { ...varied.scenario, ...from, inputs }, violation } };
  }
  return search;
}

/** Why a saved plan that passes with changed inputs shows too little; undefined if the search supports that pass, or has found a failure. */
export function whyUnsearched(search: NearbySearch | undefined): string | undefined {
  const consequence = "and a single run with changed inputs shows too little";
  if (search === undefined) return `the search near the saved plan did not finish, ${consequence}`;
  const hasNoPass = search.runs > 0 && search.passed === 0 && search.found === undefined;
  return hasNoPass ? `no run near the saved plan passed, ${consequence}` : undefined;
}

export const changesNote = (changes: string): string => `changed since this counterexample was saved: ${changes}`;

/** What a search has shown, as a sentence without its full stop. */
export function describeSearch({ exact, runs, passed, found }: NearbySearch): string {
  const saved = { valid: "passes", unknown: "has no verdict", invalid: "fails in another way" }[exact];
  if (runs === 0) return `the saved plan ${found === undefined ? saved : `still violates ${found.violation.check}`}`;
  if (found !== undefined)
    return `the saved plan ${saved}, but nearby run ${runs} of ${maxVariations.costly}, which has other timing, violates ${found.violation.check}`;
  const others = passed === runs ? "" : `; the others had no verdict or failed in another way`;
  const nearby = `${passed} of ${countOf(runs, "nearby run")} with other timing passed${others}`;
  return `the saved plan ${saved}, and ${nearby}`;
}
