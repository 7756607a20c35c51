/** Looks up a scenario's strategy by name, and uses it to make the plan of each seed. */

import type { GeneralStrategyName, Plan, ProfileName, StrategyName } from "../worlds/scenario.ts";
import { Chance } from "./common/chance.ts";
import type { PlanContext, Strategy, Transform } from "./common/context.ts";
import { applies, planByProfiles } from "./servers/by-profiles.ts";
import { isLoadOpen, varyOperations } from "./servers/operations.ts";
import { factsOf } from "./servers/profiles/app-facts.ts";
import { isProfile } from "./servers/profiles/index.ts";
import { spreadDelays } from "./servers/untried-lines.ts";
import { coverage } from "./strategies/coverage.ts";
import { crashPoints, pointsOfARun } from "./strategies/crash-points.ts";
import { exhaustive, exhaustiveRoot } from "./strategies/exhaustive.ts";
import { fates } from "./strategies/fates.ts";
import { withLongOutages } from "./strategies/long-outage.ts";
import { avoidIdleSpares } from "./strategies/membership/idle-spares.ts";
import { mixture } from "./strategies/mixture.ts";
import { places } from "./strategies/places.ts";
import { pct, pos } from "./strategies/priorities.ts";
import { swarm } from "./strategies/swarm.ts";

/** Makes the plans of a scenario. */
export interface Planner {
  plan(seed: number): Plan;
  /** Describes how much of the search space these runs cover. Absent if its size is unknown. */
  covered?(baseSeed: number, runs: number): string;
}

function usualTransform(context: PlanContext, generate: (seed: number) => Plan, profile?: ProfileName): Transform {
  if (context.planner === "profiles") return planByProfiles(context, generate, profile);
  // It needs only messages and responses, so any simulated system can have it.
  if (profile === "reactive" && applies(profile, factsOf(context))) return planByProfiles(context, generate, profile);
  const mixFaults = withLongOutages(context, mixture(context));
  if (context.usesTcp !== true || !isLoadOpen(context)) return mixFaults;
  return (plan, chance, seed) => mixFaults(varyOperations(context, plan, new Chance("load", seed)), chance, seed);
}

const transforms = {
  random: () => (plan) => plan,
  swarm,
  places,
  fates,
  pct,
  pos,
  "crash-points": crashPoints,
} satisfies Readonly<Record<Exclude<GeneralStrategyName, "mixture" | "coverage" | "exhaustive">, Strategy>>;

function transformOf(name: StrategyName, context: PlanContext, generate: (seed: number) => Plan): Transform {
  if (name === "mixture" || isProfile(name)) return usualTransform(context, generate, isProfile(name) ? name : undefined);
  return transforms[name as keyof typeof transforms](context);
}

/** `generate` gives the plan that the scenario itself generates for a seed. */
export function planner(name: StrategyName, context: PlanContext, generate: (seed: number) => Plan): Planner {
  const planOfSeed = (seed: number): Plan =>
    avoidIdleSpares(context, generate(seed), new Chance("spares", strategyRoot(name, seed)));
  if (name === "exhaustive") {
    const { plan, covered } = exhaustive(context, () => planOfSeed(exhaustiveRoot));
    return { plan: (seed) => plan(planOfSeed(seed), new Chance(name, seed), seed), covered };
  }
  const transform =
    name === "coverage" ? coverage(context, planOfSeed, mixture(context)) : transformOf(name, context, planOfSeed);
  return {
    plan: (seed) => spreadDelays(context, transform(planOfSeed(seed), new Chance(name, seed), seed), strategyRoot(name, seed)),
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
