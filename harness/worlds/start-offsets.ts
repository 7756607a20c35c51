/** When each Node.js server starts. Real servers hardly ever start in the same millisecond, and libraries rank them by that time. */

import { below, finish, hashText, mix } from "../sim/core/chance.ts";
import type { Plan } from "./scenario.ts";
import type { Setup } from "./world.ts";

/** Between two successive starts. */
const maxGapMs = 3;

/**
 * The offsets of the plan, or else those of the seed, in µs. Undefined if all servers start at time 0, as they do under a workload
 * with a script, which orders the steps of the servers itself.
 */
export function startOffsetsOf(
  { scenario, protocol, workload }: Pick<Setup, "scenario" | "protocol" | "workload">,
  { startOffsetsUs, bootSeed }: Pick<Plan, "startOffsetsUs" | "bootSeed">,
  seed: number,
): Plan["startOffsetsUs"] {
  const servers = scenario.servers.filter(({ role }) => protocol.world?.nodeJsRoles?.includes(role));
  // Shrinking may have removed servers.
  if (startOffsetsUs !== undefined && servers.length > 0)
    return Object.fromEntries(Object.entries(startOffsetsUs).filter(([node]) => servers.some(({ id }) => id === node)));
  if (servers.length < 2 || workload.script !== undefined) return undefined;
  const lotOf = (node: string): number => finish(mix(hashText(`${node} starts`), bootSeed ?? seed));
  const order = servers.map(({ id }) => id).sort((a, b) => lotOf(a) - lotOf(b));
  const offsets = new Map<string, number>();
  let atUs = 0;
  for (const node of order) {
    offsets.set(node, atUs);
    atUs += 1_000 * (1 + below(finish(lotOf(node)), maxGapMs));
  }
  return Object.fromEntries(servers.map(({ id }) => [id, offsets.get(id)!]));
}
