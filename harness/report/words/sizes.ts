/** How large a counterexample is, and how much of the run shrinking removed. */

import type { Failure } from "../../campaign/campaign.ts";
import { count } from "./text.ts";

/** Whether shrinking ran out of budget or was interrupted. */
export function endedEarly({ shrinkRuns, minimal, cutShort = !minimal }: Failure): boolean {
  return shrinkRuns > 0 && cutShort;
}

/** Whether a search has scheduled its requests step by step. Such a failure is small as it is, so reports say nothing of shrinking. */
export function isFromSearch({ shrinkRuns, minimal, unconfirmed }: Failure): boolean {
  return unconfirmed === true || (shrinkRuns === 0 && minimal);
}

/** "plus 18 final requests", if any were sent before the violation. They may be what makes it. */
export function finalRequestsOf({ finalRequests }: Pick<Failure["after"], "finalRequests">): string[] {
  return finalRequests === undefined ? [] : [`plus ${count(finalRequests, "final request")}`];
}

/** "5 nodes -> 3, 47 operations -> 2, 9 faults -> 2, in 212 runs". */
export function sizes(failure: Failure): string {
  const { before, after, shrinkRuns } = failure;
  if (isFromSearch(failure)) {
    const size = `${count(after.nodes, "node")}, ${count(after.operations, "operation")}`;
    return failure.unconfirmed === true ? `${size}; not replayed, because the search was interrupted` : size;
  }
  if (shrinkRuns === 0) {
    const all = [count(after.nodes, "node"), count(after.operations, "operation"), count(after.faults, "fault")];
    return [...all, ...finalRequestsOf(after), "not shrunk"].join(", ");
  }
  const step = (from: number, to: number, noun: string): string => `${count(from, noun)} -> ${to}`;
  const all = [
    step(before.nodes, after.nodes, "node"),
    step(before.operations, after.operations, "operation"),
    step(before.faults, after.faults, "fault"),
    ...finalRequestsOf(after),
    `in ${count(shrinkRuns, "run")}`,
  ].join(", ");
  return endedEarly(failure) ? `${all} (not minimal: shrinking was stopped early)` : all;
}
