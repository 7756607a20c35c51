/** Looks up a scenario's strategy by name, and uses it to make the plan of each seed. */

import type { StrategyName } from "../../scenario/index.ts";
import { isProfile } from "../../scenario/plan/profiles.ts";
import type { Plan, ProfileName } from "../../worlds/scenario.ts";
import { isLoadOpen, varyOperations } from "../planner/operations.ts";
import { planByProfiles } from "../planner/planner.ts";
import { spreadDelays } from "../planner/untried-lines.ts";
import { Chance } from "./chance.ts";
import { coverage } from "./coverage.ts";
import { crashPoints, pointsOfARun } from "./crash-points.ts";
import { exhaustive, exhaustiveRoot } from "./exhaustive.ts";
import { fates } from "./fates.ts";
import { avoidIdleSpares } from "./membership/idle-spares.ts";
import { mixture } from "./mixture.ts";
import { places } from "./places.ts";
import { pct, pos } from "./priorities.ts";
import type { Site, Strategy, Transform } from "./strategy.ts";
import { swarm } from "./swarm.ts";

/** Makes the plans of a scenario. */
export interface Planner {
  plan(seed: number): Plan;
  /** Describes how much of the search space these runs cover. Absent if its size is unknown. */
  covered?(baseSeed: number, runs: number): string;
}

function usualTransform(site: Site, profile?: ProfileName): Transform {
  if (site.hasCompleteServers === true) return planByProfiles(site, profile);
  const mixFaults = mixture(site);
  if (site.usesTcp !== true || !isLoadOpen(site)) return mixFaults;
  return (plan, chance, seed) => mixFaults(varyOperations(site, plan, new Chance("load", seed)), chance, seed);
}

const transforms = {
  random: () => (plan) => plan,
  swarm,
  places,
  fates,
  pct,
  pos,
  mixture: usualTransform,
  "crash-points": crashPoints,
} satisfies Readonly<Record<Exclude<StrategyName, "coverage" | "exhaustive" | ProfileName>, Strategy>>;

/** `generate` gives the plan that the scenario itself generates for a seed. */
export function planner(name: StrategyName, site: Site, generate: (seed: number) => Plan): Planner {
  const planOfSeed = (seed: number): Plan =>
    avoidIdleSpares(site, generate(seed), new Chance("spares", strategyRoot(name, seed)));
  if (name === "exhaustive") {
    const { plan, covered } = exhaustive(site, () => planOfSeed(exhaustiveRoot));
    return { plan: (seed) => plan(planOfSeed(seed), new Chance(name, seed), seed), covered };
  }
  const transform =
    name === "coverage"
      ? coverage(site, planOfSeed, mixture(site))
      : isProfile(name)
        ? usualTransform(site, name)
        : transforms[name](site);
  return {
    plan: (seed) => spreadDelays(site, transform(planOfSeed(seed), new Chance(name, seed), seed), strategyRoot(name, seed)),
  };
}

/**
 * The seed from which a run's randomness derives. Variations of one base run share it, and so share their plan and
 * network.
 */
export function strategyRoot(name: StrategyName, seed: number): number {
  if (name === "exhaustive") return exhaustiveRoot;
  return name === "crash-points" ? Math.floor((seed - 1) / pointsOfARun) + 1 : seed;
}

/** Whether the strategy replaces the scenario's repeating faults with its own. */
export function replacesFaults(name: StrategyName): boolean {
  return name === "exhaustive" || name === "crash-points";
}
