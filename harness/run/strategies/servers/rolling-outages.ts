/**
 * Cuts off one server after another, so that the majority keeps changing, and always has a member that is catching up. Between outages at
 * random times, a cluster mostly recovers in full, and what one server has missed never reaches the next.
 */

import type { PlannedFault } from "../../../faults/fault.ts";
import type { NodeId } from "../../../protocol.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Chance } from "../chance.ts";
import { withFaults } from "../groups.ts";
import type { Site } from "../strategy.ts";
import { type Aimed, aimAt, listedFaults, membersOf, occurrence, shareOf } from "./aim.ts";

/**
 * Replaces the faults of `tolerated`. In half of the runs, each outage begins as the previous one ends, and a server that stays mostly
 * crashes then. The others have no crash, since a restart rebuilds the state in memory and so may hide a bug.
 * Undefined if the first role has fewer than three servers, or if they may not be cut off.
 */
export function rollOutages(site: Site, plan: Plan, chance: Chance): Plan | undefined {
  const members = membersOf(site.scenario);
  if (members.length < 3) return undefined;
  const share = shareOf(plan, chance);
  const hasCrashes = chance.odds(50);
  const pickExcept = (...excluded: (NodeId | undefined)[]): NodeId =>
    chance.pick(members.filter((one) => !excluded.includes(one)));
  const added: PlannedFault[] = [];
  const add = (choices: readonly Aimed[], atUs: number, forUs: number): void => {
    added.push(occurrence(chance.pick(choices), added.length + 1, atUs, forUs));
  };
  let returning: NodeId | undefined;
  for (let atUs = share(2, 8); atUs < plan.healAtUs; ) {
    // In a fixed order, the server that has stayed would lead, and so only leaders would leave.
    const leaving = pickExcept(returning);
    const { cuts } = aimAt(site, leaving, chance);
    if (cuts.length === 0) return undefined;
    const forUs = share(8, 20) + 1;
    add(cuts, atUs, forUs);
    if (hasCrashes && returning !== undefined && chance.odds(75)) {
      const { crashes } = aimAt(site, pickExcept(returning, leaving), chance);
      if (crashes.length > 0) add(crashes, atUs, share(0, 2) + 1);
    }
    // A server needs about an election timeout to rejoin. The next outage begins before, while or soon after it does.
    atUs += forUs + (hasCrashes ? 0 : share(0, 12));
    returning = leaving;
  }
  return withFaults(plan, [...listedFaults(site.scenario, plan), ...added]);
}
