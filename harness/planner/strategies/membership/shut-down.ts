/** Shuts removed servers down in some runs, which shows whether the cluster still depends on them. The other runs show whether they disturb it. */

import type { Plan } from "../../../worlds/scenario.ts";
import type { Chance } from "../../common/chance.ts";

const removals: readonly string[] = ["remove-server", "replace-server"];

/** A fault that sets `shut-down` itself keeps its value. */
export function shutDownRemoved(plan: Plan, chance: Chance): Plan {
  if (!chance.odds(33)) return plan;
  const faults = plan.faults.map((planned) =>
    removals.includes(planned.fault) ? { ...planned, params: { shutsDown: true, ...planned.params } } : planned,
  );
  return { ...plan, faults };
}
