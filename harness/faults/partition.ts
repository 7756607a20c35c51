/** partition: messages between the sides are lost. */

import * as fc from "fast-check";
import { z } from "zod";
import type { NodeId } from "../protocol.ts";
import type { FaultTarget, Link } from "../sim/model/fault-target.ts";
import type { Cluster, Fault, Params, Problem } from "./fault.ts";
import { type Direction, direction, formatLink, keptLinks, oneOrList, parseLink, shrinkList } from "./links.ts";
import { checkPlacement, clientsOnSide, generatePlacement, type Placement, placementOptions } from "./placement.ts";
import { type Groups, kindOfShape, linksBetween, parseSides, type Sides, shapes, splitOff } from "./sides.ts";
import { requireValid, targetDoc, whenChosen } from "./target.ts";

const schema = z.strictObject({
  partition: z
    .union([z.string(), z.int().min(1), z.array(z.string()).min(1), z.array(z.array(z.string()).min(1)).min(1)], {
      error: `expected a target (${targetDoc}), one of ${shapes.join(", ")}, links such as n1 -> n2, or groups such as [[n1, n2], [n3]]`,
    })
    .describe(
      `who is cut off from all others: ${targetDoc}. It can also be a shape: halves (in the order of names), random-halves, ring (every node reaches ` +
        "a different majority), bridge (one node reaches both halves), partial (random links, each in one direction), zones (each on a side of its own). Or it names links that are cut in one direction (n1 -> n2, or all links between two roles, as in worker -> coordinator). Or it lists groups, as in [[n1, n2], [n3]]; a node in no group keeps its links",
    )
    .meta({ examples: ["leader", "minority", "random-halves", "ring", "bridge", "partial", "n1 -> n2", [["n1", "n2"], ["n3"]]] }),
  direction: direction.optional(),
  ...placementOptions,
});

type Item = z.infer<typeof schema>;

/** `direction` is relative to the first group, or to the selected node. */
type Partition =
  | { readonly groups: Groups; readonly direction: Direction }
  | { readonly links: readonly string[] }
  | {
      readonly select: string;
      readonly direction: Direction;
      readonly with: readonly NodeId[];
      readonly against: readonly NodeId[];
      readonly relays?: readonly NodeId[];
    };

