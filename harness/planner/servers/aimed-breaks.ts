/**
 * Aims broken connections between the receipt of a request and its response. The server has then applied an edit, and the device cannot
 * know that. This lasts for half a round trip, which a break at a random time seldom hits.
 */

import type { PlannedFault } from "../../faults/fault.ts";
import type { NodeId } from "../../protocol.ts";
import type { Plan } from "../../worlds/scenario.ts";
import type { Chance } from "../common/chance.ts";
import type { PlanContext } from "../common/context.ts";
import { itemOf } from "../common/groups.ts";

/** In half of the runs, half of the tolerated breaks wait for one of the first packets that a server gets after an operation. */
export function aimBreaks({ scenario, devices = [] }: PlanContext, plan: Plan, chance: Chance): Plan {
  const servers = scenario.servers.filter(({ id }) => !devices.includes(id));
  if (devices.length === 0 || servers.length === 0 || plan.operations.length === 0 || !chance.odds(50)) return plan;
  const isTolerated = ({ id }: PlannedFault): boolean =>
    scenario.faults.some((item) => item.id === itemOf(id) && item.isOptional);
  const faults = plan.faults.map((fault): PlannedFault => {
    if (fault.fault !== "disconnect" || fault.moment !== undefined || !isTolerated(fault) || !chance.odds(50)) return fault;
    const { atUs: fromUs, op } = chance.pick(plan.operations);
    const replica = op["replica"] as NodeId;
    const by = chance.pick(servers).id;
    // Without a replica in the operation, any device may have sent the request.
    const params = { heard: fault.params["heard"]!, nodes: [devices.includes(replica) ? replica : by] };
    return { ...fault, atUs: 0, params, moment: { place: "after", what: "receive", by, nth: chance.pick([1, 1, 2, 3]), fromUs } };
  });
  return { ...plan, faults };
}
