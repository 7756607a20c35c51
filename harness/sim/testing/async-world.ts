/** Runs a few nodes as the world of protocols does: under the guards, with promises, and in a macrotask. */

import type { Context, Node } from "../../protocol.ts";
import type { Cluster } from "../cluster.ts";
import { setGuards } from "../contract/guards.ts";
import { inMacrotask } from "../tasks/drain.ts";
import { buildWith, ms, records, type Setup } from "./world.ts";

export type Nodes = Record<string, (ctx: Context) => Partial<Node<{ type: string; [field: string]: unknown }>>>;

/** Runs for `forMs`. `plan` may schedule faults. */
export function runNow(nodes: Nodes, plan: (cluster: Cluster) => void = () => {}, setup: Setup = {}, forMs = 1_000): Cluster {
  const cluster = buildWith((ctx, id) => nodes[id]!(ctx) as Node, Object.keys(nodes), setup);
  const releases = [setGuards(), cluster.watchPromises()];
  try {
    plan(cluster);
    cluster.boot();
    cluster.runUntil(ms(forMs));
  } finally {
    for (const release of releases) release();
  }
  return cluster;
}

export const run = (...args: Parameters<typeof runNow>): Promise<Cluster> => inMacrotask(() => runNow(...args));

/** Runs one node that has only `onStart`. */
export const alone = (
  onStart: (ctx: Context) => unknown,
  plan?: (cluster: Cluster) => void,
  setup?: Setup,
  forMs?: number,
): Promise<Cluster> => run({ n1: (ctx) => ({ onStart: () => onStart(ctx) }) }, plan, setup, forMs);

/** The lines of the log, each after its time in ms. */
export const logs = (cluster: Cluster): string[] =>
  records(cluster, "log").map(({ atUs, message }) => `${atUs / 1000} ${message}`);
