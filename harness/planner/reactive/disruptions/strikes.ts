/** What several standard disruptions share: their result, and the choice of a server. */

import type { Disruption } from "../../../check/disruptions.ts";
import type { NodeId } from "../../../protocol.ts";
import type { CopyEvidence } from "../../../workloads/servers/maintenance.ts";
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

export const noLeader = inapplicable("no server that faults may strike is a primary");
export const noReplica = inapplicable("no server that faults may strike is a replica");
export const isExcluded = (node: NodeId): Untested => inapplicable(`${node} is excluded from this fault`);

/** Without roles, a takeover is assumed once it has had the time that it took in the dry run. */
export function takeoverOf(site: Site, leader: NodeId): () => boolean {
  const { stage, list, plan, primaries } = site;
  const dueUs = stage.nowUs + plan.failoverUs;
  if (list.leaders !== "asked") return () => stage.nowUs >= dueUs;
  return () => site.primaries.some((node) => node !== leader && !primaries.includes(node));
}

/** A replica by its own word, or else another server of the leader's kind. */
export function replicaOf(site: Site, members = site.members): NodeId | undefined {
  const { leader, list, plan } = site;
  if (list.leaders === "asked") return site.replicasOf().find((node) => members.includes(node));
  return plan.groups.find((group) => group.includes(leader!))?.find((node) => node !== leader && members.includes(node));
}
