/** The default strategy for complete servers. Most runs have only a few items of the scenario, each of them often. */

import { fates } from "../fates.ts";
import { itemsPerRun, keepFewItems } from "../few-items.ts";
import { groupFaults, withFaults } from "../groups.ts";
import { mixture } from "../mixture.ts";
import { places } from "../places.ts";
import type { Strategy } from "../strategy.ts";
import { crowds } from "../swarm.ts";

/** One seed in so many has only delays of goroutines. A race within a node needs requests that meet, which outages prevent. */
const onlyDelaysEvery = 5;

export const serverMixture: Strategy = (site) => {
  const [usual, placed, fated] = [mixture(site), places(site), fates(site)];
  return (plan, chance, seed) => {
    const { groups, rest } = groupFaults(site, plan);
    const delays = groups.filter(
      ({ item }) => site.traits(item.fault).delaysGoroutines === true && !("inside" in Object(item.item)),
    );
    if (seed % onlyDelaysEvery === 0 && delays.length > 0 && groups.length > itemsPerRun.max) {
      const onlyDelays = withFaults(plan, [...rest, ...delays.flatMap(({ faults }) => faults)]);
      return crowds(site, onlyDelays, chance, { leftOut: 0, asGenerated: 0, short: false });
    }
    if (groups.length <= itemsPerRun.min || chance.odds(10)) return usual(plan, chance, seed);
    const few = keepFewItems(plan, groups, chance);
    let made = crowds(site, few, chance, { leftOut: 0, asGenerated: 20, short: chance.odds(75) });
    if (chance.odds(25)) made = fated(made, chance, seed);
    return chance.odds(40) ? placed(made, chance, seed) : made;
  };
};
