/** The sentences about the search of reproduce.ts. None has a full stop. */

import { edition, lastUnstatedEdition, statedCheck } from "../../scenario/stored/edition.ts";
import { countOf } from "../../text/count.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { Reproduction } from "./reproduce.ts";

export const changesNote = (changes: string): string => `changed since this counterexample was saved: ${changes}`;

/** For a saved failure of another edition. */
export function editionNote(saved: Scenario): string {
  const isNewer = (saved.edition ?? 0) > edition;
  const editions = (saved.edition ?? 0) <= lastUnstatedEdition ? "0.13.0 or earlier" : `edition ${saved.edition}`;
  const check = statedCheck(saved);
  const what = check === undefined ? "" : ` as a violation of ${check}`;
  return `saved by ${isNewer ? "a later" : "an earlier"} version of seedquake (${editions})${what}, and run under the rules of edition ${edition}`;
}

/** What a search has shown. */
export function describeSearch({ exact, variations, seeds, passed, found }: Reproduction): string {
  if (found?.stage === "plan") return `the saved plan still violates ${found.violation.check}`;
  const saved = `the saved plan ${{ valid: "passes", unknown: "has no verdict", invalid: "fails in another way" }[exact]}`;
  if (found !== undefined) {
    const run =
      found.stage === "seed" ? `seed ${found.number} of its scenario` : `variation ${found.number}, which has other timing,`;
    return `${saved}, but ${run} violates ${found.violation.check}`;
  }
  const runs = variations + seeds;
  if (runs === 0) return saved;
  const kinds = [
    ...(variations > 0 ? [countOf(variations, "variation")] : []),
    ...(seeds > 0 ? [`${countOf(seeds, "seed")} of its scenario`] : []),
  ];
  const others = passed === runs ? "" : "; the others had no verdict or failed in another way";
  return `${saved}, and ${passed} of ${countOf(runs, "further run")} passed (${kinds.join(" and ")})${others}`;
}

/** Why a saved plan that passes shows too little. Undefined if the search supports that pass, or has found a failure. */
export function whyUnsearched(search: Reproduction | undefined): string | undefined {
  const consequence = "and its own run shows too little";
  if (search === undefined) return `the search from the saved plan did not finish, ${consequence}`;
  const hasNoPass = search.variations > 0 && search.passed === 0 && search.found === undefined;
  return hasNoPass ? `no variation of the saved plan passed, ${consequence}` : undefined;
}
