/**
 * Leaves a run only a few of its kinds of fault. Real programs need an election timeout or more to recover from a fault, so with all
 * items of a scenario at once they would do little but start.
 */

import type { Plan } from "../../worlds/scenario.ts";
import type { Chance } from "./chance.ts";
import { type Group, withFaults } from "./groups.ts";

export const itemsPerRun = { min: 2, max: 5 } as const;

/** Removes the faults of all but a few of these groups. Other faults of the plan stay. */
export function keepFewItems(plan: Plan, groups: readonly Group[], chance: Chance): Plan {
  const kept = chance.some(groups, Math.min(groups.length, chance.between(itemsPerRun.min, itemsPerRun.max)));
  const removed = new Set(groups.flatMap((group) => (kept.includes(group) ? [] : group.faults)));
  return withFaults(
    plan,
    plan.faults.filter((fault) => !removed.has(fault)),
  );
}
