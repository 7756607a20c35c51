/** The edition identifies the rules by which a plan runs. Saved runs, journals and ledgers record the edition that wrote them. */

import type { Scenario } from "../../worlds/scenario.ts";

/** Raise it once per release if seeds or plans give other runs than in the previous release. */
export const edition = 15;

/** Marks an explicit scenario, before it is saved, as one whose run has violated `check` in this edition. */
export function withViolatedCheck(explicit: Scenario, check: string): Scenario {
  return { ...explicit, edition, violated: check };
}
