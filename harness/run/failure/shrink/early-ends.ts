/**
 * Recovers from candidates that have failed only because they ended early.
 *
 * A candidate of the workload `edits` ends when its replicas have shown the same wrong state for ten seconds, as the settle time may be many
 * minutes. A library that backs off for a minute looks the same, so shrinking may slide from the bug to a plan that is only slow to
 * recover. The result's full run shows that, and also how long the recovery takes. Candidates then wait twice as long, and the search goes
 * back to the last accepted candidate that still fails.
 */

import type { Run } from "../../run.ts";
import { runOnce } from "../../simulate.ts";
import { preparedFor, type Search, type ShrinkCheckpoint, sameFailure } from "./search.ts";

/** `full`: the full run of the best candidate, which has not failed like it. Returns false if a longer wait does not explain that. */
export function waitLonger(search: Search, full: Run): boolean {
  const { prepared, accepted } = search;
  const stuckUs = 2 * (full.settledUs ?? 0);
  if (prepared.workload.isLocal !== true || stuckUs <= search.stuckUs || search.over) return false;
  search.stuckUs = stuckUs;
  const failing = (index: number): ShrinkCheckpoint | undefined => {
    const candidate = accepted[index]!;
    const options = { plan: candidate.plan, reuses: "run", ...search.ending } as const;
    const found = runOnce(preparedFor(prepared, candidate), candidate.networkSeed, options);
    search.runs++;
    return sameFailure(found.violation, search.run.violation) ? { candidate, found } : undefined;
  };
  let [low, high] = [0, accepted.indexOf(search.best)];
  if (high < 0 || failing(high) !== undefined) return false;
  let last: ShrinkCheckpoint | undefined;
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    const place = failing(middle);
    if (place === undefined) high = middle;
    else [low, last] = [middle, place];
  }
  last ??= failing(0);
  if (last === undefined) return false;
  accepted.length = low + 1;
  search.restartFrom(last);
  return true;
}
