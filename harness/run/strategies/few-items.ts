/**
 * Leaves a run only a few of its kinds of fault. Real programs need an election timeout or more to recover from a fault, so with all
 * items of a scenario at once they would do little but start.
 */

import type { Plan } from "../../worlds/scenario.ts";
import type { Chance } from "./chance.ts";
import { type Group, withFaults } from "./groups.ts";
import type { Site } from "./strategy.ts";
import { crowds } from "./swarm.ts";

export const itemsPerRun = { min: 2, max: 5 } as const;
/** One seed in so many has only delays of goroutines. A race within a node needs requests that meet, which outages prevent. */
const onlyDelaysEvery = 5;

/** Removes the faults of the other groups. Faults that are in no group stay. */
function keep(plan: Plan, groups: readonly Group[], kept: readonly Group[]): Plan {
  const removed = new Set(groups.flatMap((group) => (kept.includes(group) ? [] : group.faults)));
  return withFaults(
    plan,
    plan.faults.filter((fault) => !removed.has(fault)),
  );
}

/** Keeps a few of these groups, chosen at random. */
export function keepFewItems(plan: Plan, groups: readonly Group[], chance: Chance): Plan {
  return keep(plan, groups, chance.some(groups, Math.min(groups.length, chance.between(itemsPerRun.min, itemsPerRun.max))));
}

/**
 * Keeps the groups that damage stored data, and one or two others. Undefined for a third of the runs, and if there are none. A server has
 * many kinds of file, so damage needs more runs than other faults, and it shows only after a restart or an election.
 */
export function keepDamage(site: Site, plan: Plan, groups: readonly Group[], chance: Chance): Plan | undefined {
  const damaging = groups.filter(({ item }) => site.traits(item.fault).destroysState === true);
  if (damaging.length === 0 || chance.odds(33)) return undefined;
  const others = groups.filter((group) => !damaging.includes(group));
  return keep(plan, groups, [...damaging, ...chance.some(others, Math.min(others.length, chance.between(1, 2)))]);
}

/** Keeps those of the groups that only delay goroutines, and makes them frequent. Undefined for most seeds, and if there are none. */
export function onlyDelays(site: Site, plan: Plan, groups: readonly Group[], chance: Chance, seed: number): Plan | undefined {
  const delays = groups.filter(
    ({ item }) => site.traits(item.fault).delaysGoroutines === true && !("inside" in Object(item.item)),
  );
  if (seed % onlyDelaysEvery !== 0 || delays.length === 0) return undefined;
  return crowds(site, keep(plan, groups, delays), chance, { leftOut: 0, asGenerated: 0, short: false });
}