export const partition: Fault<Item, Partition> = {
  word: "partition",
  doc: "Splits the cluster into sides that cannot reach each other. Clients of a protocol still reach all servers unless the item says otherwise. Clients of an app are cut off from the target; with a shape such as halves, each is put on a random side.",
  effect: "a message between two sides was lost",
  lasts: "for",
  traits: { isolatesNode: true },
  schema,

  check(item, cluster) {
    const sides = parseSides(item.partition, cluster);
    const problems: Problem[] = typeof sides === "string" ? [{ path: ["partition"], code: "sides", message: sides }] : [];
    problems.push(...checkPlacement(item, cluster));
    if (problems.length > 0 || typeof sides === "string") return problems;
    if (
      item.clients === "keep" &&
      cluster.servers.length === 1 &&
      cluster.monitor === undefined &&
      kindOfShape(item.partition) === "side"
    )
      return [
        { path: ["clients"], code: "sides", message: "the only server would be cut off from nobody; remove `clients: keep`" },
      ];
    return checkOptions(item, cluster);
  },

  draw(item, cluster) {
    const way = item.direction ?? "both";
    const sidesArbitrary = requireValid(parseSides(item.partition, cluster));
    const isPlaced = cluster.monitor === undefined || kindOfShape(item.partition) !== "side";
    const sides = isPlaced ? sidesArbitrary : sidesArbitrary.map((generated) => withMonitor(generated, cluster.monitor!));
    const placement = generatePlacement({ ...item, ...defaultAppPlacement(item, cluster) }, cluster);
    const build = (generated: Sides, clientSides: Placement): Partition =>
      withRelays(buildPartition(generated, way, clientSides), cluster);
    if (placement === undefined) return sides.map((generated) => build(generated, new Map()));
    return fc.tuple(sides, placement).map(([generated, clientSides]) => build(generated, clientSides));
  },

  explicit(params, cluster) {
    if ("links" in params) return { partition: oneOrList(params.links) };
    const way = params.direction === "both" ? {} : { direction: params.direction };
    if ("groups" in params) return { partition: params.groups.map((group) => [...group]), ...way };
    // An app's clients are cut off from the target unless the item keeps them, which it cannot if there is nobody else.
    const canKeep = cluster?.usesTcp === true && (cluster.servers.length > 1 || cluster.monitor !== undefined);
    const keepsClients = canKeep && params.with.length + params.against.length === 0;
    return {
      partition: params.select,
      ...way,
      ...(keepsClients && { clients: "keep" as const }),
      ...(params.with.length > 0 && { with: oneOrList(params.with) }),
      ...(params.against.length > 0 && { against: oneOrList(params.against) }),
    };
  },

  simpler(params, cluster) {
    if ("select" in params) return simplerSelected(params);
    const isClient = (node: NodeId): boolean => cluster.clients.includes(node);
    const links = "links" in params ? params.links : linksBetween(params.groups, params.direction, isClient).map(formatLink);
    const held: Params[] = links.map((link) => ({ links: [link] }));
    if (links.length > 1) held.push({ links });
    const cut: Partition[] =
      "links" in params ? shrinkList(links).map((some) => ({ links: some })) : simplerGroups(params.groups, params.direction);
    return [
      ...held.map((hold) => ({ fault: "hold", params: hold })),
      ...cut.map((less) => ({ fault: "partition", params: less })),
    ];
  },

  without(params, gone) {
    if ("select" in params) {
      const withoutGone = (nodes: readonly NodeId[]): readonly NodeId[] => nodes.filter((node) => !gone.has(node));
      return { ...params, with: withoutGone(params.with), against: withoutGone(params.against) };
    }
    if ("links" in params) {
      const links = keptLinks(params.links, gone);
      return links.length === 0 ? undefined : { links };
    }
    const groups = params.groups.map((group) => group.filter((node) => !gone.has(node))).filter((group) => group.length > 0);
    return groups.length < 2 ? undefined : { groups, direction: params.direction };
  },

  begin(world, id, params) {
    const cut = (links: readonly Link[]): (() => void) => cutAll(world, id, links);
    if ("links" in params) return cut(params.links.map((link) => parseLink(link)!));
    const isClient = (node: NodeId): boolean => world.clients.includes(node);
    if ("groups" in params) return cut(linksBetween(params.groups, params.direction, isClient));
    return whenChosen(world, id, params, (nodes) => {
      const { relays = [] } = params;
      const [side, others] = splitOff(
        nodes,
        world.servers.filter((server) => !relays.includes(server)),
      );
      const isOtherNode = (client: NodeId): boolean => !nodes.includes(client);
      const groups = [
        [...side!, ...params.with.filter(isOtherNode)],
        [...others!, ...params.against.filter(isOtherNode), ...(world.monitor === undefined ? [] : [world.monitor])],
      ];
      return cut(linksBetween(besideClient(groups, world.clients[0], relays), params.direction, isClient));
    });
  },
};

/** The monitor is on the second side: with the rest, if a target is cut off. */
function withMonitor(sides: Sides, monitor: NodeId): Sides {
  if (!("groups" in sides) || sides.groups.flat().includes(monitor)) return sides;
  return { groups: sides.groups.map((group, i) => (i === 1 ? [...group, monitor] : group)) };
}

function withRelays(params: Partition, { relays: all, servers, clients }: Cluster): Partition {
  const relays = servers.flatMap(({ id }) => (all?.includes(id) ? id : []));
  if (relays.length === 0 || "links" in params) return params;
  return "select" in params ? { ...params, relays } : { ...params, groups: besideClient(params.groups, clients[0], relays) };
}

/** Adds those of the nodes that have no group to that of the client, if it has one. */
function besideClient(groups: Groups, client: NodeId | undefined, nodes: readonly NodeId[]): Groups {
  const free = nodes.filter((node) => !groups.flat().includes(node));
  return groups.map((group) => (group.some((node) => node === client) ? [...group, ...free] : group));
}

