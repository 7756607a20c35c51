/** The servers of a run as its recovery sees them, on any host, and their description without faults. */

import type { NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import { describeGroup, type Healthy } from "../../../sim/model/health.ts";
import type { Scenario } from "../../../worlds/scenario.ts";
import type { Stability } from "./stability.ts";

export interface WatchedServer {
  readonly id: NodeId;
  readonly role: string;
  readonly stability: Stability;
  /** Whether it is a job that has done its work, or a test. */
  readonly isFinished: boolean;
  /** Whether it has finished under faults, although none had stopped it. It may be a worker that has taken a lost connection for the end of its work. */
  readonly hasQuit?: boolean;
  readonly hasProcess: boolean;
  /** What it has printed last. */
  readonly lastLine: string | undefined;
  /** The ability to listen on the port for clients, if its role declares one. */
  readonly clientPort: string | undefined;
  /** Every port that it has opened in this run, as an ability. */
  readonly openedPorts: ReadonlySet<string>;
  /** Every program that it has run in this run, as an ability. */
  readonly startedPrograms?: ReadonlySet<string>;
  /** Its open ports and its programs now, as abilities. `withoutHandlers`: not the programs that may serve one connection. */
  abilities(withoutHandlers?: boolean): string[];
}

/** The abilities of a server. Each continues "it does not". */
export const ability = {
  running: "keep running",
  port: (port?: number, isUdp = false): string =>
    port === undefined ? "listen on any port" : `listen on ${isUdp ? "UDP " : ""}port ${port}`,
  program: (name: string, nth: number): string => `run ${name}${nth > 1 ? ` ${nth} times` : ""}`,
  /** It names the role, so that one job cannot stand in for another. */
  unfinished: (role: string): string => `go on working as ${role}`,
} as const;

export const isProgram = (name: string): boolean => name.startsWith("run ");
export const isPort = (name: string): boolean => name.startsWith("listen ");

/** A job that has finished counts, both without faults and after them, so that it cannot stand in for a server that fails. */
const keepsRunning = ({ isFinished, stability }: WatchedServer, nowUs: number): boolean =>
  isFinished || stability.isStable(nowUs);

/** The abilities that say whether a server is up. Unlike ports and programs, they count only while it has them. */
export function vitalsOf(server: WatchedServer, nowUs: number): string[] {
  const running = keepsRunning(server, nowUs) ? [ability.running] : [];
  return server.isFinished ? running : [...running, ability.unfinished(server.role)];
}

/** Servers of one role may swap places. So may all that are alone in their roles, as the services of a compose file mostly are. */
export function groupsOf({ servers }: Scenario, all: readonly WatchedServer[]): Map<string, WatchedServer[]> {
  const groups = new Map<string, WatchedServer[]>();
  for (const server of all) {
    const name = servers.filter(({ role }) => role === server.role).length > 1 ? server.role : "";
    groups.set(name, [...(groups.get(name) ?? []), server]);
  }
  return groups;
}

/** How long a run goes on to see what lasts. It costs little while the cluster is quiet, so it also ends after some events. */
export interface Watch {
  readonly forUs: number;
  readonly maxEvents: number;
}

/** Watches the servers, and describes what they do throughout the second half of that time. */
export function describeServers(scenario: Scenario, cluster: Cluster, all: readonly WatchedServer[], watch: Watch): Healthy {
  const servers = all.filter(({ id }) => !scenario.servers.some((one) => one.id === id && one.spare === true));
  const fromUs = cluster.nowUs;
  const lastEvent = cluster.events + watch.maxEvents;
  const sinceUs = new Map(servers.map((server) => [server, new Map<string, number>()]));
  const look = (): boolean => {
    for (const [server, before] of sinceUs) {
      // A peer may do without a connection that it once had, so the programs that serve one are not required.
      const now = [...server.abilities(true), ...vitalsOf(server, cluster.nowUs)];
      sinceUs.set(server, new Map(now.map((name) => [name, before.get(name) ?? cluster.nowUs])));
    }
    return cluster.events < lastEvent;
  };
  cluster.runWhile(fromUs + watch.forUs, look);
  look();
  const lasting = (server: WatchedServer): [string, number][] =>
    [...sinceUs.get(server)!].filter(([, atUs]) => atUs <= (fromUs + cluster.nowUs) / 2);
  const namesOf = (server: WatchedServer): Set<string> => new Set(lasting(server).map(([name]) => name));
  const groups = [...groupsOf(scenario, servers)].map(([name, members]) => [name, describeGroup(members.map(namesOf))]);
  const roles: Record<string, string[]> = {};
  for (const server of servers) roles[server.role] = [...new Set([...(roles[server.role] ?? []), ...namesOf(server)])];
  const startUs = Math.max(fromUs, ...servers.flatMap(lasting).map(([, atUs]) => atUs));
  return { groups: Object.fromEntries(groups), roles, startUs };
}
