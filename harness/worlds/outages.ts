/** When the faults of a run began to disturb it, its longest outage, and the time to recover from a long one. */

import { isCrash } from "../faults/fault.ts";
import type { Plan, Scenario } from "./scenario.ts";
import type { Setup } from "./world.ts";

/** The longest time for which one fault kept a server down or cut off, or held its messages, in µs. `firstEffectsUs`: when each fault first had an effect. */
export function longestOutageOf(
  { faults }: Pick<Setup, "faults">,
  plan: Plan,
  firstEffectsUs: ReadonlyMap<string, number>,
  { countsPauses = false } = {},
): number {
  let longestUs = 0;
  for (const { id, fault, forUs = Number.POSITIVE_INFINITY } of plan.faults) {
    const { traits = {}, lasts } = faults.get(fault)!;
    const fromUs = firstEffectsUs.get(id);
    const isOut = isCrash(traits) || traits.recreatesNode === true || traits.isolatesNode === true || traits.holdsLinks === true;
    const counts = isOut || (countsPauses && fault === "pause");
    if (fromUs === undefined || lasts === "moment" || !counts) continue;
    longestUs = Math.max(longestUs, Math.min(forUs, plan.healAtUs - fromUs));
  }
  return longestUs;
}

/** When each fault first had an effect, in µs. Faults that the ordinary network could have made do not count. */
export function firstEffects(
  { faults }: Pick<Setup, "faults">,
  plan: Plan,
  firstEffectsUs: ReadonlyMap<string, number> = new Map(),
): readonly number[] {
  const ordinary = new Set(plan.faults.filter(({ fault }) => faults.get(fault)?.ordinary).map(({ id }) => id));
  return [...firstEffectsUs].filter(([id]) => !ordinary.has(id)).map(([, atUs]) => atUs);
}

/**
 * The scenario with the time to recover that this plan gets. A server with exponential backoff
 * may wait as long as its attempts have failed, or twice as long with jitter or a factor of 3.
 * The time depends on the heal, so that it shrinks with the plan.
 */
export function withSettleOf(scenario: Scenario, plan: Plan): Scenario {
  return plan.longOutage === undefined ? scenario : { ...scenario, settleUs: scenario.settleUs + extraSettleUs(plan) };
}

/** Undoes `withSettleOf`. */
export function withoutSettleOf(scenario: Scenario, plan: Plan): Scenario {
  return plan.longOutage === undefined ? scenario : { ...scenario, settleUs: scenario.settleUs - extraSettleUs(plan) };
}

function extraSettleUs({ longOutage, healAtUs }: Plan): number {
  return Math.ceil((2 * healAtUs + longOutage!.timerUs) / 1_000_000) * 1_000_000;
}
