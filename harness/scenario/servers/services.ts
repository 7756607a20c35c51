/** Decides whether a scenario tests a service instead of a store, and groups its servers by name. */

import { latestFormat, legacyOf } from "../../compat/formats.ts";
import type { NodeId } from "../../protocol.ts";
import { requests } from "../../workloads/requests.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { System } from "../../worlds/world.ts";
import { worldOf } from "../catalogue.ts";
import type { ScenarioFile } from "../schema.ts";

/** Containers that claim to survive recreation without any volume cannot be a store. */
function isStateless({ supports = [], format = latestFormat }: ScenarioFile, system: System): boolean {
  if (!supports.includes("recreation") || legacyOf(format).onlyStores) return false;
  const containers = [...(worldOf(system).containers?.values() ?? [])];
  return containers.length > 0 && !containers.some(({ hasVolume }) => hasVolume);
}

export function compileServices(file: ScenarioFile, system: System, servers: Scenario["servers"]): Pick<Scenario, "services"> {
  if (!Object.hasOwn(file.workload, requests.name)) return {};
  if (system.isHttpService !== true && !isStateless(file, system)) return {};
  const { containers, relays = [] } = worldOf(system);
  const byName = new Map<string, NodeId[]>();
  for (const { id, role } of servers) {
    if (relays.includes(id)) continue;
    const name = containers?.get(id)?.service ?? role;
    byName.set(name, [...(byName.get(name) ?? []), id]);
  }
  return { services: [...byName].map(([name, nodes]) => ({ name, nodes })) };
}
