/** Checks that a scenario can have the rows of `supports: [host-failure]` and `supports: [reboot]`. */

import type { Cluster } from "../../faults/fault.ts";
import type { System } from "../../worlds/world.ts";
import type { Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";
import { isMarkedExplicit } from "../stored/format.ts";

/** The rows consist of these faults. */
const words = ["pause", "power-cut", "crash", "kill"];

export function checkHostFailure(file: ScenarioFile, system: System, cluster: Cluster, report: Report): void {
  const { supports = [] } = file;
  const at = supports.indexOf("host-failure");
  // A counterexample may have lost the services.
  if (at < 0 || isMarkedExplicit(file) || system.unavailable !== undefined) return;
  const complain = (message: string): void => report(["supports", at], "does-not-go-together", message);
  const excluded = system.doesNotTolerate?.find((word) => words.includes(word));
  if (cluster.hasServices !== true)
    complain(
      "host-failure is for the table of an HTTP service; remove the entry, since persistence gives a store its power cuts",
    );
  else if (excluded !== undefined)
    complain(`host-failure needs the fault ${excluded}, which is in doesNotTolerate; remove one of them`);
}

export function checkReboot(file: ScenarioFile, system: System, cluster: Cluster, report: Report): void {
  const { supports = [] } = file;
  const at = supports.indexOf("reboot");
  if (at < 0 || isMarkedExplicit(file) || system.unavailable !== undefined) return;
  const complain = (message: string): void => report(["supports", at], "does-not-go-together", message);
  const hasCompose = [...(cluster.containers?.values() ?? [])].some(({ isReplacedAtStop }) => !isReplacedAtStop);
  const excluded = system.doesNotTolerate?.find((word) => word === "reboot" || word === "terminate");
  if (cluster.hasServices !== true || !hasCompose)
    complain("reboot is for the table of an HTTP service that has a compose file; remove the entry");
  else if (excluded !== undefined)
    complain(`reboot needs the fault ${excluded}, which is in doesNotTolerate; remove one of them`);
}
