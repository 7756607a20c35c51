/** The primaries of the test's data, by what the servers say themselves. */

import type { NodeId } from "../../../protocol.ts";
import { type HealthyStatuses, hasGainedCopy, leadsOrFollows, type Roles } from "../../../sim/servers/roles.ts";

/** The one that has become a primary last comes first, since a deposed one may not know it yet. `stores`: see `storesOf`. */
export function primariesOf(roles: Roles | undefined, stores: readonly NodeId[] = []): NodeId[] {
  const known = currentStores(roles, stores).flatMap((node) => roles?.of(node) ?? []);
  return known
    .filter(({ role }) => role === "primary")
    .sort((a, b) => b.atUs - a.atUs)
    .map(({ node }) => node);
}

/** Adds the servers that had no copy of the data in the dry run, but have one in this run. */
export function currentStores(roles: Roles | undefined, stores: readonly NodeId[] = []): NodeId[] {
  const added = roles?.polled.filter((node) => hasGainedCopy(roles, node));
  return [...stores, ...(added ?? [])];
}

/**
 * The primaries and replicas that have the test's data. A compose file may have another store of the same kind, such as a cache, so of several
 * primaries only those count that have taken part in a write.
 */
export function storesOf(healthy: HealthyStatuses, involved: readonly NodeId[]): NodeId[] {
  const nodes = Object.keys(healthy);
  const primaries = nodes.filter((node) => healthy[node]!.role === "primary");
  const unused = new Set(primaries.length > 1 ? primaries.filter((node) => !involved.includes(node)) : []);
  // The set grows while it is read, by the replicas of its members.
  for (const source of unused) for (const node of nodes) if (healthy[node]!.follows === source) unused.add(node);
  return nodes.filter((node) => leadsOrFollows(healthy[node]) && !unused.has(node));
}
