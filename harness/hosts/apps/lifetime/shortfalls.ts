/** Compares the abilities that the servers have with the description of the healthy system. */

import { type Ability, describeGroup, type GroupHealth, type Healthy, shortfallsOf } from "../../../sim/servers/health.ts";
import { running } from "./abilities.ts";
import type { WatchedServer } from "./servers.ts";

/** An ability that too few servers of a group have. */
export interface Shortfall {
  readonly ability: Ability;
  /** Its key in `groups` of the description, and its servers. */
  readonly group: string;
  readonly members: readonly WatchedServer[];
  /** The servers that lack it, and might be the ones to have it. */
  readonly lacking: readonly WatchedServer[];
}

/** `present`: the names of the abilities of each server that must recover. */
export function findShortfalls(
  healthy: Healthy | undefined,
  servers: readonly WatchedServer[],
  present: ReadonlyMap<WatchedServer, ReadonlySet<string>>,
): Shortfall[] {
  return [...groupsOf(healthy, servers)].flatMap(([group, members]) => {
    const { size, counts, abilities } = requirementsOf(healthy, group, members);
    return Object.entries(counts).flatMap(([name, count]) => {
      const ability = abilities.find((one) => one.name === name)!;
      // An unrelated server is not blamed for an ability, and its absence excuses nobody.
      const related = members.filter((server) => present.get(server)?.has(name) === true || mayHave(healthy, server, ability));
      const required = { size: Math.min(size, related.length), counts: { [name]: count } };
      const remaining = related.flatMap((server) => present.get(server) ?? []);
      if (shortfallsOf(required, remaining).length === 0) return [];
      return [{ ability, group, members, lacking: related.filter((server) => present.get(server)?.has(name) === false) }];
    });
  });
}

/** The servers by the key of their group. A role that is not described is a group of its own. */
export function groupsOf(healthy: Healthy | undefined, servers: readonly WatchedServer[]): Map<string, WatchedServer[]> {
  const described = Object.entries(healthy?.groups ?? {});
  return Map.groupBy(servers, ({ role }) => described.find(([, { roles }]) => roles.includes(role))?.[0] ?? role);
}

function requirementsOf(
  healthy: Healthy | undefined,
  key: string,
  members: readonly WatchedServer[],
): GroupHealth & { readonly abilities: readonly Ability[] } {
  const group = healthy?.groups[key];
  if (group !== undefined) return { ...group, abilities: group.roles.flatMap((role) => healthy!.roles[role]!) };
  const usual = members.map(usualAbilities);
  return { ...describeGroup(usual.map((all) => new Set(all.map(({ name }) => name)))), abilities: usual.flat() };
}

/** Without a description, a server must keep running, and listen for clients if it has. */
function usualAbilities({ clientPort, openedPorts }: WatchedServer): Ability[] {
  return clientPort !== undefined && openedPorts.has(clientPort.name) ? [running, clientPort] : [running];
}

/** Whether its role has this ability without faults, or it has opened this port itself. */
function mayHave(healthy: Healthy | undefined, { role, openedPorts }: WatchedServer, { kind, name }: Ability): boolean {
  return kind === "running" || openedPorts.has(name) || healthy?.roles[role]?.some((one) => one.name === name) === true;
}

/** Whether a server needs this ability in any case. Its other ports and its processes may end or differ without any fault. */
export function isEssential({ clientPort }: WatchedServer, { kind, name }: Ability): boolean {
  return kind === "running" || name === clientPort?.name;
}
