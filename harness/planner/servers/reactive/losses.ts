/** Finds the servers that may stay away for good under `supports: [failover]`. A correct system needs a copy of each shard, and a server for its clients. */

import type { NodeId } from "../../../protocol.ts";
import type { HealthyStatuses, Routing } from "../../../sim/servers/roles.ts";
import { maxWriteUs, type Writer } from "./writer.ts";

/** Of each group. Each trial may last as long as the slowest failover. */
const maxTried = 2;

export interface LossFacts {
  /** Servers of one kind, the busiest first. */
  readonly groups: readonly (readonly NodeId[])[];
  readonly roles: ReadonlyMap<NodeId, string>;
  /** The servers that have taken part in every write, and those to which clients have sent writes. */
  readonly holders: readonly NodeId[];
  readonly entries: readonly NodeId[];
  readonly limitUs: number;
}

export function findLosses(writer: Writer, { groups, roles, holders, entries, limitUs }: LossFacts): NodeId[] {
  const reader = writer.onlyReader();
  const isOnlyEntry = (node: NodeId): boolean => (entries.includes(node) ? entries.length === 1 : node === reader);
  const isDispensable = (node: NodeId): boolean =>
    writer.write(maxWriteUs) !== undefined && writer.timeUntilAllWithout(node, limitUs) !== undefined;
  return groups.flatMap((group) => {
    if (group.length < 2) return [];
    const hasAllData = group.length > 2 && group.every((node) => holders.includes(node));
    // Services of several roles may run one program for different purposes.
    const isOneRole = new Set(group.map((node) => roles.get(node))).size === 1;
    const candidates = group.filter((node) => !isOnlyEntry(node));
    // Replicas are taken at the scenario's word, so that a cluster which never fails over is found.
    if (hasAllData && (isOneRole || isDispensable(group.at(-1)!))) return candidates.toSorted();
    return candidates.slice(0, maxTried).filter(isDispensable);
  });
}

export interface LossEvidence extends Pick<LossFacts, "groups" | "entries"> {
  /** The servers that clients are given. */
  readonly asked: readonly NodeId[];
  /** Undefined for an app's own client, of which only the traffic is known. */
  readonly routing?: Routing | undefined;
  readonly statuses: HealthyStatuses;
  /** The primaries and replicas of the test's data. */
  readonly stores: readonly NodeId[];
  /** By server: for how long writes failed while it was cut off. Undefined if they did for good. */
  readonly outages: ReadonlyMap<NodeId, number | undefined>;
  readonly losses: readonly NodeId[];
}

/** The stores that the connection string must also name, so that clients can follow every takeover. */
export function findUnnamed({ routing, asked, stores }: LossEvidence): NodeId[] {
  // A string without any store names a proxy, a Service or Sentinels, whose job it is to find the primary.
  if (routing === undefined || !stores.some((node) => asked.includes(node))) return [];
  if (routing === "discovered" && asked.length > 1) return [];
  return stores.filter((node) => !asked.includes(node));
}

/** Those of `servers` that the system cannot lose, each with the reason. A primary with replicas is never among them: that is the claim. */
export function findIndispensable(servers: readonly NodeId[], evidence: LossEvidence): Record<NodeId, string> {
  const { groups, entries, asked, routing, statuses, stores, outages, losses } = evidence;
  const followsFailover = routing === "discovered" || (routing === "named" && findUnnamed(evidence).length === 0);
  const ways = followsFailover ? [asked] : [asked, entries];
  const reasonOf = (node: NodeId): string | undefined => {
    if (ways.some((nodes) => nodes.length === 1 && nodes[0] === node)) return "clients connect only through it";
    if (stores.includes(node) && statuses[node]!.role === "primary") {
      const hasReplica = stores.some(
        (other) => statuses[other]!.role === "replica" && (statuses[other]!.follows ?? node) === node,
      );
      return hasReplica ? undefined : "it has no replica";
    }
    if (losses.includes(node) || stores.includes(node)) return undefined;
    if (outages.has(node) && outages.get(node) === undefined) return "writes failed while it was cut off";
    return groups.some((group) => group.length === 1 && group[0] === node) && !outages.has(node)
      ? "no other server runs its programs"
      : undefined;
  };
  return Object.fromEntries(servers.flatMap((node) => (reasonOf(node) === undefined ? [] : [[node, reasonOf(node)!]])));
}
