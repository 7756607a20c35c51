/**
 * Faults during recovery. One server is away for so long that it may need a snapshot, and further faults begin while it starts, or while a
 * large transfer reaches it. Faults at random times seldom let a server fall that far behind, and hardly ever meet those moments.
 */

import type { PlannedFault } from "../../../faults/fault.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Chance } from "../chance.ts";
import { withFaults } from "../groups.ts";
import type { Site } from "../strategy.ts";
import { aimAt, listedFaults, membersOf, occurrence, shareOf } from "./aim.ts";

/** Replaces the faults of `tolerated`. Undefined if none of them keeps a single server away. */
export function interruptRecovery(site: Site, plan: Plan, chance: Chance): Plan | undefined {
  const members = membersOf(site.scenario);
  const isAlone = site.scenario.servers.filter(({ spare }) => spare !== true).length === 1;
  const node = chance.pick(members);
  const { all, crashes, outages } = aimAt(site, node, chance);
  if (outages.length === 0) return undefined;

  const share = shareOf(plan, chance);
  const outage = chance.pick(outages);
  const [atUs, forUs] = [share(5, 20), isAlone ? share(1, 5) : share(25, 55)];
  const restarts = crashes.includes(outage);
  // Steps of a recovery take anything from a moment to an election.
  const soonUs = (maxUs: number): number => chance.between(0, Math.floor(maxUs / chance.pick([1, 4, 16, 64])));
  const seconds = Array.from({ length: chance.between(1, 3) }, (_, i): PlannedFault => {
    const fault = occurrence(chance.pick(chance.odds(60) && crashes.length > 0 ? crashes : all), i + 2, 0, share(1, 5) + 1);
    if (!isAlone && chance.odds(50))
      return { ...fault, moment: { place: "when", what: "transfer", by: node, nth: i + 1, delayUs: soonUs(30_000) } };
    if (!restarts) return { ...fault, atUs: atUs + forUs + soonUs(share(10, 10)) };
    return { ...fault, moment: { place: "when", what: "restart", by: node, nth: i + 1, delayUs: soonUs(share(10, 10)) } };
  });
  return withFaults(plan, [...listedFaults(site.scenario, plan), occurrence(outage, 1, atUs, forUs), ...seconds]);
}
