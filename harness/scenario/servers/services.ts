/** Decides whether a scenario tests a service instead of a store, and groups its servers by name. */

import { sessionsLast } from "../../check/servers/sessions.ts";
import type { NodeId } from "../../protocol.ts";
import { requests } from "../../workloads/requests.ts";
import { atLeastOnce, jobs } from "../../workloads/servers/back-ends/jobs/index.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { System } from "../../worlds/world.ts";
import { worldOf } from "../catalogue.ts";
import type { Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";

/** Containers that claim to survive recreation without any volume cannot be a store. */
function isStateless({ supports = [] }: ScenarioFile, system: System): boolean {
  if (!supports.includes("recreation")) return false;
  const containers = [...(worldOf(system).containers?.values() ?? [])];
  return containers.length > 0 && !containers.some(({ hasVolume }) => hasVolume);
}

/** A scenario with failovers or maintenance tests the queue itself. */
function asksForStore({ supports = [] }: ScenarioFile): boolean {
  return supports.includes("failover") || supports.includes("maintenance");
}

export function compileRoundTrip(file: ScenarioFile, system: System): Pick<Scenario, "roundTrip"> {
  if (!Object.hasOwn(file.workload, jobs.name)) return {};
  const { builtInClient, isHttpService } = system;
  if (builtInClient !== undefined) return builtInClient.roundTrip === undefined ? {} : { roundTrip: builtInClient.roundTrip };
  const { policy, isLive } = worldOf(system);
  const isService = policy.kind === "servers" && isLive !== true && isHttpService === true;
  return isService && !asksForStore(file) ? { roundTrip: "own" } : {};
}

/** Returns the scenario with the default checks of the HTTP client. A limit that allows losses takes the place of their check. */
export function withServiceChecks(file: ScenarioFile, { builtInClient }: System, report: Report): ScenarioFile {
  const { roundTrip, logsIn = false } = builtInClient ?? {};
  if (!logsIn && [file.check].flat().includes(sessionsLast.name))
    report(["check"], "check-does-not-apply", `"${sessionsLast.name}" needs "login"; add that, or remove the check`);
  if (file.check !== undefined || (roundTrip === undefined && !logsIn)) return file;
  const forbidsLosses = roundTrip !== undefined && !file.limits?.["lost-writes"];
  return { ...file, check: [...(forbidsLosses ? [atLeastOnce.name] : []), ...(logsIn ? [sessionsLast.name] : []), "invariants"] };
}

export function compileServices(
  file: ScenarioFile,
  system: System,
  servers: Scenario["servers"],
): Pick<Scenario, "services" | "roundTrip"> {
  const trip = compileRoundTrip(file, system);
  const isOfRequests =
    Object.hasOwn(file.workload, requests.name) && (system.isHttpService === true || isStateless(file, system));
  if (!isOfRequests && trip.roundTrip === undefined) return {};
  const { containers, relays = [] } = worldOf(system);
  const byName = new Map<string, NodeId[]>();
  for (const { id, role } of servers) {
    if (relays.includes(id)) continue;
    const name = containers?.get(id)?.service ?? role;
    byName.set(name, [...(byName.get(name) ?? []), id]);
  }
  return { ...trip, services: [...byName].map(([name, nodes]) => ({ name, nodes })) };
}
