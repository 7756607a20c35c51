/**
 * Runs that are about damaged files. A server has many kinds of file, so damage needs more runs than other faults. It shows only when the
 * server reads the file, and then perhaps only after an election or a periodic cleanup.
 */

import type { Plan } from "../../../worlds/scenario.ts";
import type { Chance } from "../chance.ts";
import { keepGroups } from "../few-items.ts";
import { type Group, groupFaults, withFaults } from "../groups.ts";
import type { Site } from "../strategy.ts";
import { crowds, repeatDensely } from "../swarm.ts";
import { membersOf } from "./aim.ts";

/** Repeats the damage of `tolerated`, and keeps up to three other items. Undefined for a third of the runs, and if it has no damage. */
export function withMostlyDamage(site: Site, plan: Plan, chance: Chance): Plan | undefined {
  // Every item of `tolerated` repeats.
  const damaging = site.scenario.faults.filter(
    (item): item is Group["item"] => item.isOptional === true && site.traits(item.fault).destroysState === true,
  );
  if (damaging.length === 0 || chance.odds(33)) return undefined;
  const { groups } = groupFaults(site, plan);
  const others = groups.filter(({ item }) => !damaging.includes(item));
  const kept = chance.some(others, Math.min(others.length, chance.between(1, 3)));
  const rest = crowds(site, keepGroups(plan, groups, kept), chance, { leftOut: 0, asGenerated: 50, short: true });

  // A server that is restarted with each damage hardly ever leads, so some runs lack that item.
  const chosen = chance.some(damaging, chance.between(1, damaging.length));
  const damage = chosen.flatMap((item) => repeatDensely(site, { item, faults: [] }, plan.healAtUs, chance, true));
  // Damage to more servers than the cluster tolerates would be left out.
  const nodes = [chance.pick(membersOf(site.scenario))];
  // Early damage leaves time for its consequences.
  const speedup = chance.pick([1, 1, 4]);
  const aimed = damage.map((one) => ({ ...one, atUs: Math.floor(one.atUs / speedup), params: { ...one.params, nodes } }));
  return withFaults(rest, [...rest.faults, ...aimed]);
}
