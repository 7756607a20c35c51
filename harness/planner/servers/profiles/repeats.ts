/** Chooses the later seeds that repeat the standard disruptions, which gives each row several samples. */

import type { DisruptionPlan } from "../../../worlds/scenario.ts";
import type { AppFacts } from "./app-facts.ts";

/** The table is repeated so many times. All later seeds belong to the search. */
const rounds = 2;
/** Before each repeated run, the search does so many times the work of that run. */
const searchFactor = 12;
/** A row with its rest takes about this much. */
const perRow = { seconds: 30, operations: 80, restarts: 1.5 } as const;

/** Returns the distance between two repeating seeds. `searchRunUs` is the mean work of another run. */
export function repeatInterval(runs: DisruptionPlan["runs"], costs: AppFacts["costs"], searchRunUs: number): number {
  const { bootUs, idleUs, operationUs, restartUs } = costs;
  const rowUs = perRow.seconds * idleUs + perRow.operations * operationUs + perRow.restarts * restartUs;
  const runUs = bootUs + (rowUs * runs.flat().length) / Math.max(1, runs.length);
  return 1 + Math.ceil(searchFactor * Math.max(1, runUs / searchRunUs));
}

/**
 * Says whether a seed repeats one of the table's `runCount` runs. `earlier` is the number of lower
 * seeds that have had such a run. The seed must not be one of the first `runCount`.
 */
export function repeatOf(seed: number, runCount: number, interval: number): { isRepeat: boolean; earlier: number } {
  const repeatsUpTo = (last: number): number => Math.min(rounds * runCount, Math.floor(Math.max(0, last - runCount) / interval));
  const before = repeatsUpTo(seed - 1);
  return { isRepeat: repeatsUpTo(seed) > before, earlier: runCount + before };
}
