/** The standard disruptions share these results, and these choices of a server. */

import type { Disruption } from "../../../../check/servers/disruptions.ts";
import type { NodeId } from "../../../../protocol.ts";
import type { CopyEvidence } from "../../../../workloads/servers/maintenance.ts";
import type { DisruptionRun } from "./disruption-run.ts";

/** An action records what a disruption has done to the servers. The director measures its effect. */
export interface Action {
  readonly servers: readonly NodeId[];
  /** At this time, in µs, seedquake ended an outage during which another server could have taken over. */
  readonly outageEndUs?: number;
  /** It is set if the servers' roles show that none took over during that outage. */
  readonly isUnreplaced?: boolean;
  /** It took this long until another server had taken over and writes worked, in µs. */
  readonly servedAfterUs?: number | undefined;
  /** It is set if the disruption's own wait for the cluster to recover has already timed out. */
  readonly isStuck?: boolean;
  /** It is set if the only replica had to stop before its replacement started, so that `othersShouldServe` does not apply. */
  readonly lacksSurge?: boolean;
  /** This replaces the usual subject of the label. */
  readonly subject?: string;
  /** This says why the disruption has done less than its label says. Its row then counts only if the cluster does not recover. */
  readonly shortfall?: string;
  /** It is set if the `shortfall` is due to the system, so that no limit needs the row. */
  readonly isNeedless?: boolean;
  /** The director calls this when the cluster has recovered. */
  findCopy?(): CopyEvidence;
}

/** This says why a disruption was not tested. `reason` continues "not tested: ". */
export interface Untested extends Pick<Disruption, "omission" | "unnamed"> {
  readonly reason: string;
}

/** The director plays and names a row by this. */
export interface RowDefinition extends Pick<Disruption, "service" | "isInferred"> {
  /** If it is true, limits also count the time of the fault. */
  readonly othersShouldServe: boolean;
  /** See `StandardDisruption`. */
  readonly overlapsPrevious?: boolean;
  label(action?: Action): string;
  play(run: DisruptionRun): Action | Untested;
}

/** The system or the scenario rules the disruption out, so no limit needs its row. */
export function inapplicable(reason: string): Untested {
  return { reason, omission: "inapplicable" };
}

export const noLeader = inapplicable("no server that faults may strike is a primary");
export const noReplica = inapplicable("no server that faults may strike is a replica");
export const isExcluded = (node: NodeId): Untested => inapplicable(`${node} is excluded from this fault`);

/** Without roles, a takeover is assumed once it has had the time that it took in the dry run. */
export function takeoverOf(run: DisruptionRun, leader: NodeId): () => boolean {
  const { stage, list, plan, primaries } = run;
  const dueUs = stage.nowUs + plan.failoverUs;
  if (list.leaders !== "asked") return () => stage.nowUs >= dueUs;
  return () => run.primaries.some((node) => node !== leader && !primaries.includes(node));
}

/** Returns a server that reports being a replica, or without roles another server of the leader's kind. */
export function replicaOf(run: DisruptionRun, members = run.members): NodeId | undefined {
  const { leader, list, plan } = run;
  if (list.leaders === "asked") return run.replicasOf().find((node) => members.includes(node));
  return plan.groups.find((group) => group.includes(leader!))?.find((node) => node !== leader && members.includes(node));
}
