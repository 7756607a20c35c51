/**
 * Moves faults away from spares that no membership change has involved yet, where they would test nothing. Joining and removed servers
 * remain targets, because a server that restarts in the middle of its change, or after its removal, can disturb the members.
 */

import type { PlannedFault } from "../../../faults/fault.ts";
import type { NodeId } from "../../../protocol.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Chance } from "../../common/chance.ts";
import type { PlanContext } from "../../common/context.ts";
import { itemOf } from "../../common/groups.ts";

/** An item that names a spare generates the same target each time, and keeps it. */
const maxTries = 12;

/** Generates another target for each fault that would affect only idle spares, such as a partition with no other server on one side. */
export function avoidIdleSpares({ scenario, source }: PlanContext, plan: Plan, chance: Chance): Plan {
  if (scenario.membership === undefined) return plan;
  const spares = scenario.servers.filter(({ role, spare }) => role === scenario.membership && spare === true).map(({ id }) => id);
  const addedAtUs = earliestAdditions(spares, plan.faults);
  const items = new Set(scenario.faults.map(({ id }) => id));
  const faults = plan.faults.map((fault) => {
    const item = items.has(fault.id) ? fault.id : itemOf(fault.id);
    const endUs = fault.moment === undefined ? fault.atUs + (fault.forUs ?? 0) : plan.healAtUs;
    const idle = new Set(spares.filter((spare) => (addedAtUs.get(spare) ?? Number.POSITIVE_INFINITY) > endUs));
    let { params } = fault;
    for (let tries = 0; tries < maxTries && items.has(item) && source.without(item, params, idle) === undefined; tries++)
      params = source.params(chance.next, item);
    return { ...fault, params };
  });
  return { ...plan, faults };
}

/** By spare: the time of the first fault that may add it. A replacement takes the first spare that is left. */
function earliestAdditions(spares: readonly NodeId[], faults: readonly PlannedFault[]): ReadonlyMap<NodeId, number> {
  const addedAtUs = new Map<NodeId, number>();
  for (const { fault, atUs, params } of faults) {
    const left = spares.filter((spare) => !addedAtUs.has(spare));
    if (fault === "replace-server" && left.length > 0) addedAtUs.set(left[0]!, atUs);
    if (fault === "add-server")
      for (const spare of left) if ([params["nodes"]].flat().includes(spare)) addedAtUs.set(spare, atUs);
  }
  return addedAtUs;
}
