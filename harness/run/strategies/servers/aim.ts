/** Aims the items of `tolerated` at one server, for the strategies that decide themselves what happens to whom. */

import { hindersNode, isCrash, type Params, type PlannedFault } from "../../../faults/fault.ts";
import type { NodeId } from "../../../protocol.ts";
import type { FaultItem, Plan, Scenario } from "../../../worlds/scenario.ts";
import type { Chance } from "../chance.ts";
import { itemOf } from "../groups.ts";
import type { Site } from "../strategy.ts";

/** An item, with parameters that strike only one server. */
export interface Aimed {
  readonly item: FaultItem;
  readonly params: Params;
}

/** What can be done to one server. */
export interface Choices {
  readonly all: readonly Aimed[];
  readonly crashes: readonly Aimed[];
  /** The faults that cut it off for as long as they last. */
  readonly cuts: readonly Aimed[];
  /** The crashes and the cuts. */
  readonly outages: readonly Aimed[];
}

/** For each server of the scenario. */
const maxTries = 8;

/** The initial servers of the first role. */
export function membersOf({ servers }: Scenario): NodeId[] {
  const members = servers.filter(({ spare }) => spare !== true);
  return members.flatMap(({ id, role }) => (role === members[0]!.role ? id : []));
}

/** Leaves out the items that cannot strike this server alone. */
export function aimAt({ scenario, source, traits }: Site, node: NodeId, chance: Chance): Choices {
  const aim = (item: FaultItem): Aimed[] => {
    for (let tries = 0; tries < maxTries * scenario.servers.length; tries++) {
      const params = source.params(chance.next, item.id);
      if (onlyTarget(params) === node) return [{ item, params }];
    }
    return [];
  };
  const all = scenario.faults.filter(({ fault, isOptional }) => isOptional === true && hindersNode(traits(fault))).flatMap(aim);
  const crashes = all.filter(({ item }) => isCrash(traits(item.fault)));
  const cuts = all.filter(({ item }) => traits(item.fault).isolatesNode === true && item.for !== undefined);
  return { all, crashes, cuts, outages: [...crashes, ...cuts] };
}

/** The occurrence with this number, which must be unique among those of its item. */
export function occurrence({ item, params }: Aimed, number: number, atUs: number, forUs: number): PlannedFault {
  return { id: `${item.id}.${number}`, fault: item.fault, atUs, forUs, params };
}

/** A random time between two percentages of the time that has faults, in microseconds. */
export function shareOf({ healAtUs }: Plan, chance: Chance): (min: number, max: number) => number {
  return (min, max) => Math.floor((healAtUs * chance.between(min, max)) / 100);
}

/** The faults of a plan that the scenario lists itself. */
export function listedFaults({ faults }: Scenario, plan: Plan): PlannedFault[] {
  return plan.faults.filter(({ id }) => !faults.some((item) => item.isOptional === true && item.id === itemOf(id)));
}

/** The node that a fault strikes or cuts off, if it is a single one. */
export function onlyTarget({ nodes, groups }: Params): NodeId | undefined {
  const targets = Array.isArray(groups) ? groups[0] : nodes;
  return Array.isArray(targets) && targets.length === 1 ? targets[0] : undefined;
}
