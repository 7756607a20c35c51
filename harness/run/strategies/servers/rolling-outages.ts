/**
 * Takes one server after another away, so that the majority keeps changing, and always has a member that is catching up. Between outages at
 * random times, a cluster mostly recovers in full, and what one server has missed never reaches the next.
 */

import type { PlannedFault } from "../../../faults/fault.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Chance } from "../chance.ts";
import { withFaults } from "../groups.ts";
import type { Site } from "../strategy.ts";
import { aimAt, listedFaults, membersOf, occurrence, shareOf } from "./aim.ts";

/** Replaces the faults of `tolerated`. Undefined if the first role has fewer than three servers, or if none can be away. */
export function rollOutages(site: Site, plan: Plan, chance: Chance): Plan | undefined {
  const members = membersOf(site.scenario);
  if (members.length < 3) return undefined;
  const share = shareOf(plan, chance);
  // A restart rebuilds the state in memory, so it may hide a bug as well as cause one.
  const hasCrashes = chance.odds(40);
  const added: PlannedFault[] = [];
  let candidates = members;
  for (let atUs = share(2, 8); atUs < plan.healAtUs; ) {
    // In a fixed order, the server that has stayed would lead, and so only leaders would leave.
    const node = chance.pick(candidates);
    candidates = members.filter((member) => member !== node);
    const { crashes, outages } = aimAt(site, node, chance);
    const usable = outages.filter((outage) => hasCrashes || !crashes.includes(outage));
    if (usable.length === 0) return undefined;
    const forUs = share(6, 16) + 1;
    added.push(occurrence(chance.pick(usable), added.length + 1, atUs, forUs));
    // A server needs about an election timeout to rejoin. The next outage begins before, while or soon after it does.
    atUs += forUs + share(0, 12);
  }
  return withFaults(plan, [...listedFaults(site.scenario, plan), ...added]);
}