/** The default sides of an app's clients. An isolated machine is cut off from them too. */
function defaultAppPlacement(item: Item, { usesTcp, clients }: Cluster): Partial<Item> {
  const isPlaced = item.clients !== undefined || item.with !== undefined || item.against !== undefined;
  if (usesTcp !== true || isPlaced || clients.length === 0) return {};
  const kind = kindOfShape(item.partition);
  if (kind === "zones") return { clients: "split" };
  if (kind !== "side") return {};
  return shapes.some((shape) => shape === item.partition) ? { clients: "split" } : { against: [...clients] };
}

function cutAll(world: FaultTarget, id: string, links: readonly Link[]): () => void {
  for (const link of links) world.cut(id, link);
  return () => {
    for (const link of links) world.uncut(id, link);
  };
}

/** Rejects options that do not fit the kind of partition. Directions and client placement need sides. */
function checkOptions(item: Item, { clients }: Cluster): readonly Problem[] {
  const kind = kindOfShape(item.partition);
  const rejectOption = (option: keyof Item, why: string): readonly Problem[] =>
    item[option] === undefined ? [] : [{ path: [option], code: "does-not-go-together", message: `"${option}" ${why}` }];
  if (kind === "links" || kind === "ring" || kind === "partial") {
    const what = { links: "a link", ring: "a ring", partial: "a partial one" }[kind];
    const why = `needs two sides, and ${what} has none; remove it`;
    return (["direction", "clients", "with", "against"] as const).flatMap((option) => rejectOption(option, why));
  }
  if (kind === "zones") {
    return rejectOption(
      "direction",
      "needs two sides, and there may be more zones; write groups, or links such as n1 -> n2 instead",
    );
  }
  if (kind !== "groups") return [];
  const groups = item.partition as Groups;
  const count = groups.length;
  const placesAll = clients.length > 0 && clients.every((client) => groups.flat().includes(client));
  return [
    ...(placesAll ? rejectOption("clients", "has no effect, because every client is in a group; remove it") : []),
    ...(count > 2
      ? rejectOption("direction", `needs two groups, and there are ${count}; write links such as n1 -> n2 instead`)
      : []),
    ...(["with", "against"] as const).flatMap((option) =>
      rejectOption(option, "applies only to a target; put the client into its group instead"),
    ),
  ];
}

function buildPartition(sides: Sides, way: Direction, placement: Placement): Partition {
  if ("links" in sides) return sides;
  if ("select" in sides)
    return {
      select: sides.select,
      direction: way,
      with: clientsOnSide(placement, 0, 2),
      against: clientsOnSide(placement, 1, 2),
    };
  const taken = new Set(sides.groups.flat());
  const free = new Map([...placement].filter(([client]) => !taken.has(client)));
  const groups = sides.groups.map((group, i) => [...group, ...clientsOnSide(free, i, sides.groups.length)]);
  return { groups, direction: way };
}

function simplerSelected(params: Extract<Partition, { select: string }>): readonly { fault: string; params: Params }[] {
  const { select, direction: way } = params;
  const cut: Partition[] = [];
  if (params.with.length + params.against.length > 0) cut.push({ ...params, with: [], against: [] });
  if (way === "both") cut.push({ ...params, direction: "out" }, { ...params, direction: "in" });
  return [
    { fault: "hold", params: { select, direction: way, clients: false } },
    ...cut.map((less) => ({ fault: "partition", params: less })),
  ];
}

/** Candidates for shrinking: one direction only, then one node fewer. A removed node keeps its links. */
function simplerGroups(groups: Groups, way: Direction): Partition[] {
  const simpler: Partition[] = [];
  if (way === "both" && groups.length === 2) simpler.push({ groups, direction: "out" }, { groups, direction: "in" });
  for (const node of groups.flat()) {
    const left = groups.map((group) => group.filter((other) => other !== node)).filter((group) => group.length > 0);
    if (left.length > 1) simpler.push({ groups: left, direction: way });
  }
  return simpler;
}
