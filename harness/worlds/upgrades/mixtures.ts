/**
 * Names the mixtures of versions: how many servers of each role have the new version, and whether a rollback led there. After a
 * rollback, old code meets what new code has written and agreed on, so the same numbers are another mixture.
 */

import type { NodeId } from "../../protocol.ts";
import type { Scenario } from "../scenario.ts";
import type { VersionChange } from "./rollouts.ts";

/** The servers that an upgrade restarts. */
export function versionedServers({ servers, old }: Scenario): Scenario["servers"] {
  return servers.filter(({ id, role }) => role !== "" && !old!.services.includes(id) && !old!.unchanged?.includes(id));
}

function rolesOf(scenario: Scenario): (readonly [role: string, nodes: readonly NodeId[]])[] {
  const servers = versionedServers(scenario);
  const roles = [...new Set(servers.map(({ role }) => role))];
  return roles.map((role) => [role, servers.filter((server) => server.role === role).map(({ id }) => id)]);
}

/** `counts`: the upgraded servers of each role. */
function nameOf(roles: ReturnType<typeof rolesOf>, counts: readonly number[], isRollback: boolean): string {
  const parts = roles.map(([role, { length }], i) => `${counts[i]} of ${length} ${role} ${length === 1 ? "node" : "nodes"}`);
  return `${parts.join(" and ")}${isRollback ? " after a rollback" : ""}`;
}

/** The mixtures of one run. Servers that restart together lead to one mixture. */
export function mixturesOf(scenario: Scenario, changes: readonly VersionChange[]): string[] {
  const roles = rolesOf(scenario);
  const upgraded = new Set<NodeId>();
  const names = new Set<string>();
  for (const [i, { node, to, stage }] of changes.entries()) {
    if (!roles.some(([, nodes]) => nodes.includes(node))) continue;
    if (to === "new") upgraded.add(node);
    else upgraded.delete(node);
    if (changes[i + 1]?.stage === stage) continue;
    const counts = roles.map(([, nodes]) => nodes.filter((one) => upgraded.has(one)).length);
    names.add(nameOf(roles, counts, to === "old"));
  }
  return [...names];
}

/** Every mixture that an upgrade or a rollback can lead to. `rollsBackComplete`: whether a rollback may follow a complete upgrade. */
export function possibleMixtures(scenario: Scenario, rollsBackComplete: boolean): string[] {
  const roles = rolesOf(scenario);
  let all: number[][] = [[]];
  for (const [, nodes] of roles)
    all = all.flatMap((counts) => Array.from({ length: nodes.length + 1 }, (_, count) => [...counts, count]));
  // A rollback leaves at least one old server, and an upgrade that stopped early has left another.
  const maxAfterRollback = versionedServers(scenario).length - (rollsBackComplete ? 1 : 2);
  const afterRollback = all.filter((counts) => counts.reduce((sum, count) => sum + count, 0) <= maxAfterRollback);
  // The first has no new server, which no upgrade leads to.
  return [
    ...all.slice(1).map((counts) => nameOf(roles, counts, false)),
    ...afterRollback.map((counts) => nameOf(roles, counts, true)),
  ];
}
