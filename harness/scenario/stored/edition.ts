/** The edition identifies the rules by which a plan runs. Saved runs, journals and ledgers record the edition that wrote them. */

import type { Scenario } from "../../worlds/scenario.ts";

/** Raise it once per release if seeds or plans give other runs than in the previous release. */
export const edition = 15;

/** The edition of 0.13.0. Counterexamples up to that release do not state theirs, so this number stands for all of them. */
export const lastUnstatedEdition = 14;

/** Marks an explicit scenario, before it is saved, as one whose run has violated `check` in this edition. */
export function withViolatedCheck(explicit: Scenario, check: string): Scenario {
  return { ...explicit, edition, violated: check };
}

/** The check that a counterexample or a regression violated when it was saved, if that is known. */
export function statedCheck({ recorded, violated }: Scenario): string | undefined {
  return recorded?.violated ?? violated;
}

/**
 * Whether this is a failure that another edition has saved, so that a pass of its plan does not show a fix. A plan that was written by hand
 * has neither an edition nor a check, and a run of `--last-failed` is followed by its failing seeds anyway.
 */
export function isFromOtherEdition(scenario: Scenario): boolean {
  const { explicit, recorded } = scenario;
  const isSaved =
    (scenario.edition ?? statedCheck(scenario) ?? recorded?.scenario) !== undefined && recorded?.isLastFailed !== true;
  return explicit !== undefined && scenario.edition !== edition && isSaved;
}
