/** Runs with few kinds of fault. Many faults at once seldom leave two sides of a partition that both work, and so could disagree. */

import type { Plan } from "../../../worlds/scenario.ts";
import type { Chance } from "../../common/chance.ts";
import type { PlanContext } from "../../common/context.ts";
import { groupFaults, itemOf, withFaults } from "../../common/groups.ts";
import { avoidIdleSpares } from "../membership/idle-spares.ts";

/**
 * Replaces the faults that `tolerated` has added by one kind that cuts servers off, and at most one other kind. Returns undefined
 * if no tolerated fault cuts servers off.
 */
export function fewFaults(context: PlanContext, plan: Plan, chance: Chance): Plan | undefined {
  const { scenario, source, traits } = context;
  const tolerated = scenario.faults.filter(({ isOptional }) => isOptional === true);
  const cutting = tolerated.filter(({ fault }) => traits(fault).isolatesNode === true);
  if (cutting.length === 0) return undefined;
  const { id, fault, when } = chance.pick(cutting);
  if (!("every" in when)) return undefined;
  const others = groupFaults(context, plan).groups.filter(({ item }) => item.isOptional === true && item.id !== id);
  const faults = [
    ...plan.faults.filter((planned) => !tolerated.some((item) => item.id === itemOf(planned.id))),
    ...chance.some(others, chance.between(0, 1)).flatMap((group) => group.faults),
  ];
  const gapUs = (): number => chance.between(when.every.minUs, when.every.maxUs);
  for (let [atUs, nth] = [gapUs(), 1]; atUs < plan.healAtUs; atUs += gapUs(), nth++) {
    const forUs = source.lasting(chance.next, id);
    faults.push({
      id: `${id}.${nth}`,
      fault,
      atUs,
      ...(forUs !== undefined && { forUs }),
      params: source.params(chance.next, id),
    });
  }
  return avoidIdleSpares(context, withFaults(plan, faults), chance);
}
