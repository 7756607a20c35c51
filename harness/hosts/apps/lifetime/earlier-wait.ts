/** Finds how long clients have already waited for a system before the heal, which counts towards the time that it has to recover. */

import { slowRecoveryUs } from "../../../sim/servers/health.ts";

/** Without requests for so long, a system may have had no occasion to recover. In µs. */
const longestPauseUs = 10_000_000;

/**
 * In µs: the time for which requests have been sent without a pause since the last fault or restart, which was at `calmSinceUs`. It is 0 if that
 * is as short as the end of an ordinary plan. `sentUs`: when each request was sent, in order.
 */
export function earlierWaitUs(nowUs: number, calmSinceUs: number, sentUs: readonly number[]): number {
  const times = [calmSinceUs, ...sentUs.filter((atUs) => atUs > calmSinceUs), nowUs];
  const afterPause = times.findLast((atUs, i) => i > 0 && atUs - times[i - 1]! > longestPauseUs);
  const waitedUs = nowUs - (afterPause ?? calmSinceUs);
  // Messages state it.
  return waitedUs < slowRecoveryUs / 2 ? 0 : Math.floor(waitedUs / 1_000_000) * 1_000_000;
}
