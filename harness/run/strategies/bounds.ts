/** Moves the drift of clocks to the ends of its range. A uniform draw hardly ever has two clocks at opposite bounds, where leases are tightest. */

import type { Plan } from "../../scenario/scenario.ts";
import { itemOf } from "./groups.ts";
import type { Site } from "./strategy.ts";

export function driftAtBounds(site: Site, plan: Plan): Plan {
  const items = new Set(site.scenario.faults.map(({ id }) => id));
  const drifts = ({ id, fault }: Plan["faults"][number]): boolean =>
    site.traits(fault).timerErrorPpm !== undefined && items.has(itemOf(id));
  if (!plan.faults.some(drifts)) return plan;
  const faults = plan.faults.map((planned) =>
    drifts(planned) ? { ...planned, params: site.source.extreme(itemOf(planned.id), planned.params) } : planned,
  );
  return { ...plan, faults };
}
