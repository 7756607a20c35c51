/** Plans the final edits of the workload `edits`: one on each replica, after the replicas have agreed. See workloads/edits/end-phase.ts. */

import type { PlanContext } from "./common/context.ts";
import { measureIdleScale } from "./common/idle-scale.ts";

/** One seed in eight waits first, so that subscriptions and tokens can expire. It is not the seed of another special run in a short campaign. */
const waits = { every: 8, firstSeed: 6, lengthsUs: [180_000_000, 330_000_000] };
/** The wait may cost as much as this many runs. */
const maxCost = 4;

/** Returns the time between the agreement and the final edits of a seed, in µs. */
export function finalEditsPlanner(context: PlanContext): (seed: number) => number {
  const { limits, observe, old } = context.scenario;
  // Limits, alerts and rollouts are written for the durations that the scenario states.
  if (limits.length > 0 || (observe ?? old) !== undefined) return () => 0;
  return (seed) => {
    if (seed % waits.every !== waits.firstSeed) return 0;
    const wantedUs = waits.lengthsUs[Math.floor(seed / waits.every) % waits.lengthsUs.length]!;
    return Math.min(wantedUs, measureIdleScale(context).affordableUs(maxCost));
  };
}
