/** A rollout of pods may outlast the workload by minutes, and no operation would then meet both versions. */

import { hasController } from "../../faults/servers/containers.ts";
import type { Plan } from "../../worlds/scenario.ts";
import type { PlanContext } from "../common/context.ts";
import { stretched } from "./operations.ts";
import { longestStopOf } from "./reactive/stops.ts";

/** Spreads the later operations over the time that one pod may take to stop, and that all have taken to start. */
export function spreadOverRollout(context: PlanContext, plan: Plan): Plan {
  const { containers } = context;
  const upgrade = plan.faults.find(({ fault }) => context.traits(fault).changesVersion === true);
  if (upgrade === undefined || containers === undefined || !hasController(context)) return plan;
  const stopUs = longestStopOf({ containers: Object.fromEntries(containers) }, [...containers.keys()]);
  return stretched(plan, Math.floor((upgrade.atUs + plan.healAtUs) / 2), stopUs + context.startUpUs());
}
