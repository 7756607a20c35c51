/** Finds the servers that may stay away for good under `supports: [failover]`. A correct system needs a copy of each shard, and a server for its clients. */

import type { NodeId } from "../../protocol.ts";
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
