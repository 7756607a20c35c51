/** Adds the maintenance operations of a built-in client to the system of a scenario that asks for them. */

import { routineNames } from "../../workloads/servers/maintenance.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { System } from "../../worlds/world.ts";

/** Without `supports: [maintenance]`, `builtInMaintenance` keeps only the operations that the app lists itself. */
export function withBuiltInMaintenance(system: System, { toleratesMaintenance, servers }: Scenario): System {
  const { builtInMaintenance, maintenance = [], goals = [] } = system;
  if (builtInMaintenance === undefined) return system;
  const chosen = Object.entries(builtInMaintenance).filter(([name, { needsPeers }]) =>
    toleratesMaintenance ? !needsPeers || servers.length > 1 : maintenance.includes(name),
  );
  const kinds = Object.fromEntries(chosen);
  const routine = routineNames(kinds);
  return {
    ...system,
    builtInMaintenance: kinds,
    maintenance: [...new Set([...maintenance, ...routine])],
    goals: [...new Set([...goals, ...routine])],
  };
}
