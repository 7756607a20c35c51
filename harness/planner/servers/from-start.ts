/** Plans the faults of a program that ends. It may take no virtual time at all, so they count from its start, and some begin with it. */

import type { PlannedFault } from "../../faults/fault.ts";
import type { Plan } from "../../worlds/scenario.ts";
import type { Chance } from "../common/chance.ts";
import type { PlanContext } from "../common/context.ts";
import { groupFaults } from "../common/groups.ts";

function atStart(fault: PlannedFault, delayUs: number): PlannedFault {
  if (fault.moment !== undefined) return fault;
  return { ...fault, atUs: 0, moment: { place: "when", what: "start", nth: 1, ...(delayUs > 0 && { delayUs }) } };
}

export function fromStart(context: PlanContext, plan: Plan, chance: Chance): Plan {
  const { groups, rest } = groupFaults(context, plan);
  const repeated = groups.flatMap(({ faults }) => {
    const firstUs = Math.min(...faults.flatMap(({ atUs, moment }) => (moment === undefined ? atUs : [])));
    const earlierUs = chance.odds(50) ? firstUs : 0;
    return faults.map((fault) => atStart(fault, fault.atUs - earlierUs));
  });
  return { ...plan, faults: [...lastingDelay(context, plan, chance), ...rest.map((one) => atStart(one, one.atUs)), ...repeated] };
}

/** A delay for the whole run, if the scenario has a repeating one. No other fault can meet a program that never waits. */
function lastingDelay({ scenario, source, traits }: PlanContext, { healAtUs }: Plan, chance: Chance): PlannedFault[] {
  const items = scenario.faults.filter(
    ({ fault, item, when }) => traits(fault).delaysGoroutines === true && "every" in when && !("inside" in Object(item)),
  );
  if (items.length === 0) return [];
  const { id, fault } = chance.pick(items);
  return [atStart({ id: `${id}.0`, fault, atUs: 0, forUs: healAtUs, params: source.params(chance.next, id) }, 0)];
}
