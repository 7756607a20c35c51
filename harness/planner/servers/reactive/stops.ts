/** The orderly stops of a directed run. A container has its own grace period, and every such stop replaces a pod. */

import type { Params } from "../../../faults/fault.ts";
import { dependentsParam } from "../../../faults/servers/containers.ts";
import type { NodeId } from "../../../protocol.ts";
import { usualGraceUs } from "../../../sim/model/fault-target.ts";
import type { ReactivePlan } from "../../../worlds/scenario.ts";

type Facts = Pick<ReactivePlan, "containers">;

/** For how long a search cuts off a new container from its start, in µs. */
export const startCutUs = { min: 2_000_000, max: 12_000_000 } as const;

/** A pod that is cut off may never get ready. It has this long for its start, in µs. */
export const podAloneUs = 30_000_000;

export function isPod({ containers }: Facts, node: NodeId): boolean {
  return containers?.[node]?.isReplacedAtStop === true;
}

/** The fault by which `tolerated` restarts this server in order. */
export function stopWordOf(facts: Facts, node: NodeId): "terminate" | "recreate" {
  return isPod(facts, node) ? "recreate" : "terminate";
}

/** The parameters of `terminate` or `recreate`. `together`: the servers that get this fault at the same time. */
export function orderlyStopOf({ containers }: Facts, word: string, node: NodeId, together: readonly NodeId[] = [node]): Params {
  if (containers === undefined) return { nodes: [node], graceUs: usualGraceUs };
  return { nodes: [node], ...(word === "recreate" && dependentsParam(together, (one) => containers[one])) };
}

/** How long the orderly stop of these servers takes at most, in µs. */
export function longestStopOf({ containers }: Facts, nodes: readonly NodeId[]): number {
  return Math.max(...nodes.map((node) => containers?.[node]?.longestStopUs ?? usualGraceUs));
}
