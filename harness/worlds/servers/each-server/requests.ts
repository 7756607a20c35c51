/** What a recording says about the servers that the operations of an app's clients have reached. */

import { isFinalRequest } from "../../../check/final-requests.ts";
import type { ServerRequests } from "../../../check/servers/recording.ts";
import type { NodeId } from "../../../protocol.ts";
import type { ClientOperation, Cluster } from "../../../sim/index.ts";
import { isMaintenance } from "../../../workloads/servers/maintenance.ts";
import { askedRole, type Scenario } from "../../scenario.ts";

/** Undefined if the clients' role has a single server, or the traffic of its clients is unknown. */
export function countRequests({ servers, policy }: Scenario, { operations, routes }: Cluster): ServerRequests | undefined {
  if (!operations.some((operation) => routes.of(operation) !== undefined)) return undefined;
  const role = askedRole({ servers, policy });
  const members = servers.filter((server) => server.role === role && server.spare !== true);
  if (members.length < 2) return undefined;
  const counts = new Map(members.map(({ id }) => [id, { workload: 0, final: 0 }]));
  for (const operation of operations) {
    if (isMaintenance(operation.op)) continue;
    for (const server of routes.of(operation)?.contacted ?? []) {
      const count = counts.get(server);
      if (count !== undefined) count[isFinalRequest(operation) ? "final" : "workload"]++;
    }
  }
  return Object.fromEntries(counts);
}

/** The server that the operation was given, if it went to that one and to no other. */
export function soleServerOf(operation: ClientOperation, { routes }: Cluster): NodeId | undefined {
  const route = routes.of(operation);
  return route?.isUsed && route.contacted.size === 1 && route.contacted.has(route.server) ? route.server : undefined;
}
