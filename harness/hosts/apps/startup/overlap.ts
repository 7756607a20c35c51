/** Decides in which runs the starts of pods may overlap, and whether such a start is accepted. */

import { latestFormat, legacyOf } from "../../../compat/formats.ts";
import type { RoleLog } from "../../../sim/model/roles.ts";
import { startOf } from "../../../worlds/first-start.ts";
import type { Purpose } from "../../../worlds/purpose.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import { withStartFaults } from "../../../worlds/schedule-faults.ts";
import type { Setup } from "../../../worlds/world.ts";

/** The run that describes the system tries it, and the other warm starts follow its result. */
export function mayOverlapStart(setup: Setup, plan: Plan, seed: number, purpose: Purpose): boolean {
  const { format = latestFormat, old, workload, healthy } = setup;
  if (legacyOf(format).serialStarts || startOf(setup, seed) !== "warm") return false;
  // The timeouts of a rollout follow the duration of the start, and test commands take part in it.
  if (old !== undefined || workload.runsCommands === true) return false;
  if (withStartFaults(plan, true).faults.length > 0) return false;
  if (purpose.kind === "measure" && purpose.describes) return purpose.onPortScan === undefined;
  return purpose.kind === "describe" || healthy?.savedStartUs !== undefined;
}

/** A server that has started too early may have founded a cluster of its own, or joined none. */
export function isOneCluster(statuses: RoleLog["initial"] = {}): boolean {
  const roles = Object.values(statuses).map(({ role }) => role);
  const primaries = roles.filter((role) => role === "primary");
  return primaries.length === 1 && roles.includes("replica") && !roles.includes("detached");
}
