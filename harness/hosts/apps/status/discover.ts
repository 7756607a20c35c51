/** Finds the servers that respond to `status`, and the port of each. */

import type { NodeId } from "../../../protocol.ts";
import type { HealthyStatuses } from "../../../sim/servers/roles.ts";
import type { AskStatus } from "./ask.ts";

/** A replica may still be copying its data when the clients are ready. It is asked again this often, with a pause between. */
const maxRetries = 30;

/** `ports`: by server, those on which it listens, in the order in which they are tried. */
export async function discover(
  ask: AskStatus,
  ports: ReadonlyMap<NodeId, readonly number[]>,
  pause: () => Promise<void>,
): Promise<HealthyStatuses> {
  const findPort = async (server: NodeId): Promise<[NodeId, HealthyStatuses[NodeId]][]> => {
    const withoutData: [NodeId, HealthyStatuses[NodeId]][] = [];
    for (const port of ports.get(server)!) {
      const status = await ask({ server, port, needsDetails: true });
      if (status === undefined) continue;
      if (status.role !== "none" && status.role !== "proxy") return [[server, { ...status, port }]];
      // A Sentinel or a proxy may run beside the store.
      withoutData.push([server, { ...status, port }]);
    }
    return withoutData.slice(0, 1);
  };
  const found = new Map((await Promise.all([...ports.keys()].map(findPort))).flat());
  const isAnyDetached = (): boolean => [...found.values()].some(({ role }) => role === "detached");
  for (let left = maxRetries; left > 0 && isAnyDetached(); left--) {
    await pause();
    // All are asked again, because an election changes several roles.
    for (const [server, { port }] of found) {
      const status = await ask({ server, port, needsDetails: true });
      if (status !== undefined) found.set(server, { ...status, port });
    }
  }
  return Object.fromEntries(found);
}
