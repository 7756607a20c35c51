/** The longest outage of a run. */

import { isCrash } from "../faults/fault.ts";
import type { Plan } from "./scenario.ts";
import type { Setup } from "./world.ts";

/** The longest time for which one fault kept a server down or cut off, in µs. `firstEffectsUs`: when each fault first had an effect. */
export function longestOutageOf(
  { faults }: Pick<Setup, "faults">,
  plan: Plan,
  firstEffectsUs: ReadonlyMap<string, number>,
): number {
  let longestUs = 0;
  for (const { id, fault, forUs = Number.POSITIVE_INFINITY } of plan.faults) {
    const { traits = {}, lasts } = faults.get(fault)!;
    const fromUs = firstEffectsUs.get(id);
    if (fromUs === undefined || lasts === "moment" || !(isCrash(traits) || traits.isolatesNode === true)) continue;
    longestUs = Math.max(longestUs, Math.min(forUs, plan.healAtUs - fromUs));
  }
  return longestUs;
}
