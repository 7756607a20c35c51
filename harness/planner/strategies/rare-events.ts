/**
 * Starts faults in the moments after rare events: an order, a restart (which includes an upgrade), or a message, fact or write
 * that a node has not had for a while. The last kind finds a new leader without knowing what a leader is.
 *
 * The state after such an event often lasts for one round trip, which a fault at a random time hardly ever hits. The events are
 * recognised during the run, so they need not have occurred in a planning run.
 */

import { hindersNode, type Params, type PlannedFault, type PlannedMoment } from "../../faults/fault.ts";
import type { NodeId } from "../../protocol.ts";
import type { FaultItem, Plan, Scenario } from "../../worlds/scenario.ts";
import type { Kind } from "../common/census.ts";
import type { Chance } from "../common/chance.ts";
import type { PlanContext } from "../common/context.ts";
import { itemOf, withFaults } from "../common/groups.ts";
import { findRepeatingItems } from "./deviations.ts";
import { givesOrders } from "./orders.ts";

/** A kind of rare event, and how many of its occurrences at each node may be followed by a fault. */
interface RareEvent {
  readonly moment: Pick<PlannedMoment, "what" | "name" | "quietUs">;
  readonly nodes: readonly NodeId[];
  readonly count: number;
}

/** For events of one name, and for events of any name. */
const maxOccurrences = 6;
const maxOfAnyName = 16;

/** Chooses a kind of rare event, and adds one of the scenario's repeating faults after some of its occurrences. */
export function addFaultsAfterRareEvents(context: PlanContext, plan: Plan, chance: Chance): Plan {
  const all = findRepeatingItems(context, hindersNode);
  const { moment, nodes, count } = chooseEvent(context, plan, chance);
  // Some bugs need the same fault several times in a row, and others need different ones.
  const items = chance.some(all, chance.pick([1, 2, all.length]));
  const percent = chance.pick([40, 70, 100]);
  const lastNumbers = lastNumbersOf(plan);
  const added: PlannedFault[] = [];
  for (const by of nodes) {
    for (let nth = 1; nth <= count; nth++) {
      if (!chance.odds(percent)) continue;
      const item = chance.pick(items);
      const number = (lastNumbers.get(item.id) ?? 0) + 1;
      lastNumbers.set(item.id, number);
      const forUs = context.source.lasting(chance.next, item.id);
      added.push({
        id: `${item.id}.${number}`,
        fault: item.fault,
        atUs: 0,
        moment: { place: "after", ...moment, by, nth, delayUs: generateDelayUs(context.scenario, chance) },
        ...(forUs !== undefined && { forUs }),
        params: generateParams(context, item, moment, by, chance),
      });
    }
  }
  return withFaults(plan, [...plan.faults, ...added]);
}

/** Whether `addFaultsAfterRareEvents` has added to the plan. Only there does an occurrence of a repeating fault have a delay. */
export function hasFaultsAfterRareEvents({ faults }: Scenario, plan: Plan): boolean {
  const repeats = (id: string): boolean => faults.some((item) => item.id === itemOf(id) && "every" in item.when);
  return plan.faults.some(({ id, moment }) => moment?.delayUs !== undefined && repeats(id));
}

function chooseEvent(context: PlanContext, plan: Plan, chance: Chance): RareEvent {
  const nodes = context.scenario.servers.map(({ id }) => id);
  const orders = plan.faults.filter(({ fault }) => givesOrders(fault) || context.traits(fault).changesMembers === true).length;
  if (orders > 0 && chance.odds(70)) return { moment: { what: "order" }, nodes, count: Math.min(orders, maxOfAnyName) };
  const restarts = plan.faults.some(({ fault }) => context.traits(fault).stopsNode !== undefined);
  if (restarts && chance.odds(20)) return { moment: { what: "restart" }, nodes, count: maxOccurrences };
  const quietUs = Math.ceil(plan.healAtUs / chance.pick([12, 25, 50]));
  const kinds = context
    .counts()
    .kinds.filter(({ what, at }) => ["send", "receive", "fact", "write"].includes(what) && nodes.some((node) => at.has(node)));
  // A moment without a name also matches the types of messages that no planning run has sent.
  if (kinds.length === 0 || chance.odds(15))
    return { moment: { what: chance.pick(["send", "receive"] as const), quietUs }, nodes, count: maxOfAnyName };
  const [one, other] = [chance.pick(kinds), chance.pick(kinds)];
  const { what, name } = totalOf(one) <= totalOf(other) ? one : other;
  return { moment: { what, ...(name !== "" && { name }), quietUs }, nodes, count: maxOccurrences };
}

function totalOf({ at }: Kind): number {
  return [...at.values()].reduce((sum, count) => sum + count, 0);
}

/** The highest number among the ids of each item's faults. */
function lastNumbersOf({ faults }: Plan): Map<string, number> {
  const last = new Map<string, number>();
  for (const { id } of faults) {
    const item = itemOf(id);
    last.set(item, Math.max(last.get(item) ?? 0, Number(id.slice(item.length + 1))));
  }
  return last;
}

/** Most delays fall within the next two round trips. */
function generateDelayUs(scenario: Scenario, chance: Chance): number {
  return chance.between(0, chance.pick([0, 2, 3, 4, 4, 20]) * typicalLatencyUs(scenario));
}

export function typicalLatencyUs({ weather: { latency } }: Scenario): number {
  switch (latency.kind) {
    case "constant":
      return latency.us;
    case "uniform":
      return Math.floor((latency.minUs + latency.maxUs) / 2);
    case "exponential":
      return latency.minUs + latency.meanUs;
    case "heavy-tail":
      return latency.medianUs;
  }
}

/** Usually targets the node of the event, if the item can. A hold is often limited to one type of message, so that the others overtake it. */
function generateParams(
  context: PlanContext,
  item: FaultItem,
  { what, name }: RareEvent["moment"],
  node: NodeId,
  chance: Chance,
): Params {
  let params = context.source.params(chance.next, item.id);
  for (let tries = chance.odds(70) ? 8 : 0; tries > 0 && !mayTarget(params, node); tries--)
    params = context.source.params(chance.next, item.id);
  const canFilter = context.allowsReordering === true && context.traits(item.fault).holdsLinks === true && !("types" in params);
  if (!canFilter || chance.odds(40)) return params;
  const types = context.counts().kinds.flatMap((kind) => (kind.what === "send" && kind.name !== "" ? [kind.name] : []));
  if (what === "send" && name !== undefined && chance.odds(50)) return { ...params, types: [name] };
  return types.length === 0 ? params : { ...params, types: [chance.pick(types)] };
}

/** True also where the target is a selector or a list of links. */
function mayTarget({ nodes, groups }: Params, node: NodeId): boolean {
  const targets = Array.isArray(groups) ? groups[0] : nodes;
  return !Array.isArray(targets) || targets.includes(node);
}
