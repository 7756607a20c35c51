/**
 * Makes some outages longer, and lets some servers stay away for good. Scenarios generate outages of a second or two, which the
 * heal ends. They do not show what a server forgets or gives up after a longer time, nor whether a majority can go on alone.
 */

import type { PlannedFault } from "../../faults/fault.ts";
import { isCrash, isOutage } from "../../faults/fault.ts";
import type { Plan } from "../../worlds/scenario.ts";
import type { Chance } from "../common/chance.ts";
import type { PlanContext } from "../common/context.ts";
import { groupFaults, withFaults } from "../common/groups.ts";
import { findRepeatingItems } from "./deviations.ts";
import { givesOrders } from "./orders.ts";

/** A long outage lasts at least this long, however short the servers' timers are. */
const minUs = 1_000_000;

/** The outages that may be stretched: none unless the scenario has `longest-outage`. */
function outagesOf(context: PlanContext, plan: Plan): readonly PlannedFault[] {
  if (context.scenario.longestOutageUs === undefined) return [];
  return groupFaults(context, plan)
    .groups.filter(({ item }) => isOutage(context.traits(item.fault)))
    .flatMap(({ faults }) => faults.filter(({ forUs }) => forUs !== undefined));
}

/** Extends one outage to outlast every timer of the servers, amid the other faults, and delays the heal until it ends. */
export function extendOutage(context: PlanContext, plan: Plan, chance: Chance): Plan {
  const outages = outagesOf(context, plan);
  if (outages.length === 0) return plan;
  const { moment: _, ...outage } = chance.pick(outages);
  const timerUs = Math.min(Math.floor(context.scenario.longestOutageUs! / 2), Math.max(minUs, context.counts().longestTimerUs));
  const forUs = chance.between(timerUs, 2 * timerUs);
  const atUs = chance.between(0, plan.healAtUs - 1);
  const longer: PlannedFault = { ...outage, atUs, forUs };
  const others = plan.faults.filter(({ id }) => id !== longer.id);
  return { ...withFaults(plan, [...others, longer]), healAtUs: Math.max(plan.healAtUs, atUs + forUs) };
}

/**
 * Stretches one outage to nearly the longest that the scenario allows, and lets all later faults wait for its end. A retention time need not
 * be a timer, and runs out only at nodes that stay up. The later operations are spread, so that some come during the outage and some after it.
 */
export function outageAlone(context: PlanContext, plan: Plan, chance: Chance): Plan {
  const outages = outagesOf(context, plan).filter(({ atUs, moment }) => moment === undefined && atUs < plan.healAtUs);
  if (outages.length === 0) return plan;
  const outage = chance.pick(outages);
  const longestUs = context.scenario.longestOutageUs!;
  const forUs = chance.between(Math.floor((3 * longestUs) / 4), longestUs);
  const faults = plan.faults.map((fault) => {
    if (fault === outage) return { ...fault, forUs };
    return fault.atUs < outage.atUs ? fault : { ...fault, atUs: fault.atUs + forUs };
  });
  const restUs = plan.healAtUs - outage.atUs;
  // Half of the rest is spread over the outage, and the other half keeps its pace.
  const later = (us: number): number => us + Math.min(forUs, Math.floor((2 * forUs * Math.max(0, us - outage.atUs)) / restUs));
  const operations = plan.operations.map((operation) => ({ ...operation, atUs: later(operation.atUs) }));
  return { ...withFaults(plan, faults), operations, healAtUs: plan.healAtUs + forUs };
}

/**
 * Keeps one server away for much of a run, while the others work undisturbed. Frequent faults let no server fall far behind, which bugs in
 * catching up need: full send windows, compacted logs and snapshots in transit.
 *
 * It stretches one outage that `tolerated` has added, and removes the other tolerated faults that would begin before it ends. Returns undefined
 * if the plan has no such outage. Faults that the scenario lists itself keep their times and durations.
 */
export function loneOutage(context: PlanContext, plan: Plan, chance: Chance): Plan | undefined {
  const tolerated = groupFaults(context, plan).groups.filter(({ item }) => item.isOptional === true);
  const outages = tolerated
    .filter(({ item }) => isOutage(context.traits(item.fault)))
    .flatMap(({ faults }) => faults.slice(0, 1))
    .filter(({ params: { nodes } }) => !Array.isArray(nodes) || nodes.length === 1);
  if (outages.length === 0) return undefined;
  const percent = (min: number, max: number): number => Math.floor((plan.healAtUs * chance.between(min, max)) / 100);
  const outage = { ...chance.pick(outages), atUs: percent(5, 25), forUs: percent(30, 65) };
  const removed = new Set(
    tolerated
      .flatMap(({ faults }) => faults)
      .filter(({ id, atUs }) => id === outage.id || atUs < outage.atUs + outage.forUs)
      .map(({ id }) => id),
  );
  return withFaults(plan, [...plan.faults.filter(({ id }) => !removed.has(id)), outage]);
}

/** The id prefix of the fault that removes servers permanently. */
const goneName = "gone";

/**
 * Removes some servers permanently, at most as many as the protocol can do without. They crash if the scenario has
 * crashes, or are cut off if it has partitions. Removes none if other faults may remove servers permanently, or if
 * orders shrink the group.
 */
export function keepServersAway(context: PlanContext, plan: Plan, chance: Chance): Plan {
  const { scenario, orders, traits } = context;
  const spoiled = scenario.faults.some(({ fault }) => {
    const { destroysState, keepsSchedule, byzantine } = traits(fault);
    return destroysState === true || (keepsSchedule === true && !givesOrders(fault)) || byzantine !== undefined;
  });
  const shrinks = plan.faults.some(
    ({ fault, params }) => givesOrders(fault) && orders[String(params["order"])]?.shrinks === true,
  );
  const ways = [
    ...(findRepeatingItems(context, isCrash).length > 0 ? ["down"] : []),
    ...(findRepeatingItems(context, ({ isolatesNode }) => isolatesNode === true).length > 0 ? ["cut-off"] : []),
  ];
  if (spoiled || shrinks || ways.length === 0) return plan;
  const losses = groupsToLose(context);
  if (losses.length === 0) return plan;
  const { nodes: servers, max } = chance.pick(losses);
  const nodes = chance.some(servers, chance.odds(50) ? max : chance.between(1, max));
  // Just before the heal, the servers have all taken part in the work. Earlier, the remaining ones must make progress
  // under faults.
  const atUs = chance.odds(50) ? plan.healAtUs - 1 : chance.between(0, plan.healAtUs - 1);
  return withFaults(plan, [
    ...plan.faults,
    { id: `${goneName}.1`, fault: "gone", atUs, params: { nodes, how: chance.pick(ways) } },
  ]);
}

/** The candidates of each group, and how many of them may go. */
function groupsToLose({ scenario, survivesWithout, losses }: PlanContext): { nodes: readonly string[]; max: number }[] {
  const measured = losses?.();
  if (measured !== undefined) return measured.length === 0 ? [] : [{ nodes: measured, max: 1 }];
  const members = scenario.servers.filter(({ spare }) => spare !== true);
  return Object.entries(survivesWithout).flatMap(([name, max]) =>
    max > 0 ? { nodes: members.flatMap(({ id, role }) => (role === name ? id : [])), max } : [],
  );
}
