/**
 * Leaves a run only a few of its kinds of fault. Real programs need an election timeout or more to recover from a fault, so with all
 * items of a scenario at once they would do little but start.
 */

import type { Plan } from "../../worlds/scenario.ts";
import type { Chance } from "../common/chance.ts";
import type { PlanContext } from "../common/context.ts";
import { type Group, withFaults } from "../common/groups.ts";
import { crowds } from "./swarm.ts";

const itemsPerRun = { min: 2, max: 5 } as const;
/** One seed in so many has only delays of goroutines. A race within a node needs requests that meet, which outages prevent. */
const onlyDelaysEvery = 5;

/** Removes the faults of the other groups. Faults that are in no group stay. */
function keepGroups(plan: Plan, groups: readonly Group[], kept: readonly Group[]): Plan {
  const removed = new Set(groups.flatMap((group) => (kept.includes(group) ? [] : group.faults)));
  return withFaults(
    plan,
    plan.faults.filter((fault) => !removed.has(fault)),
  );
}

/** Keeps a few of these groups, chosen at random. */
export function keepFewItems(plan: Plan, groups: readonly Group[], chance: Chance): Plan {
  return keepGroups(plan, groups, chance.some(groups, Math.min(groups.length, chance.between(itemsPerRun.min, itemsPerRun.max))));
}

/** Keeps those of the groups that only delay goroutines, and makes them frequent. Undefined for most seeds, and if there are none. */
export function onlyDelays(
  context: PlanContext,
  plan: Plan,
  groups: readonly Group[],
  chance: Chance,
  seed: number,
): Plan | undefined {
  const delays = groups.filter(
    ({ item }) => context.traits(item.fault).delaysGoroutines === true && !("inside" in Object(item.item)),
  );
  if (seed % onlyDelaysEvery !== 0 || delays.length === 0) return undefined;
  return crowds(context, keepGroups(plan, groups, delays), chance, { leftOut: 0, asGenerated: 0, short: false });
}
