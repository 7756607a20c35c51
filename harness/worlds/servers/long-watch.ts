/**
 * Some runs watch restarted Linux servers for a minute at least, and then send them requests. Heartbeats make that costly, so the other runs
 * end their watch after a number of events.
 */

import { isFinalRequest } from "../../check/final-requests.ts";
import { latestFormat, legacyOf } from "../../compat/formats.ts";
import type { NodeId } from "../../protocol.ts";
import type { Cluster } from "../../sim/index.ts";
import { type FinalRequestOptions, FinalRequests, type LateRequests } from "../final-requests.ts";
import type { Setup } from "../world.ts";
import { isOneIn } from "./first-start.ts";

export const longWatchUs = 60_000_000;

/** The first seeds have the long watch, and one in so many of the later ones. */
const seeds = { first: 3, oneIn: 8 } as const;

/** Whether some runs of this system have the long watch. Its description must then cover as long a time. */
export function hasLongWatches({ protocol, format = latestFormat }: Pick<Setup, "protocol" | "format">): boolean {
  return protocol.world?.hasCompleteServers === true && !legacyOf(format).briefWatches;
}

/** `seed`: that of the run's randomness, which a counterexample keeps. */
export function hasLongWatch(setup: Pick<Setup, "protocol" | "format">, seed: number): boolean {
  return hasLongWatches(setup) && ((seed >= 1 && seed <= seeds.first) || isOneIn(seeds.oneIn, setup, seed));
}

/** Repeats the final requests in a system that has already passed them. */
export function sendFinalRequestsAgain(
  setup: Setup,
  cluster: Cluster,
  restarted: readonly NodeId[],
  options: Pick<FinalRequestOptions, "mayRecoverSlowly" | "hasViolation" | "restartedByUs">,
): LateRequests {
  // Every round so far has sent at least one request.
  const firstRound = cluster.operations.filter(isFinalRequest).length + 1;
  const firstEffectUs = (): number => Math.min(...cluster.firstEffectsUs.values());
  const late = new FinalRequests(setup, cluster, { ...options, isHosted: true, firstEffectUs, firstRound }).sendLate(restarted);
  cluster.goOn();
  return late;
}
