/** Runs the search of a workload under a time limit, before any seed. */

import type { Coverage } from "../check/coverage.ts";
import type { Observation } from "../observations/observation.ts";
import { type Prepared, withoutPlantedBug } from "./prepared.ts";
import { rerunsOf } from "./reruns.ts";
import { record } from "./simulate.ts";
import { watchingRuns } from "./watchers.ts";

export interface Searched {
  readonly coverage: Coverage;
  readonly notes: readonly string[];
  readonly observations?: readonly Observation[];
  /** For the other tasks of the campaign: see `Reruns.share`. It may contain secrets, so it never leaves the process. */
  readonly shared: Map<string, unknown>;
}

/** Undefined if the workload has no search. `seed` chooses the cluster, where its size varies. */
export function searchUntil(
  prepared: Prepared,
  seed: number,
  isOutOfTime: () => boolean,
  onlyDiscovers = false,
): Searched | undefined {
  const shared = new Map<string, unknown>();
  const reruns = rerunsOf(withoutPlantedBug(prepared), record, { seed, plan: { operations: [], faults: [], healAtUs: 0 } });
  const result = watchingRuns({ isOutOfTime, shared }, () => prepared.workload.search?.(reruns, onlyDiscovers));
  return result && { coverage: result.coverage, notes: result.notes, observations: result.observations, shared };
}
