/** Describes the processes and ports that the servers have without faults. */

import { type Ability, describeGroup, type Healthy } from "../../../sim/servers/health.ts";
import type { Scenario } from "../../../worlds/scenario.ts";
import { vitalsOf, type WatchedCluster, type WatchedServer } from "./servers.ts";
import { type Watch, watchCluster } from "./watch.ts";

/** Servers may swap places if they run a common program, whatever their names are. So may all whose programs are unknown. */
export function groupByProgram(servers: readonly WatchedServer[]): WatchedServer[][] {
  const areAlike = ({ role, programs = [] }: WatchedServer, other: WatchedServer): boolean => {
    const others = other.programs ?? [];
    return role === other.role || programs.length + others.length === 0 || programs.some((name) => others.includes(name));
  };
  let groups: WatchedServer[][] = [];
  for (const server of servers) {
    const alike = groups.filter((group) => group.some((other) => areAlike(server, other)));
    groups = [...groups.filter((group) => !alike.includes(group)), [...alike.flat(), server]];
  }
  return groups;
}

/** An ability, and since when a server has had it without a gap, in µs. */
interface Held {
  readonly ability: Ability;
  readonly sinceUs: number;
}

/** Watches the servers, and returns what each has done throughout the second half of that time. Nothing incidental is part of that. */
export function watchLasting(
  cluster: WatchedCluster,
  servers: readonly WatchedServer[],
  watch: Watch,
): Map<WatchedServer, Held[]> {
  const fromUs = cluster.nowUs;
  const held = new Map(servers.map((server) => [server, new Map<string, Held>()]));
  const look = (): void => {
    const { nowUs } = cluster;
    for (const [server, before] of held) {
      const now = [...server.abilities().filter(({ isIncidental }) => isIncidental !== true), ...vitalsOf(server, nowUs)];
      held.set(server, new Map(now.map((ability) => [ability.name, before.get(ability.name) ?? { ability, sinceUs: nowUs }])));
    }
  };
  const halfwayUs = fromUs + watchCluster(cluster, watch, look) / 2;
  look();
  return new Map([...held].map(([server, all]) => [server, [...all.values()].filter(({ sinceUs }) => sinceUs <= halfwayUs)]));
}

/** Watches the servers other than the spares, and describes what lasts. */
export function describeServers(
  scenario: Pick<Scenario, "servers">,
  cluster: WatchedCluster,
  all: readonly WatchedServer[],
  watch: Watch,
): Healthy {
  const servers = all.filter(({ id }) => !scenario.servers.some((one) => one.id === id && one.spare === true));
  const fromUs = cluster.nowUs;
  const lasting = watchLasting(cluster, servers, watch);
  const abilitiesOf = (server: WatchedServer): Ability[] => lasting.get(server)!.map(({ ability }) => ability);
  const groups = groupByProgram(servers).map((members) => {
    const health = describeGroup(members.map((server) => new Set(abilitiesOf(server).map(({ name }) => name))));
    return [members[0]!.role, { ...health, roles: [...new Set(members.map(({ role }) => role))] }];
  });
  const roles: Record<string, Ability[]> = {};
  for (const server of servers) {
    const abilities = [...(roles[server.role] ?? []), ...abilitiesOf(server)];
    roles[server.role] = [...new Map(abilities.map((ability) => [ability.name, ability])).values()];
  }
  const startUs = Math.max(fromUs, ...[...lasting.values()].flat().map(({ sinceUs }) => sinceUs));
  return { groups: Object.fromEntries(groups), roles, startUs };
}
