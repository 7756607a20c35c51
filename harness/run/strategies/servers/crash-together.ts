/**
 * Crashes all servers of one role at once, while the other roles stay up and every client has a request under way. Crashes at random
 * times mostly hit a single server, or an idle one, and a crash of the whole cluster leaves nobody who remembers the request.
 */

import { atBegin } from "../../../faults/crash.ts";
import type { PlannedFault } from "../../../faults/fault.ts";
import type { NodeId } from "../../../protocol.ts";
import type { Plan, Scenario } from "../../../worlds/scenario.ts";
import type { Chance } from "../chance.ts";
import { withFaults } from "../groups.ts";
import type { Site } from "../strategy.ts";
import { aimAt, listedFaults, occurrence, shareOf } from "./aim.ts";
import { multiplyOperations } from "./operations.ts";

/** The initial servers of each role that has several. */
function replicatedRoles({ servers }: Scenario): NodeId[][] {
  const members = servers.filter(({ spare }) => spare !== true);
  const roles = [...new Set(members.map(({ role }) => role))];
  return roles.map((one) => members.flatMap(({ id, role }) => (role === one ? id : []))).filter(({ length }) => length > 1);
}

/** Replaces the faults of `tolerated`. Undefined if no role has several servers, or if they may not crash. */
export function crashTogether(site: Site, plan: Plan, chance: Chance): Plan | undefined {
  const roles = replicatedRoles(site.scenario);
  if (roles.length === 0) return undefined;
  const nodes = chance.pick(roles);
  const { crashes } = aimAt(site, nodes[0]!, chance);
  if (crashes.length === 0) return undefined;

  const share = shareOf(plan, chance);
  const count = chance.between(2, 4);
  const periodUs = Math.ceil(plan.healAtUs / count);
  const added: PlannedFault[] = [];
  for (let i = 0; i < count; i++) {
    const { item, params } = chance.pick(crashes);
    const holdUs = i * periodUs + chance.between(share(1, 1), share(3, 3));
    // Requests then pile up: one server has carried them out, and the other servers do not hear of that.
    const holds = aimAt(site, chance.pick(nodes), chance).all.filter((one) => site.traits(one.item.fault).holdsLinks === true);
    if (holds.length > 0 && chance.odds(75)) added.push(occurrence(chance.pick(holds), i + 1, holdUs, share(10, 20) + 1));
    added.push(occurrence({ item, params: { ...atBegin(params), nodes } }, i + 1, holdUs + share(1, 2), share(0, 3) + 1));
  }
  // The operations of a period are due at its start, shortly before its crash.
  const longer = multiplyOperations(site, plan, 3, chance);
  const operations = longer.operations.map((one) => ({ ...one, atUs: one.atUs - (one.atUs % periodUs) }));
  return withFaults({ ...longer, operations }, [...listedFaults(site.scenario, plan), ...added]);
}
