/** Runs for races between the threads of an executable. They need requests that meet, and so many short delays and no outage. */

import { isCrash, type PlannedFault } from "../../../faults/fault.ts";
import { threadDelayItem } from "../../../scenario/values/tolerated-kinds.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Chance } from "../chance.ts";
import { withFaults } from "../groups.ts";
import type { Site } from "../strategy.ts";
import { listedFaults } from "./aim.ts";
import { inBursts } from "./busy.ts";
import { multiplyOperations } from "./operations.ts";

/** The more points there are, the shorter their delays, so that most requests still get through. */
const densities = [
  { count: 4, extraUs: 1_000 },
  { count: 2, extraUs: 4_000 },
  { count: 1, extraUs: 12_000 },
];

/** None of these is a busy seed. A lone server has no peers to lose, and without crashes little else can go wrong with it. */
function isRaceSeed({ scenario, traits }: Site, seed: number): boolean {
  if (scenario.servers.length > 1) return seed % 10 === 3;
  const hasCrashes = scenario.faults.some(({ fault }) => isCrash(traits(fault)));
  return seed % 5 === 3 || (seed % 5 === 4 && !hasCrashes);
}

/**
 * Replaces the faults of `tolerated` by delays at points that stay the same for the whole run. These begin before the first request, since
 * what is created on first use can race only once. Undefined for most seeds, and if `tolerated` delays no threads.
 */
export function raceThreads(site: Site, plan: Plan, chance: Chance, seed: number): Plan | undefined {
  const { scenario, source } = site;
  const item = scenario.faults.find(({ id }) => id === threadDelayItem);
  if (item === undefined || !isRaceSeed(site, seed)) return undefined;
  const params = { ...source.params(chance.next, item.id), ...chance.pick(densities) };
  const delay: PlannedFault = { id: `${item.id}.1`, fault: item.fault, atUs: 0, forUs: plan.healAtUs, params };
  return withFaults(inBursts(multiplyOperations(site, plan, 2, chance), chance), [...listedFaults(scenario, plan), delay]);
}
