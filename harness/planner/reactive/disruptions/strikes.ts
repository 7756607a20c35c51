/** What several standard disruptions share: their result, the choice of a server, and its restart. */

import type { Disruption } from "../../../check/disruptions.ts";
import type { Params } from "../../../faults/fault.ts";
import type { NodeId } from "../../../protocol.ts";
import type { CopyEvidence } from "../../../workloads/servers/maintenance.ts";
import { longestStopOf, orderlyStopOf } from "../stops.ts";
import type { Site } from "./site.ts";

/** What a disruption has done. */
export interface Strike {
  readonly servers: readonly NodeId[];
  /** When seedquake ended an outage during which another server could have taken over, in µs. */
  readonly outageEndUs?: number;
  /** Set if the servers' roles show that none took over during that outage. */
  readonly isUnreplaced?: boolean;
  /** How long it took until another server had taken over and writes worked, in µs. */
  readonly servedAfterUs?: number | undefined;
  /** Set if its own wait for the cluster to recover has already timed out. */
  readonly isStuck?: boolean;
  /** Replaces the usual subject of its label. */
  readonly subject?: string;
  /** Why it has done less than its label says. Its row then counts only if the cluster does not recover. */
  readonly shortfall?: string;
  /** Is called when the cluster has recovered. */
  findCopy?(): CopyEvidence;
}

/** Why a disruption was not tested. `reason` continues "not tested: ". */
export interface Untested extends Pick<Disruption, "omission" | "unnamed"> {
  readonly reason: string;
}

/** The system or the scenario rules the disruption out, so no limit needs its row. */
export function inapplicable(reason: string): Untested {
  return { reason, omission: "inapplicable" };
}

/** How long a server stays down if it restarts at once, and if all are down, in µs. */
export const downUs = { one: 100_000, all: 1_000_000 } as const;
export const noLeader = inapplicable("no server that faults may strike is a primary");
export const noReplica = inapplicable("no server that faults may strike is a replica");
export const isExcluded = (node: NodeId): Untested => inapplicable(`${node} is excluded from this fault`);

export const isOrderly = (word: string): boolean => word === "terminate" || word === "recreate";

/** An orderly stop is of one server. A power cut is the worst case, so that its row does not depend on luck. */
export function stopParams({ plan }: Site, word: string, nodes: readonly NodeId[]): Params {
  if (isOrderly(word)) return orderlyStopOf(plan, nodes[0]!);
  return { nodes, disk: "keep", ...(word === "power-cut" && { losesUnsynced: true }) };
}

/** Without roles, a takeover is assumed once it has had the time that it took in the dry run. */
export function takeoverOf(site: Site, leader: NodeId): () => boolean {
  const { stage, list, plan, primaries } = site;
  const dueUs = stage.nowUs + plan.failoverUs;
  if (list.leaders !== "asked") return () => stage.nowUs >= dueUs;
  return () => site.primaries.some((node) => node !== leader && !primaries.includes(node));
}

/** Returns when the server has been started again. `onExit` is called when it is down. */
export function restart(site: Site, word: string, node: NodeId, onExit?: () => void): void {
  const { load, stage } = site;
  const stopAvoiding = load.avoid(node);
  const end = site.begin(word, stopParams(site, word, [node]));
  awaitExit(site, () => stage.isDown(node), exitDeadlineOf(site, [node]));
  onExit?.();
  load.writeUntil(() => false, site.endOfOutage(downUs.one));
  end();
  stopAvoiding();
}

/** When these servers have surely ended if they are stopped now, in µs. A grace period may be 0. */
export function exitDeadlineOf({ stage, plan }: Site, nodes: readonly NodeId[]): number {
  return stage.nowUs + Math.max(downUs.all, 2 * longestStopOf(plan, nodes));
}

/** A fault that is ended before its process has exited would not be repeated by the plan. */
export function awaitExit({ load, stage }: Site, hasExited: () => boolean, untilUs: number): void {
  load.writeUntil(hasExited, untilUs);
  // The workload may have no writes left.
  while (!hasExited() && stage.nowUs < untilUs) stage.wait(Math.min(downUs.one, untilUs - stage.nowUs));
}

/** A replica by its own word, or else another server of the leader's kind. */
export function replicaOf(site: Site, members = site.members): NodeId | undefined {
  const { leader, list, plan } = site;
  if (list.leaders === "asked") return site.replicasOf().find((node) => members.includes(node));
  return plan.groups.find((group) => group.includes(leader!))?.find((node) => node !== leader && members.includes(node));
}
