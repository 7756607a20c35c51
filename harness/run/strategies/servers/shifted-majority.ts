/**
 * Two majorities in turn that share as little as possible. A minority is away, and just as it returns, another one leaves and the server
 * that stays crashes. What the first majority has acknowledged then depends on that server's disk, and on how the returning servers catch up.
 * Faults at random times hardly ever line up like that.
 */

import { isCrash, type PlannedFault } from "../../../faults/fault.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Chance } from "../chance.ts";
import { withFaults } from "../groups.ts";
import type { Site } from "../strategy.ts";
import { aimAt, listedFaults, membersOf, occurrence, onlyTarget, shareOf } from "./aim.ts";

/** Replaces the faults of `tolerated`. A crash that the scenario lists takes the place of its own. Undefined if no minority can be away. */
export function shiftMajority(site: Site, plan: Plan, chance: Chance): Plan | undefined {
  const members = membersOf(site.scenario);
  const minority = Math.floor((members.length - 1) / 2);
  if (minority === 0) return undefined;
  const share = shareOf(plan, chance);
  const listed = listedFaults(site.scenario, plan);
  const given = listed.find(
    ({ fault, params, moment }) => isCrash(site.traits(fault)) && moment === undefined && members.includes(onlyTarget(params)!),
  );
  const staying = given === undefined ? chance.pick(members) : onlyTarget(given.params)!;
  const shiftUs = given?.atUs ?? share(35, 60);
  const firstUs = Math.max(0, shiftUs - share(25, 50));
  const secondForUs = share(25, 50);

  const added: PlannedFault[] = [];
  let others = members.filter((node) => node !== staying);
  for (let i = 0; i < 2 * minority; i++) {
    const node = chance.pick(others);
    others = others.filter((other) => other !== node);
    const { outages } = aimAt(site, node, chance);
    if (outages.length === 0) return undefined;
    const [atUs, forUs] = i < minority ? [firstUs, shiftUs - firstUs] : [shiftUs, secondForUs];
    added.push(occurrence(chance.pick(outages), i + 1, atUs, forUs + 1));
  }
  const { crashes } = aimAt(site, staying, chance);
  if (given === undefined && crashes.length > 0 && chance.odds(75))
    added.push(occurrence(chance.pick(crashes), added.length + 1, shiftUs, share(0, 2) + 1));
  return withFaults(plan, [...listed, ...added]);
}
