/** Keeps faults away from the servers that accept only some kinds of them. It changes the plan, so a saved run needs no such rule. */

import type { Params, PlannedFault } from "../../faults/fault.ts";
import type { Groups } from "../../faults/sides.ts";
import type { NodeId } from "../../protocol.ts";
import type { FaultItem, Scenario } from "../scenario.ts";
import type { Setup } from "../world.ts";

/** The nodes and roles at which the scenario itself aims an item. */
function namesIn({ item, fault, isOptional }: FaultItem): string[] {
  if (isOptional === true) return [];
  return [Object(item)[fault]].flat(2).flatMap((target) => String(target).split(/\s*<?->\s*/));
}

/** The servers that a fault is aimed at. Those at the other end of a named target's links are only its peers. */
function targetsOf({ servers, clients, zones = {} }: Scenario, names: readonly string[], params: Params): Scenario["servers"] {
  const known = [...servers.flatMap(({ id, role }) => [id, role]), ...clients, ...Object.keys(zones)];
  if (!names.some((name) => known.includes(name))) return servers;
  if ("links" in params) return [];
  const firstSide = (params["groups"] as Groups | undefined)?.[0];
  return servers.filter(({ id }) => firstSide?.includes(id) ?? true);
}

/** Whether exclusions by kind leave no server that gets any of these faults. */
export function isExcludedEverywhere(
  { protocol, scenario }: Pick<Setup, "protocol" | "scenario">,
  words: readonly string[],
): boolean {
  const { allowedFaults, unharmed = [], testerRoles = [], serviceRoles = [] } = protocol.world ?? {};
  if (allowedFaults === undefined || allowedFaults.size === 0) return false;
  const spared = [...testerRoles, ...serviceRoles];
  const targets = scenario.servers.filter(({ id, role }) => !unharmed.includes(id) && !spared.includes(role));
  return targets.every(({ id }) => words.every((word) => allowedFaults.get(id)?.includes(word) === false));
}

/** The fault without the servers that are excluded from it. Undefined if nothing is left, and the same object if nothing is removed. */
export function withoutExcluded<Planned extends Pick<PlannedFault, "id" | "fault" | "params">>(
  { protocol, scenario, faults }: Pick<Setup, "protocol" | "scenario" | "faults">,
  planned: Planned,
): Planned | undefined {
  const allowed = protocol.world?.allowedFaults;
  if (allowed === undefined || allowed.size === 0) return planned;
  const { id, fault, params } = planned;
  const item = scenario.faults.find((one) => id === one.id || id.startsWith(`${one.id}.`));
  const names = item === undefined ? [] : namesIn(item);
  const isExcluded = (node: NodeId): boolean => allowed.get(node)?.includes(fault) === false;
  // As with `unharmed`, a role stands for its other servers if it has any.
  const isNamedRole = (role: string): boolean =>
    names.includes(role) && scenario.servers.every((server) => server.role !== role || isExcluded(server.id));
  const excluded = targetsOf(scenario, names, params).filter(
    (server) => isExcluded(server.id) && !names.includes(server.id) && !isNamedRole(server.role),
  );
  if (excluded.length === 0) return planned;
  // A selector may choose any of them during the run.
  if ("select" in params && item?.isOptional === true) return undefined;
  const left = faults.get(fault)!.without(params, new Set(excluded.map((server) => server.id)));
  if (left === undefined) return undefined;
  return JSON.stringify(left) === JSON.stringify(params) ? planned : { ...planned, params: left };
}
