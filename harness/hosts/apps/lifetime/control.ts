/** The end of a control run, which shows what the servers lack although no fault has harmed them. */

import type { RecordedOperation } from "../../../check/checkers/recording.ts";
import type { NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import type { Healthy } from "../../../sim/servers/health.ts";
import { watchLasting } from "./description.ts";
import { staysAway, type WatchedCluster, type WatchedServer } from "./servers.ts";
import { findShortfalls, groupsOf, isEssential } from "./shortfalls.ts";
import type { Watch } from "./watch.ts";

/** What a control run has in common with the run that it checks. */
export interface Control {
  /** The servers that leave after the plan. */
  readonly away: readonly NodeId[];
  /** Whether their peers are told, as when a process is killed. Otherwise they just fall silent. */
  readonly closesConnections: boolean;
  /** If given, the run ends with the requests that follow a long watch of these servers. */
  readonly restarted?: readonly NodeId[];
  /** If given, the run only repeats these final requests after its plan. */
  readonly requests?: readonly RecordedOperation[];
}

/** The time that the last packets of a killed process get before its machine goes down, in µs. */
const closingUs = 100_000;
const faultId = "control";

export function takeAway(cluster: Cluster, { away, closesConnections }: Control): void {
  const leaving = away.filter((id) => !staysAway(cluster, id));
  if (closesConnections) for (const id of leaving) cluster.crash(faultId, id, "process");
  cluster.linger(closingUs);
  for (const id of leaving) cluster.abandon(faultId, id, "down", true);
}

/** Sends each request at the time that it had in its own run, which ended at `endUs`. */
export function repeatRequests(cluster: Cluster, requests: readonly RecordedOperation[], endUs: number): void {
  for (const { invokedAtUs, client, id, input } of requests)
    cluster.offer(Math.max(cluster.nowUs, invokedAtUs), client, id, input);
  cluster.runUntil(endUs);
}

/** Watches the servers of a control run, and returns `healthy` without the ports and processes that they do not confirm. */
export function confirmedPartOf(
  healthy: Healthy,
  cluster: WatchedCluster,
  servers: readonly WatchedServer[],
  watch: Watch,
): Healthy {
  const remaining = servers.filter(({ id }) => !staysAway(cluster, id));
  const lasting = [...watchLasting(cluster, remaining, watch)];
  const present = new Map(lasting.map(([server, held]) => [server, new Set(held.map(({ ability }) => ability.name))]));
  const missing = findShortfalls(healthy, servers, present).filter(
    ({ ability, lacking }) => !lacking.some((server) => isEssential(server, ability)),
  );
  const membersOf = groupsOf(healthy, servers);
  const groups = Object.entries(healthy.groups).map(([key, group]) => {
    const members = membersOf.get(key) ?? [];
    // A port that more servers have than in the description depends on chance as much as one that fewer have.
    const hasSpread = (name: string, count: number): boolean =>
      count < group.size &&
      members.filter((one) => one.openedPorts.has(name) && name !== one.clientPort?.name && present.get(one)?.has(name)).length >
        count;
    const isConfirmed = ([name, count]: [string, number]): boolean =>
      !hasSpread(name, count) && !missing.some((one) => one.group === key && one.ability.name === name);
    return [key, { ...group, counts: Object.fromEntries(Object.entries(group.counts).filter(isConfirmed)) }];
  });
  return { ...healthy, groups: Object.fromEntries(groups) };
}
