/**
 * Makes some outages longer, and lets some servers stay away for good. Scenarios draw outages of a second or two, which the heal ends. They do not
 * show what a server forgets or gives up after a longer time, nor whether a majority can go on alone.
 */

import type { PlannedFault, Traits } from "../../faults/fault.ts";
import type { Plan } from "../../scenario/scenario.ts";
import type { Chance } from "./chance.ts";
import { findRepeatingItems, isCrash } from "./deviations.ts";
import { groupFaults, withFaults } from "./groups.ts";
import { givesOrders } from "./orders.ts";
import type { Site } from "./strategy.ts";

/**
 * Bounds for a long outage. The minimum applies if the servers' timers are shorter; the maximum limits the cost of a
 * run.
 */
const leastUs = 1_000_000;
const mostUs = 30_000_000;

/** Whether a node is out of reach meanwhile. */
const isOutage = (traits: Traits): boolean => isCrash(traits) || traits.isolatesNode === true || traits.delaysMessages === true;

/** Extends one outage to outlast every timer of the servers, and delays the heal until it ends. An app has only the outages that its scenario draws. */
export function extendOutage(site: Site, plan: Plan, chance: Chance): Plan {
  const { groups } = groupFaults(site, plan);
  const outages = groups
    .filter(({ item }) => isOutage(site.traits(item.fault)))
    .flatMap(({ faults }) => faults.filter(({ forUs }) => forUs !== undefined));
  if (outages.length === 0 || site.hasMachines === true) return plan;
  const { moment: _, ...outage } = chance.pick(outages);
  const timerUs = Math.min(mostUs / 2, Math.max(leastUs, site.profile().longestTimerUs));
  const forUs = chance.between(timerUs, 2 * timerUs);
  const atUs = chance.between(0, plan.healAtUs - 1);
  const longer: PlannedFault = { ...outage, atUs, forUs };
  const others = plan.faults.filter(({ id }) => id !== longer.id);
  return { ...withFaults(plan, [...others, longer]), healAtUs: Math.max(plan.healAtUs, atUs + forUs) };
}

/** The id prefix of the fault that removes servers permanently. */
const goneName = "gone";

/**
 * Removes some servers permanently, at most as many as the protocol can do without. They crash if the scenario has
 * crashes, or are cut off if it has partitions. Removes none if other faults may remove servers permanently, or if
 * orders shrink the group.
 */
export function keepServersAway(site: Site, plan: Plan, chance: Chance): Plan {
  const { scenario, survivesWithout, orders, traits } = site;
  const spoiled = scenario.faults.some(({ fault }) => {
    const { destroysState, keepsSchedule, byzantine } = traits(fault);
    return destroysState === true || (keepsSchedule === true && !givesOrders(fault)) || byzantine !== undefined;
  });
  const shrinks = plan.faults.some(
    ({ fault, params }) => givesOrders(fault) && orders[String(params["order"])]?.shrinks === true,
  );
  const ways = [
    ...(findRepeatingItems(site, isCrash).length > 0 ? ["down"] : []),
    ...(findRepeatingItems(site, ({ isolatesNode }) => isolatesNode === true).length > 0 ? ["cut-off"] : []),
  ];
  const roles = Object.keys(survivesWithout).filter((role) => survivesWithout[role]! > 0);
  if (spoiled || shrinks || ways.length === 0 || roles.length === 0) return plan;
  const role = chance.pick(roles);
  const most = survivesWithout[role]!;
  const servers = scenario.servers.filter((server) => server.role === role && server.spare !== true).map(({ id }) => id);
  const nodes = chance.some(servers, chance.odds(50) ? most : chance.between(1, most));
  // Just before the heal, the servers have all taken part in the work. Earlier, the remaining ones must make progress
  // under faults.
  const atUs = chance.odds(50) ? plan.healAtUs - 1 : chance.between(0, plan.healAtUs - 1);
  return withFaults(plan, [
    ...plan.faults,
    { id: `${goneName}.1`, fault: "gone", atUs, params: { nodes, how: chance.pick(ways) } },
  ]);
}
