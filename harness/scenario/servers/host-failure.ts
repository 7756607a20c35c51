/** Checks that a scenario can have the rows of `supports: [host-failure]`. */

import type { Cluster } from "../../faults/fault.ts";
import type { System } from "../../worlds/world.ts";
import type { Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";

/** The rows consist of these faults. */
const words = ["pause", "power-cut", "crash", "kill"];

export function checkHostFailure(
  { supports = [], format }: ScenarioFile,
  system: System,
  cluster: Cluster,
  report: Report,
): void {
  const at = supports.indexOf("host-failure");
  // A counterexample may have lost the services.
  if (at < 0 || format !== undefined || system.unavailable !== undefined) return;
  const complain = (message: string): void => report(["supports", at], "does-not-go-together", message);
  const excluded = system.doesNotTolerate?.find((word) => words.includes(word));
  if (cluster.hasServices !== true)
    complain(
      "host-failure is for the table of an HTTP service; remove the entry, since persistence gives a store its power cuts",
    );
  else if (excluded !== undefined)
    complain(`host-failure needs the fault ${excluded}, which is in doesNotTolerate; remove one of them`);
}
