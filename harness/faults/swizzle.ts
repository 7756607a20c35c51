/** swizzle: nodes are clogged one after the other, and unclogged one by one in another order. */

import * as fc from "fast-check";
import { z } from "zod";
import type { NodeId } from "../protocol.ts";
import type { FaultTarget, Link } from "../sim/model/fault-target.ts";
import type { Cluster } from "./fault.ts";
import { formatLink } from "./links.ts";
import { generateInOrder, generatePermutation, nodeFault } from "./node-fault.ts";
import { findNameProblem, type Target } from "./target.ts";

/** The time between clogging two nodes, if the fault has no duration. */
const gapUs = 200_000;
const usualUs = { min: 1_000_000, max: 6_000_000 };

interface Options {
  readonly release?: string[] | undefined;
}
/** The order in which nodes are released. `nodes` has the order in which they are clogged. */
type Release = { readonly release: readonly NodeId[] };

export const swizzle = nodeFault<"swizzle", Options, Release>({
  word: "swizzle",
  doc: "Nodes are cut off one after the other, so that all their messages wait, and reconnected one by one in another order. This is FoundationDB's swizzle-clog.",
  effect: "a message had to wait",
  traits: { delaysMessages: true },
  whose: "who is clogged",
  whoseOrder: "several are clogged in random order, a list in the order written",
  examples: ["minority", "majority", "all", ["n2", "n1"]],
  options: {
    release: z
      .array(z.string())
      .min(1)
      .describe("the nodes in the order in which they are reconnected (default: chosen at random)")
      .optional(),
  },
  usualForUs: () => fc.integer(usualUs),
  check({ release }, cluster, value) {
    const bad = release === undefined ? undefined : findReleaseProblem(release, value, cluster);
    return bad === undefined ? [] : [{ path: ["release"], code: "swizzle-order", message: bad }];
  },
  generateTarget: generateInOrder,
  generateFor({ swizzle: value, release }, { servers, clients }, chosen) {
    if ("select" in chosen) return fc.constant({ release: [] });
    if (release !== undefined) return fc.constant({ release });
    const { nodes } = chosen;
    const named = Array.isArray(value) ? nodes : [...servers.map(({ id }) => id), ...clients].filter((id) => nodes.includes(id));
    return generatePermutation(named).map((order) => ({ release: order }));
  },
  explicit: ({ release }, chosen) => ("select" in chosen || chosen.nodes.length === 1 ? {} : { release: [...release] }),
  without: ({ release }, gone) => ({ release: release.filter((node) => !gone.has(node)) }),
  forTargets: ({ release }, nodes) => ({ release: release.filter((node) => nodes.includes(node)) }),
  begin(world, id, nodes, { release }, forUs) {
    // A selector's node is known only now.
    const order = release.length === 0 ? nodes : release;
    // In the first half of the time they are clogged, in the second they are freed.
    const stepUs = forUs === undefined ? gapUs : Math.floor(forUs / (2 * nodes.length));
    return clogInTurn(world, id, nodes, order, stepUs, forUs);
  },
});

/** A link waits while either of its ends is clogged. */
function clogInTurn(
  world: FaultTarget,
  id: string,
  nodes: readonly NodeId[],
  release: readonly NodeId[],
  stepUs: number,
  forUs: number | undefined,
): () => void {
  const clogged = new Set<NodeId>();
  const held = new Map<string, { readonly link: Link; ends: number }>();
  let over = false;
  const clog = (node: NodeId): void => {
    if (over) return;
    clogged.add(node);
    for (const link of linksOf(world, node)) {
      const one = held.get(formatLink(link)) ?? { link, ends: 0 };
      if (one.ends++ === 0) world.hold(id, link);
      held.set(formatLink(link), one);
    }
  };
  const free = (node: NodeId): void => {
    if (!clogged.delete(node)) return;
    for (const link of linksOf(world, node)) if (--held.get(formatLink(link))!.ends === 0) world.release(id, link);
  };
  for (const [i, node] of nodes.entries()) {
    if (i === 0) clog(node);
    else world.later(i * stepUs, () => clog(node));
  }
  // The last one is freed by the end itself.
  if (forUs !== undefined)
    for (const [i, node] of release.slice(0, -1).entries()) world.later((nodes.length + i + 1) * stepUs, () => free(node));
  return () => {
    over = true;
    for (const node of release) free(node);
  };
}

/** All links of a node, both ways. Clients have none among themselves. */
function linksOf(world: FaultTarget, node: NodeId): readonly Link[] {
  const others = world.clients.includes(node) ? world.servers : [...world.servers, ...world.clients];
  return others
    .filter((other) => other !== node)
    .flatMap((other) => [
      { from: node, to: other },
      { from: other, to: node },
    ]);
}

function findReleaseProblem(release: readonly NodeId[], value: Target, cluster: Cluster): string | undefined {
  if (!Array.isArray(value))
    return '"release" applies only to a list of nodes, whose order it changes; write the nodes under swizzle, or remove it';
  const bad = findNameProblem(release, cluster);
  if (bad !== undefined) return bad;
  if (release.length === value.length && value.every((node) => release.includes(node))) return undefined;
  return `expected the same nodes as under swizzle in another order, found ${release.join(", ")}; write all of ${value.join(", ")}`;
}
