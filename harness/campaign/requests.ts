/** The servers that a campaign's workload never reached. A pass says nothing about what they would have responded. */

import type { ServerRequests } from "../check/servers/recording.ts";
import type { NodeId } from "../protocol.ts";
import { notTested } from "../text/notes.ts";

export function addRequests(sum: ServerRequests | undefined, more: ServerRequests | undefined): ServerRequests | undefined {
  if (sum === undefined || more === undefined) return sum ?? more;
  const total = { ...sum };
  for (const [server, { workload, final }] of Object.entries(more))
    total[server] = { workload: (sum[server]?.workload ?? 0) + workload, final: (sum[server]?.final ?? 0) + final };
  return total;
}

export function unaskedServers(requests: ServerRequests = {}): NodeId[] {
  return Object.keys(requests).filter((server) => requests[server]!.workload === 0);
}

/** `hasBuiltInClient`: the user has no `operate` to change. */
export function unaskedNotes(requests: ServerRequests = {}, hasBuiltInClient = false): string[] {
  const unasked = unaskedServers(requests);
  const advice = hasBuiltInClient ? "" : "; send each operation to the server that it is given, which is `server` in `operate`";
  const note = (servers: readonly NodeId[], what: string): string[] =>
    servers.length === 0 ? [] : [notTested(`${servers.join(", ")} got ${what}${advice}`)];
  const reached = unasked.filter((server) => requests[server]!.final > 0);
  const others = unasked.filter((server) => !reached.includes(server));
  return [...note(others, "no request from any client"), ...note(reached, "no request of the workload, only the final requests")];
}
