/** What a node of an app is told about the other servers of its role. */

import type { NodeId } from "../../protocol.ts";
import type { MachineContext } from "../../sim/servers/machine.ts";
import type { AppNode } from "./define.ts";

/** What a node knows of its cluster. */
export interface ClusterView extends Pick<MachineContext, "id" | "role" | "spares" | "nodes" | "roleOf"> {
  readonly roster: { readonly members: readonly NodeId[] } | undefined;
}

export function peersOf(ctx: ClusterView): Pick<AppNode, "peers" | "joins"> {
  const { id, roster, spares } = ctx;
  if (roster === undefined || !spares.includes(id)) return { peers: ctx.nodes(ctx.role), joins: false };
  return { peers: [...new Set([...roster.members, id])], joins: true };
}
