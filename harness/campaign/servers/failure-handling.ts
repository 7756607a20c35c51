/** Decides which failures of Linux servers are shrunk on all workers, and which are traced before that. */

import { alertsCheck } from "../../alerts/monitoring/settings.ts";
import { isUnfinished } from "../../run/failure/unfinished.ts";
import type { Prepared } from "../../run/prepared.ts";
import type { Run } from "../../run/run.ts";
import { isExpected } from "../expectation.ts";

/** Whether `cutDown` applies. The other failures of servers are either not shrunk, or in a way of their own. */
export function canCutDown({ world, workload }: Prepared, run: Run): boolean {
  if (world.policy.shrinkWorkUs === undefined || !world.repeats || workload.script !== undefined) return false;
  return !isUnfinished(run) && !["determinism", "async", alertsCheck].includes(run.violation!.check);
}

/** Whether the whole run is made again for a trace, with or without shrinking. That also checks its determinism. */
export function isTracedAsFound(prepared: Prepared, run: Run): boolean {
  return run.violation !== undefined && canCutDown(prepared, run) && !isExpected(prepared.scenario, run.violation);
}
