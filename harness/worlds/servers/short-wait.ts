/** A shorter wait for the recovery after the heal, which tells cheaply whether a run looks like a stall that is known already. */

import { type Healthy, recoveryLimitUs } from "../../sim/servers/health.ts";

/** Until it expires, the run is exactly the one with the full wait. Afterwards it has no verdict. */
export interface ShortWait {
  hasExpired: boolean;
}

interface Waiting {
  readonly healthy?: Healthy | undefined;
  readonly shortWait?: ShortWait | undefined;
}

/** In place of `slowRecoveryUs`. */
const shortRecoveryUs = 15_000_000;

/** The `recoveryLimitUs` of this run, in µs. `waitedUs`: see `Cluster.earlierWaitUs`. */
export function waitLimitUs({ healthy, shortWait }: Waiting, settleUs: number, waitedUs = 0): number {
  const wholeUs = recoveryLimitUs(0, healthy);
  const leftUs = Math.max(wholeUs - waitedUs, wholeUs / 4, settleUs);
  return Math.min(leftUs, recoveryLimitUs(settleUs, healthy, shortWait && shortRecoveryUs));
}

/** Call it whenever a wait has lasted as long as `waitLimitUs` allows. */
export function noteExpiry({ shortWait }: Waiting): void {
  if (shortWait !== undefined) shortWait.hasExpired = true;
}
