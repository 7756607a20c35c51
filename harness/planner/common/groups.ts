/**
 * Groups the faults of a plan by the item of the scenario that they come from, and decides which of them a strategy may change.
 */

import type { PlannedFault } from "../../faults/fault.ts";
import type { FaultItem, Plan, Scenario } from "../../worlds/scenario.ts";
import type { PlanContext } from "./context.ts";

/** The id of the item of `tolerated` that delays single packets a little. */
export const latePacketsItem = "tolerated-late-packets";

export interface Group {
  readonly item: FaultItem & { readonly when: { readonly every: { readonly minUs: number; readonly maxUs: number } } };
  readonly faults: readonly PlannedFault[];
}

/** Groups the repeating faults by item. `rest` holds the faults that a strategy must not change. */
export function groupFaults(
  { scenario, traits }: Pick<PlanContext, "scenario" | "traits">,
  plan: Plan,
): { readonly groups: readonly Group[]; readonly rest: readonly PlannedFault[] } {
  const free = new Map<string, Group["item"]>();
  for (const item of scenario.faults)
    if ("every" in item.when && traits(item.fault).keepsSchedule !== true) free.set(item.id, item as Group["item"]);
  const byItem = new Map<string, PlannedFault[]>();
  const rest: PlannedFault[] = [];
  for (const fault of plan.faults) {
    const id = itemOf(fault.id);
    if (!free.has(id)) rest.push(fault);
    else if (byItem.has(id)) byItem.get(id)!.push(fault);
    else byItem.set(id, [fault]);
  }
  return { groups: [...byItem].map(([id, faults]) => ({ item: free.get(id)!, faults })), rest };
}

/** "crash-1.3" is the third of "crash-1". */
export function itemOf(id: string): string {
  // Asked for each fault of each run, where a regular expression takes several times as long.
  let at = id.length - 1;
  while (at > 0 && id[at]! >= "0" && id[at]! <= "9") at--;
  return at < id.length - 1 && id[at] === "." ? id.slice(0, at) : id;
}

/** The plan with these faults, in the order of their times. */
export function withFaults(plan: Plan, faults: readonly PlannedFault[]): Plan {
  return { ...plan, faults: faults.toSorted((a, b) => a.atUs - b.atUs || (a.id < b.id ? -1 : 1)) };
}

/** The plan with only the faults that the scenario lists itself. */
export function withoutTolerated({ faults }: Scenario, plan: Plan): Plan {
  const tolerated = new Set(faults.flatMap(({ id, isOptional }) => (isOptional === true ? id : [])));
  return { ...plan, faults: plan.faults.filter(({ id }) => !tolerated.has(itemOf(id))) };
}
