/** Varies options of the protocol that the scenario does not set, where the protocol states that every combination is correct. */

import type { Plan } from "../../worlds/scenario.ts";
import type { Chance } from "../common/chance.ts";
import type { PlanContext } from "../common/context.ts";

/** Timers that are wrong by no more than this are steady. */
const steadyPpm = 50_000;

/** Adds a random value for each open option to the plan. */
export function varyOptions({ scenario, traits }: PlanContext, plan: Plan, chance: Chance): Plan {
  const { openOptions, openWithSteadyTimers = {}, options } = scenario;
  if (openOptions === undefined) return plan;
  const isSteady = plan.faults.every(({ fault, params }) => (traits(fault).timerErrorPpm?.(params) ?? 0) <= steadyPpm);
  const generated = Object.entries(openOptions).map(([name, values]) => [
    name,
    chance.pick(isSteady ? [...values, ...(openWithSteadyTimers[name] ?? [])] : values),
  ]);
  return { ...plan, options: { ...options, ...Object.fromEntries(generated) } };
}
