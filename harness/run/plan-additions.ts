/** Finds what a strategy has added to a plan beyond what its scenario asks for. Such runs do not count for `require: { answered }`. */

import { givesOrders } from "../planner/strategies/orders.ts";
import { hasFaultsAfterRareEvents } from "../planner/strategies/rare-events.ts";
import type { Plan } from "../worlds/scenario.ts";
import type { Prepared } from "./prepared.ts";
import type { PlanAdditions } from "./run.ts";

export function additionsOf(prepared: Prepared, plan: Plan): PlanAdditions {
  const hasAddedFaults = plan.longOutage !== undefined || hasFaultsAfterRareEvents(prepared.scenario, plan);
  return { ...(hasExtras(prepared, plan) && { hasExtras: true }), ...(hasAddedFaults && { hasAddedFaults }) };
}

function hasExtras({ scenario, faults }: Prepared, plan: Plan): boolean {
  if (scenario.explicit !== undefined) return false;
  const isUnrequested = (word: string): boolean =>
    (givesOrders(word) || faults.get(word)?.traits?.removesNodes === true) &&
    !scenario.faults.some(({ fault }) => fault === word);
  const longUs = (scenario.longestOutageUs ?? Infinity) / 2;
  return (
    plan.options !== undefined ||
    plan.operations.some(({ client }) => scenario.extraClients?.includes(client)) ||
    plan.faults.some(({ fault, forUs = 0 }) => isUnrequested(fault) || forUs > longUs)
  );
}
