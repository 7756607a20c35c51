/** Adds operator commands to a plan, if the protocol declares that its servers accept them at any time. */

import type { PlannedFault } from "../../faults/fault.ts";
import { isCrash } from "../../faults/fault.ts";
import type { Plan } from "../../worlds/scenario.ts";
import type { Chance } from "../common/chance.ts";
import type { PlanContext } from "../common/context.ts";
import { withFaults } from "../common/groups.ts";
import { findRepeatingItems } from "./deviations.ts";

/** The fault that gives orders. */
const word = "operate";

export const givesOrders = (fault: string): boolean => fault === word;

/** Gaps between orders: about as in a scenario with orders, or so short that most faults meet one in progress. */
const paces = [
  { min: 300_000, max: 2_000_000 },
  { min: 50_000, max: 400_000 },
];

/** Adds orders of one kind or of all kinds. Adds none if the scenario has no crashes, or has its own orders. */
export function addOrders(context: PlanContext, plan: Plan, chance: Chance): Plan {
  const { scenario, orders } = context;
  const known = Object.keys(orders).filter((name) => {
    const { givenTo, shrinks, changesMembers } = orders[name]!;
    // The operator must know of every change of the members.
    return givenTo !== undefined && (scenario.membership === undefined || (shrinks ?? changesMembers) !== true);
  });
  if (known.length === 0 || findRepeatingItems(context, isCrash).length === 0) return plan;
  if (scenario.faults.some(({ fault }) => givesOrders(fault))) return plan;
  const generated = chance.odds(50) ? known : [chance.pick(known)];
  const everyUs = chance.pick(paces);
  const given: PlannedFault[] = [];
  for (let atUs = chance.between(0, everyUs.max); atUs < plan.healAtUs; atUs += chance.between(everyUs.min, everyUs.max)) {
    const order = chance.pick(generated);
    given.push({ id: `operator.${given.length + 1}`, fault: word, atUs, params: { select: orders[order]!.givenTo!, order } });
  }
  return withFaults(plan, [...plan.faults, ...given]);
}
