/** Checks that a service bears the pace of the requests while there is no fault. */

import { describeCalmFailures } from "../../../check/checkers/liveness.ts";
import { showsEndedSession } from "../../../check/servers/requests.ts";
import type { Cluster } from "../../../sim/index.ts";
import type { Setup } from "../../world.ts";
import { hasFailed, Sender } from "./sender.ts";

/** These first requests may fail, while workers and pools start on demand. */
const warmUpRequests = 16;
/** This exceeds the common rate limit of 100 requests in a period. */
const judgedRequests = 100;
const enoughFailures = 8;

/** Returns a sentence if any request fails. `mask` hides the secrets in its error. */
export function findCalmFailures(setup: Setup, cluster: Cluster, mask = (text: string): string => text): string | undefined {
  const warmUp = new Sender(setup, cluster);
  while (cluster.stop === undefined && warmUp.sent.length < warmUpRequests) warmUp.sendNext();
  warmUp.awaitResponses();
  const sender = new Sender(setup, cluster);
  while (cluster.stop === undefined && sender.sent.length < judgedRequests) {
    if (sender.sent.filter(hasFailed).length >= enoughFailures) break;
    sender.sendNext();
  }
  sender.awaitResponses();
  // The session of each client may expire once.
  const expiries = sender.sent.filter(showsEndedSession);
  const haveExpired = new Set(expiries.map(({ client }) => client.id)).size === expiries.length;
  const failed = sender.sent.filter((one) => hasFailed(one) && !(haveExpired && expiries.includes(one)));
  if (failed.length === 0 || cluster.firstEffectsUs.size > 0) return undefined;
  const counts = `${failed.length} of ${sender.sent.length} requests failed without any fault`;
  return describeCalmFailures(counts, mask(failed.at(-1)!.reason ?? ""));
}
