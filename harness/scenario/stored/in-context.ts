/**
 * The migrations that the data of a file cannot decide, because they depend on a loaded scenario. `migrate` has all others, and `fmt` does not
 * apply these.
 */

import type { Workload } from "../../workloads/workload.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";
import type { Keys } from "./spellings.ts";

/**
 * Up to 0.11.0, the workload `jobs` had the limit `writes-resume` also for an HTTP service, whose limit is `requests-resume`. For a store it
 * still has, and only the system and the other keys of each case tell the two apart.
 */
export function migrateLimits({ limits }: ScenarioFile, { roundTrip }: Workload, report: Report): ScenarioFile["limits"] {
  if (roundTrip === undefined || limits?.["writes-resume"] === undefined) return limits;
  const { "writes-resume": time, ...others } = limits;
  if (others["requests-resume"] !== undefined) {
    const message = 'expected either "requests-resume" or its former name "writes-resume", found both; remove "writes-resume"';
    report(["limits", "writes-resume"], "either-or", message, "key");
  }
  return { "requests-resume": time, ...others };
}

/** Up to 0.10.0, a saved run did not have the `start` that its scenario demands. */
export function migrateSavedRun(run: Keys, { start }: Scenario): Keys {
  return start === undefined ? run : { start, ...run };
}
