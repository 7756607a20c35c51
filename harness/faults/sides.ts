/** Resolves the sides of a partition, from shapes ("bridge", "leader against the rest") to explicit groups. */

import * as fc from "fast-check";
import type { NodeId } from "../protocol.ts";
import type { Link } from "../sim/model/fault-target.ts";
import type { Cluster } from "./fault.ts";
import { type Direction, formatLink, resolveLinks, writtenLinks } from "./links.ts";
import { findNameProblem, generateChoice, parseTarget, type Target } from "./target.ts";

export type Groups = readonly (readonly NodeId[])[];

/** Who is cut off from whom, before clients are placed. With a selector the other side is all other servers. */
export type Sides = { readonly groups: Groups } | { readonly links: readonly string[] } | { readonly select: string };

export const shapes = ["halves", "random-halves", "ring", "bridge", "partial", "zones"] as const;

/** The value of `partition`. */
export type Shape = Target | Groups;

/** Returns a generator of the sides that a value describes, or an error message. */
export function parseSides(value: Shape, cluster: Cluster): fc.Arbitrary<Sides> | string {
  const servers = cluster.servers.flatMap(({ id }) => (cluster.relays?.includes(id) ? [] : id));
  if (isGroups(value)) return sidesFromGroups(value, cluster);
  const links = writtenLinks(value);
  if (links !== undefined) {
    const all = resolveLinks(links, cluster);
    return typeof all === "string" ? all : fc.constant({ links: all });
  }

  const shape = shapes.find((one) => one === value);
  if (shape === "zones") return sidesFromZones(cluster);
  if (shape !== undefined) return sidesFromShape(shape, servers);

  const choice = parseTarget(value, cluster, shapes);
  if (typeof choice === "string") return choice;
  if ("select" in choice) return fc.constant(choice);
  const hasOthers = (cluster.usesTcp === true && cluster.clients.length > 0) || cluster.monitor !== undefined;
  if (!hasOthers && servers.every((server) => choice.pool.includes(server)) && choice.max >= servers.length) {
    return "this puts every server on one side, so no server would be cut off; choose fewer";
  }
  return generateChoice(choice).map((chosen) => ({ groups: "nodes" in chosen ? splitOff(chosen.nodes, servers) : [] }));
}

/** These nodes on one side, all other servers on the other. */
export function splitOff(side: readonly NodeId[], servers: readonly NodeId[]): Groups {
  return [side, servers.filter((server) => !side.includes(server))];
}

/**
 * All links between nodes of different groups. `way` is relative to the earlier group. Clients have no links among
 * themselves.
 */
export function linksBetween(groups: Groups, way: Direction, isClient: (node: NodeId) => boolean): readonly Link[] {
  const links: Link[] = [];
  groups.forEach((group, i) => {
    for (const other of groups.slice(i + 1)) {
      for (const a of group) {
        for (const b of other) {
          if (isClient(a) && isClient(b)) continue;
          if (way !== "in") links.push({ from: a, to: b });
          if (way !== "out") links.push({ from: b, to: a });
        }
      }
    }
  });
  return links;
}

/** Classifies the value, because some options apply only to some kinds. */
export function kindOfShape(value: Shape): "groups" | "links" | "ring" | "partial" | "zones" | "side" {
  if (isGroups(value)) return "groups";
  if (writtenLinks(value) !== undefined) return "links";
  return value === "ring" || value === "partial" || value === "zones" ? value : "side";
}

function isGroups(value: Shape): value is Groups {
  return Array.isArray(value) && Array.isArray(value[0]);
}

function sidesFromGroups(groups: Groups, cluster: Cluster): fc.Arbitrary<Sides> | string {
  if (groups.length < 2) return "a single group is not a partition; write two or more, as in [[n1, n2], [n3]]";
  return findNameProblem(groups.flat(), cluster) ?? fc.constant({ groups });
}

/** Each zone on a side of its own. */
function sidesFromZones({ zones = {} }: Cluster): fc.Arbitrary<Sides> | string {
  const groups = Object.values(zones);
  if (groups.length >= 2) return fc.constant({ groups });
  return 'this cluster has fewer than two zones; add them next to "nodes", as in "zones: { a: [n1, n2], b: [n3] }"';
}

function sidesFromShape(
  shape: Exclude<(typeof shapes)[number], "zones">,
  servers: readonly NodeId[],
): fc.Arbitrary<Sides> | string {
  const count = servers.length;
  const min = shape === "ring" || shape === "bridge" ? 3 : 2;
  if (count < min) return `a partition into ${shape} needs ${min} servers or more, this cluster has ${count}`;
  const half = count >> 1;
  switch (shape) {
    case "halves":
      return fc.constant({ groups: [servers.slice(0, half), servers.slice(half)] });
    case "random-halves":
      return fc.subarray([...servers], { minLength: half, maxLength: half }).map((side) => ({ groups: splitOff(side, servers) }));
    case "bridge":
      return generatePermutation(servers).map((order) => ({
        groups: [order.slice(0, half), order.slice(half + 1)].map(inOrder(servers)),
      }));
    case "partial": {
      const links = servers.flatMap((from) => servers.filter((to) => to !== from).map((to) => formatLink({ from, to })));
      return fc.subarray(links, { minLength: 1, maxLength: links.length - 1 }).map((some) => ({ links: some }));
    }
    case "ring":
      return generatePermutation(servers).map((order) => ({ links: ringCuts(order) }));
  }
}

function generatePermutation(servers: readonly NodeId[]): fc.Arbitrary<NodeId[]> {
  return fc.shuffledSubarray([...servers], { minLength: servers.length, maxLength: servers.length });
}

function inOrder(servers: readonly NodeId[]): (group: readonly NodeId[]) => readonly NodeId[] {
  return (group) => servers.filter((server) => group.includes(server));
}

/**
 * Majorities ring: each node hears a different majority, centred on it in the ring. A majority of even size has no
 * centre, so some links are then cut in one direction only.
 */
function ringCuts(order: readonly NodeId[]): readonly string[] {
  const count = order.length;
  const majority = (count >> 1) + 1;
  const middle = majority >> 1;
  const cuts: string[] = [];
  for (let start = 0; start < count; start++) {
    const to = order[(start + middle) % count]!;
    for (let far = majority; far < count; far++) cuts.push(formatLink({ from: order[(start + far) % count]!, to }));
  }
  return cuts.sort();
}
