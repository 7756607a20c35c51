/** Makes the delays of successive seeds take different source lines, so that every line is tried before any is tried often. */

import { pickRange } from "../../faults/servers/delay-thread.ts";
import type { Plan } from "../../worlds/scenario.ts";
import type { PlanContext } from "../common/context.ts";
import { itemOf } from "../common/groups.ts";

/**
 * Steps around the circle of lines, from one seed to the next and from one fault of a run to the next. They are the fractions of the golden
 * ratio and of the square root of 2, whose multiples leave no large gap: a low-discrepancy sequence.
 */
const [stepPerSeed, stepPerFault] = [618_034, 414_214];

/** A `pick` that the scenario states is kept. */
export function spreadDelays({ scenario, traits }: Pick<PlanContext, "scenario" | "traits">, plan: Plan, seed: number): Plan {
  const free = scenario.faults.filter(({ fault, item }) => traits(fault).delaysGoroutines === true && !("pick" in Object(item)));
  if (free.length === 0) return plan;
  let pick = (((seed % pickRange) + pickRange) * stepPerSeed) % pickRange;
  const faults = plan.faults.map((fault) => {
    if (!("pick" in fault.params) || !free.some(({ id }) => id === fault.id || id === itemOf(fault.id))) return fault;
    pick = (pick + stepPerFault) % pickRange;
    return { ...fault, params: { ...fault.params, pick } };
  });
  return { ...plan, faults };
}
