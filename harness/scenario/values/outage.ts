/** The key `longest-outage`, which lets the search go beyond the durations of a scenario's faults. */

import { isOutage } from "../../faults/fault.ts";
import { parseDuration } from "../../text/units.ts";
import type { FaultItem, Scenario } from "../../worlds/scenario.ts";
import { type Catalogue, faultOf } from "../catalogue.ts";
import type { Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";

export function longestOutage(
  file: ScenarioFile,
  faults: readonly FaultItem[],
  catalogue: Catalogue,
  report: Report,
): Pick<Scenario, "longestOutageUs"> {
  const key = "longest-outage";
  if (file[key] === undefined) return {};
  const longestOutageUs = parseDuration(file[key])!;
  if (longestOutageUs === 0) report([key], "wrong-range", `expected a duration above 0, found ${file[key]}`);
  if (!faults.some(({ fault, when }) => "every" in when && isOutage(faultOf(fault, catalogue).traits)))
    report([key], "does-not-go-together", 'there is no outage to stretch; add a crash or a partition with "every"', "key");
  return { longestOutageUs };
}
