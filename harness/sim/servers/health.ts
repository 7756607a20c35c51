/**
 * What a system does without faults, and the comparison with that behaviour after the heal. The comparison counts the servers
 * that have each ability and does not name them, because a failover makes servers swap places.
 */

import type { HealthyStatuses } from "./roles.ts";

/** Something that the processes of a server do continuously. */
export interface Ability {
  /** "running": it does not keep failing. "working": it has not finished as a job. "ready": its platform's probes succeed. */
  readonly kind: "running" | "working" | "ready" | "port" | "program";
  /** Identifies the ability, and is worded to follow "it does not". Baselines store this name, so it must never be reworded. */
  readonly name: string;
  /** The number of a port, where that is known. */
  readonly port?: number;
}

/** The names of what a server does continuously, such as "listen on port 5432" or "performs read". */
export type Abilities = ReadonlySet<string>;

/** Servers that may take each other's place. */
export interface GroupHealth {
  readonly size: number;
  /** By ability: how many of the servers have it. */
  readonly counts: Readonly<Record<string, number>>;
}

/** Plain data. */
export interface Healthy {
  /** The processes and ports of each group of roles, by the group's first role. */
  readonly groups: Readonly<Record<string, GroupHealth & { readonly roles: readonly string[] }>>;
  /** By role: the processes and ports that any of its servers has. */
  readonly roles: Readonly<Record<string, readonly Ability[]>>;
  /** How the servers of the clients' role respond. Absent if there is only one such server. */
  readonly responses?: GroupHealth | undefined;
  /** By server: the names of its programs, which tell the planner which servers are of one kind. */
  readonly programs?: Readonly<Record<string, readonly string[]>>;
  /** Only if the app can ask its servers for their roles. */
  readonly statuses?: HealthyStatuses | undefined;
  /** How long it took from the boot until all of this held, in µs. */
  readonly startUs: number;
  /** A sentence, if requests to a service have failed. No run can then be judged. */
  readonly calmFailures?: string;
  /** The read of a round trip has each value at most this many times. */
  readonly timesShown?: number;
}

/** The minimum time that a system is given to recover, in µs. */
export const slowRecoveryUs = 120_000_000;

/** How long a system may take to recover, in µs. A system that is slow to start gets longer. */
export function recoveryLimitUs(settleUs: number, healthy: Healthy | undefined, minUs = slowRecoveryUs): number {
  return Math.max(minUs, settleUs, 4 * (healthy?.startUs ?? 0));
}

export function describeGroup(servers: readonly Abilities[]): GroupHealth {
  const counts: Record<string, number> = {};
  for (const abilities of servers) for (const ability of abilities) counts[ability] = (counts[ability] ?? 0) + 1;
  return { size: servers.length, counts };
}

/**
 * The abilities that too few of `servers` have. If all servers had an ability, all must have it, including servers that have
 * joined since. Otherwise, each absent server is assumed to be a server that had the ability.
 */
export function shortfallsOf({ size, counts }: GroupHealth, servers: readonly Abilities[]): string[] {
  const absent = Math.max(0, size - servers.length);
  return Object.keys(counts).filter((ability) => {
    const required = counts[ability] === size ? servers.length : counts[ability]! - absent;
    return servers.filter((abilities) => abilities.has(ability)).length < required;
  });
}

/** How long Linux retransmits before a TCP connection fails, in µs. */
export const linuxTimeoutUs = 900_000_000;
