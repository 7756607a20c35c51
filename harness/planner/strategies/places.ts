/**
 * Begins faults at moments that are chosen by their kind, so that a handler that runs once is hit as often as one that runs a
 * thousand times.
 */

import type { Params, PlannedFault, PlannedMoment } from "../../faults/fault.ts";
import { hindersNode } from "../../faults/fault.ts";
import type { NodeId } from "../../protocol.ts";
import type { Plan } from "../../worlds/scenario.ts";
import { type Cut, type EventCounts, generateMoment, type Kind } from "../common/census.ts";
import type { Chance } from "../common/chance.ts";
import type { PlanContext, Strategy } from "../common/context.ts";
import { type Group, groupFaults, withFaults } from "../common/groups.ts";

export const places: Strategy = (context) => (plan, chance) => placeFaults(context, plan, chance);

function placeFaults(context: PlanContext, plan: Plan, chance: Chance, percent = chance.pick([30, 50])): Plan {
  const counts = context.counts();
  const { groups, rest } = groupFaults(context, plan);
  // Only these may begin at any event. Clock faults may not: how far clocks differ at one time is part of what a protocol tolerates.
  const faults = groups.flatMap((group) =>
    hindersNode(context.traits(group.item.fault))
      ? group.faults.map((fault) => (chance.odds(percent) ? place(context, counts, group, fault, chance) : fault))
      : group.faults,
  );
  return withFaults(plan, [...rest, ...faults]);
}

function place(context: PlanContext, counts: EventCounts, group: Group, fault: PlannedFault, chance: Chance): PlannedFault {
  if (context.traits(fault.fault).stopsNode !== "once") return startAtEvent(context, counts, fault, chance);
  const { where } = fault.params;
  if (where === undefined) return crashes(context, counts, group, fault, chance);
  // Keep an exact place that the scenario specifies.
  return typeof where === "string" ? cutShort(context, counts, group, fault, chance) : fault;
}

/** Starts a network fault or a pause at any event on any node. */
function startAtEvent({ scenario }: PlanContext, counts: EventCounts, fault: PlannedFault, chance: Chance): PlannedFault {
  const servers = new Set(scenario.servers.map(({ id }) => id));
  const kinds = counts.kinds.filter(({ at }) => [...at.keys()].some((node) => servers.has(node)));
  if (kinds.length === 0) return fault;
  const kind = chance.pick(kinds);
  const place = kind.what === "receive" || kind.what === "timer" ? "before" : chance.pick(["when", "before"] as const);
  const targets = nodesOf(fault.params);
  // The trigger is an event of the fault's target, or of any node.
  const own =
    targets !== undefined && targets.length === 1 && kind.at.has(targets[0]!) && chance.odds(50) ? targets[0]! : undefined;
  const by = own ?? chance.pick([...kind.at.keys()]);
  return at(fault, generateMoment(place, kind, by, counts.runs, chance));
}

/** A crash between events: just before a message is received, or a timer fires. */
function crashes(context: PlanContext, counts: EventCounts, group: Group, fault: PlannedFault, chance: Chance): PlannedFault {
  const kinds = counts.kinds.filter(({ what }) => what === "receive" || what === "timer");
  const { kind, params, by } = chooseTarget(context, group, fault, kinds, chance);
  if (kind === undefined) return fault;
  return at({ ...fault, params }, generateMoment("before", kind, by, counts.runs, chance));
}

/** A crash inside a handler. The item selects handlers that persist, send, or have two effects. */
function cutShort(context: PlanContext, counts: EventCounts, group: Group, fault: PlannedFault, chance: Chance): PlannedFault {
  const where = fault.params["where"];
  if (chance.odds(50)) {
    const words =
      where === "persists"
        ? ["write", "sync"]
        : where === "sends"
          ? ["send", "reply"]
          : ["write", "sync", "send", "reply", "fact"];
    const kinds = counts.kinds.filter(({ what }) => words.includes(what));
    const { kind, params, by } = chooseTarget(context, group, fault, kinds, chance);
    if (kind === undefined) return fault;
    const { where: _, ...plain } = params;
    return at(
      { ...fault, params: plain },
      generateMoment(chance.pick(["before", "after"] as const), kind, by, counts.runs, chance),
    );
  }
  const cuts = counts.cuts.filter(({ persists, sends }) => (where === "persists" ? persists : where === "sends" ? sends : true));
  const handlers = [...new Set(cuts.map(({ handler }) => handler))];
  if (handlers.length === 0) return fault;
  const handler = chance.pick(handlers);
  const {
    kind: cut,
    params,
    by,
  } = chooseTarget(
    context,
    group,
    fault,
    cuts.filter((one) => one.handler === handler),
    chance,
  );
  if (cut === undefined) return fault;
  const exact = { ...fault, params: { ...params, where: { handler: cut.handler, after: cut.after } } };
  const trigger = findTrigger(cut, counts);
  return trigger === undefined ? exact : at(exact, generateMoment("before", trigger, by, counts.runs, chance));
}

/** The kind of event that triggers this handler. */
function findTrigger({ handler }: Cut, { kinds }: EventCounts): Kind | undefined {
  const [first, name] = handler.split(" ") as [string, string | undefined];
  if (first === "message") return kinds.find((kind) => kind.what === "receive" && kind.name === name);
  if (first === "timer") return kinds.find((kind) => kind.what === "timer" && kind.name === name);
  return kinds.find((kind) => kind.what === "receive" && kind.name === handler);
}

/** Generates a kind of moment and a node where it occurs: the fault's target, or another one that its item allows. */
function chooseTarget<K extends { readonly at: ReadonlyMap<NodeId, number> }>(
  { source }: PlanContext,
  { item }: Group,
  fault: PlannedFault,
  kinds: readonly K[],
  chance: Chance,
): { readonly kind: K | undefined; readonly params: Params; readonly by: NodeId | undefined } {
  const { params } = fault;
  if (kinds.length === 0) return { kind: undefined, params, by: undefined };
  const kind = chance.pick(kinds);
  for (let i = 0, tried = params; i < 6; i++, tried = source.params(chance.next, item.id)) {
    const nodes = nodesOf(tried);
    if (nodes === undefined) return { kind, params: tried, by: undefined };
    const by = nodes.find((node) => kind.at.has(node));
    if (by !== undefined) return { kind, params: tried, by };
  }
  return { kind: undefined, params, by: undefined };
}

function nodesOf(params: Params): readonly NodeId[] | undefined {
  const nodes = params["nodes"];
  return Array.isArray(nodes) ? (nodes as readonly NodeId[]) : undefined;
}

function at(fault: PlannedFault, begins: PlannedMoment): PlannedFault {
  return { ...fault, atUs: 0, moment: begins };
}
