/** Looks up a scenario's strategy by name, and uses it to make the plan of each seed. */

import type { GeneralStrategyName, Plan, ProfileName, StrategyName } from "../worlds/scenario.ts";
import { Chance } from "./common/chance.ts";
import type { PlanContext, Strategy, Transform } from "./common/context.ts";
import { coverage } from "./strategies/coverage.ts";
import { crashPoints, pointsOfARun } from "./strategies/crash-points.ts";
import { exhaustive, exhaustiveRoot } from "./strategies/exhaustive.ts";
import { fates } from "./strategies/fates.ts";
import { withLongOutages } from "./strategies/long-outage.ts";
import { avoidIdleSpares } from "./strategies/membership/idle-spares.ts";
import { mixture } from "./strategies/mixture.ts";
import { places } from "./strategies/places.ts";
import { pct, pos } from "./strategies/priorities.ts";
import { withQuietPhases } from "./strategies/quiet-phase.ts";
import { swarm } from "./strategies/swarm.ts";

/** Makes the plans of a scenario. */
export interface Planner {
  plan(seed: number): Plan;
  /** Describes how much of the search space these runs cover. Absent if the size of the space is unknown. */
  covered?(baseSeed: number, runs: number): string;
}

/** Returns the plan that the scenario itself generates for a seed. */
type Generate = (seed: number) => Plan;

/** The strategy that a kind of system uses for "mixture". `profile` is given if the scenario names a profile instead. */
export type UsualStrategy = (context: PlanContext, generate: Generate, profile?: ProfileName) => Transform;

/** The usual strategy of protocols. */
export const mixFaults: Strategy = (context) => withQuietPhases(context, withLongOutages(context, mixture(context)));

const strategies = {
  random: () => (plan) => plan,
  swarm,
  places,
  fates,
  pct,
  pos,
  "crash-points": crashPoints,
} satisfies Readonly<Record<Exclude<GeneralStrategyName, "mixture" | "coverage" | "exhaustive">, Strategy>>;

export function planner(name: StrategyName, context: PlanContext, generate: Generate, usual: UsualStrategy): Planner {
  const base: Generate = (seed) => avoidIdleSpares(context, generate(seed), new Chance("spares", strategyRoot(name, seed)));
  const planWith = (transform: Transform): Planner => ({ plan: (seed) => transform(base(seed), new Chance(name, seed), seed) });
  if (name === "exhaustive") {
    const { plan, covered } = exhaustive(context, () => base(exhaustiveRoot));
    return { ...planWith(plan), covered };
  }
  if (name === "coverage") return planWith(coverage(context, base, mixture(context)));
  if (isSimple(name)) return planWith(strategies[name](context));
  return planWith(usual(context, base, name === "mixture" ? undefined : name));
}

function isSimple(name: StrategyName): name is keyof typeof strategies {
  return Object.hasOwn(strategies, name);
}

/** The seed from which a run's randomness derives. Variations of one base run share it, and so share their plan and network. */
export function strategyRoot(name: StrategyName, seed: number): number {
  if (name === "exhaustive") return exhaustiveRoot;
  return name === "crash-points" ? Math.floor((seed - 1) / pointsOfARun) + 1 : seed;
}

/** Whether the strategy replaces the scenario's repeating faults with faults that the strategy plans. */
export function replacesFaults(name: StrategyName): boolean {
  return name === "exhaustive" || name === "crash-points";
}
