/**
 * Some runs watch restarted Linux servers for a minute at least, and then send them requests. Heartbeats make that costly, so the other runs
 * end their watch after a number of events.
 */

import { isFinalRequest } from "../../check/final-requests.ts";
import type { NodeId } from "../../protocol.ts";
import type { Cluster } from "../../sim/index.ts";
import { type FinalRequestOptions, FinalRequests, type LateRequests } from "../final-requests.ts";
import type { Setup } from "../world.ts";

export const longWatchUs = 60_000_000;

/** Repeats the final requests in a system that has already passed them. */
export function sendFinalRequestsAgain(
  setup: Setup,
  cluster: Cluster,
  restarted: readonly NodeId[],
  options: Pick<FinalRequestOptions, "mayRecoverSlowly" | "hasViolation" | "restartedByUs">,
): LateRequests {
  // Every round so far has sent at least one request.
  const firstRound = cluster.operations.filter(isFinalRequest).length + 1;
  const late = new FinalRequests(setup, cluster, { ...options, isHosted: true, firstRound }).sendLate(restarted);
  cluster.goOn();
  return late;
}
