/** Lets time pass in *rounds*, in each of which every poll runs at most once. hosts/nodejs/polls.ts explains how. */

import type { Cluster } from "../../../../sim/index.ts";
import type { DriverContext } from "../../../run-driver.ts";

export const secondUs = 1_000_000;
export const minuteUs = 60 * secondUs;
export const hourUs = 60 * minuteUs;
export const dayUs = 24 * hourUs;
/** The polls of an executable are not held, so a long round can be costly. */
const maxEvents = 3_000;

/**
 * Runs the cluster for at least `forUs`, unless that takes many events. Rounds end at multiples of their length on the servers' wall
 * clock, because schedules favour those times. Returns whether any server has a poll that can be held.
 */
export function lingerInRounds(cluster: Cluster, context: DriverContext, forUs: number, roundUs: number): boolean {
  const [endUs, endEvents] = [cluster.nowUs + forUs, cluster.events + maxEvents];
  const isCheap = (): boolean => cluster.events < endEvents && cluster.stop === undefined;
  let hasPolls = false;
  while (cluster.nowUs < endUs && isCheap()) {
    // Rounds without an event are left out.
    const fromUs = Math.max(cluster.nowUs, Math.min(cluster.nextEventUs, endUs - 1));
    const roundEndUs = fromUs + roundUs - ((context.wallClockAtStartUs + fromUs) % roundUs);
    hasPolls = context.holdPolls(roundEndUs - cluster.nowUs);
    for (let stepUs = secondUs; cluster.nowUs < roundEndUs && isCheap(); stepUs *= 2)
      cluster.linger(Math.min(stepUs, roundEndUs - cluster.nowUs));
  }
  context.holdPolls(undefined);
  return hasPolls;
}
