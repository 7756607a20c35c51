/** The default strategy for complete servers. Most runs have only a few items of the scenario, each of them often. */

import { isBusySeed } from "../../../scenario/plan/sizes.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import { Chance } from "../chance.ts";
import { fates } from "../fates.ts";
import { itemsPerRun, keepFewItems, onlyDelays } from "../few-items.ts";
import { groupFaults } from "../groups.ts";
import { mixture } from "../mixture.ts";
import { places } from "../places.ts";
import type { Site, Strategy } from "../strategy.ts";
import { crowds } from "../swarm.ts";
import { busyOperations, varyLatency, withHardlyAnyFault } from "./busy.ts";
import { crashTogether } from "./crash-together.ts";
import { withMostlyDamage } from "./damage.ts";
import { isLoadOpen, varyOperations } from "./operations.ts";
import { interruptRecovery } from "./recovery.ts";
import { rollOutages } from "./rolling-outages.ts";
import { shiftMajority } from "./shifted-majority.ts";
import { raceThreads } from "./thread-races.ts";

export const serverMixture: Strategy = (site) => {
  const mixFaults = faultMixture(site);
  return (plan, chance, seed) => {
    const load = new Chance("load", seed);
    const patterned = isLoadOpen(site) ? fixedPattern(site, plan, seed) : undefined;
    if (patterned !== undefined) return patterned;
    if (!isLoadOpen(site) || !isBusySeed(site.scenario, seed)) {
      const varied = varyOperations(site, plan, load);
      return aimFaults(site, varied, new Chance("recovery", seed)) ?? mixFaults(varied, chance, seed);
    }
    const busy = busyOperations(site, plan, load);
    const tolerated = groupFaults(site, busy).groups.filter(({ item }) => item.isOptional === true);
    return varyLatency(site, onlyDelays(site, busy, tolerated, chance, seed) ?? withHardlyAnyFault(site, busy, chance), load);
  };
};

/**
 * A run of executables takes seconds, so a search has too few to leave these patterns to chance. Each has seeds of its own, none of which
 * is a busy one, and they leave some of the seeds whose probes come first (see worlds/settle.ts). Undefined for the other seeds.
 */
function fixedPattern(site: Site, plan: Plan, seed: number): Plan | undefined {
  if (site.hasExecutableRoles !== true) return undefined;
  const race = raceThreads(site, plan, new Chance("thread races", seed), seed);
  if (race !== undefined) return race;
  const chance = new Chance("cluster pattern", seed);
  if (seed % 10 === 6) return crashTogether(site, plan, chance);
  if (seed % 10 === 4 || seed % 10 === 9) return rollOutages(site, plan, chance) ?? crashTogether(site, plan, chance);
  return undefined;
}

/** Undefined for most runs. */
function aimFaults(site: Site, plan: Plan, chance: Chance): Plan | undefined {
  if (chance.odds(20)) return interruptRecovery(site, plan, chance);
  return chance.odds(20) ? shiftMajority(site, plan, chance) : undefined;
}

/** Other apps get varied operations only under `tolerated`. */
export const appMixture: Strategy = (site) => {
  const mixFaults = mixture(site);
  if (!isLoadOpen(site)) return mixFaults;
  return (plan, chance, seed) => mixFaults(varyOperations(site, plan, new Chance("load", seed)), chance, seed);
};

const faultMixture: Strategy = (site) => {
  const [usual, placed, fated] = [mixture(site), places(site), fates(site)];
  return (plan, chance, seed) => {
    const { groups } = groupFaults(site, plan);
    const delayed = groups.length > itemsPerRun.max ? onlyDelays(site, plan, groups, chance, seed) : undefined;
    if (delayed !== undefined) return delayed;
    const damaged = withMostlyDamage(site, plan, chance);
    if (damaged !== undefined) return damaged;
    if (groups.length <= itemsPerRun.min || chance.odds(10)) return usual(plan, chance, seed);
    const few = keepFewItems(plan, groups, chance);
    let made = crowds(site, few, chance, { leftOut: 0, asGenerated: 20, short: chance.odds(75) });
    if (chance.odds(25)) made = fated(made, chance, seed);
    return chance.odds(40) ? placed(made, chance, seed) : made;
  };
};
