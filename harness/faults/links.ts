/** What the faults of links share: one link, a list of links, or all links of a target. */

import * as fc from "fast-check";
import { z } from "zod";
import type { NodeId } from "../protocol.ts";
import type { FaultTarget, Link } from "../sim/model/fault-target.ts";
import { didYouMean } from "../text/suggest.ts";
import type { Cluster, Params, Problem } from "./fault.ts";
import {
  type Chosen,
  checkTarget,
  explicitTarget,
  generateTarget,
  nodeNames,
  requireValid,
  simplerNodes,
  type Target,
  whenChosen,
  withoutNodes,
} from "./target.ts";

/** Which way a node's links are meant, as the node sees it. */
export type Direction = "in" | "out" | "both";

/** A plan's links: written out ("n1 -> n2"), or those of nodes. */
export type Links =
  | { readonly links: readonly string[] }
  | (Chosen & {
      readonly direction: Direction /** Whether links between servers and clients are meant too. */;
      readonly clients: boolean;
    });

/** The parameters of a plan that say which links. */
const linkParams: ReadonlySet<string> = new Set(["links", "nodes", "select", "direction", "clients"]);

/** Splits a plan's parameters into the links and the fault's own parameters. */
export function splitParams<Own extends Params>(params: Links & Own): { readonly links: Links; readonly own: Own } {
  const links: Record<string, unknown> = {};
  const own: Record<string, unknown> = {};
  for (const key of Object.keys(params)) (linkParams.has(key) ? links : own)[key] = params[key];
  return { links: links as Links, own: own as Own };
}

export const direction = z
  .enum(["in", "out", "both"], { error: "expected in, out or both" })
  .describe("in: only messages to the target; out: only messages from it; both (default)");

const clientLinks = z
  .enum(["keep", "include"], { error: "expected keep or include" })
  .describe("keep: links between servers and clients are not affected; include (default): they are");

export const linksDoc =
  "a link (n1 -> n2, or all links between two roles, as in worker -> coordinator), a list of links, or all links of a target: ";

/** The options beside the fault word. */
export const linkOptions = { direction: direction.optional(), clients: clientLinks.optional() };

export interface LinkItem {
  readonly direction?: Direction | undefined;
  readonly clients?: "keep" | "include" | undefined;
}

/** "n1 -> n2" as a link; undefined when it has no arrow. */
export function parseLink(text: string): Link | undefined {
  const ends = text.split("->");
  return ends.length === 2 ? { from: ends[0]!.trim(), to: ends[1]!.trim() } : undefined;
}

export function formatLink({ from, to }: Link): string {
  return `${from} -> ${to}`;
}

/** The links that a value writes out, or undefined when it is a target. */
export function writtenLinks(value: Target): readonly Link[] | undefined {
  const texts = typeof value === "string" ? [value] : typeof value === "number" ? [] : value;
  return texts.some((text) => text.includes("->")) ? texts.map((text) => parseLink(text) ?? { from: text, to: "" }) : undefined;
}

/** Resolves written links, expanding each role to its nodes. Returns an error message for the first invalid one. */
export function resolveLinks(links: readonly Link[], cluster: Pick<Cluster, "servers" | "clients">): readonly string[] | string {
  const all: string[] = [];
  for (const { from, to } of links) {
    if (to === "") return `"${from}" is not a link; write all of them as n1 -> n2`;
    const [starts, ends] = [nodesOf(from, cluster), nodesOf(to, cluster)];
    if (typeof starts === "string") return starts;
    if (typeof ends === "string") return ends;
    const between = starts.flatMap((start) =>
      ends.filter((end) => end !== start).map((end) => formatLink({ from: start, to: end })),
    );
    if (between.length === 0) return `a link from "${from}" to itself is never cut; name two nodes`;
    all.push(...between);
  }
  const twice = all.find((link, i) => all.indexOf(link) < i);
  return twice === undefined ? all : `the link "${twice}" is listed twice; list it once`;
}

/** Resolves a node name or a role to nodes, or returns an error message. */
export function nodesOf(name: string, cluster: Pick<Cluster, "servers" | "clients" | "monitor">): readonly NodeId[] | string {
  const { servers } = cluster;
  const nodes = nodeNames(cluster);
  if (nodes.includes(name)) return [name];
  const ofRole = servers.filter(({ role }) => role === name).map(({ id }) => id);
  if (ofRole.length > 0) return ofRole;
  const roles = servers.map(({ role }) => role);
  return `there is no node "${name}" in this cluster; ${didYouMean(name, [...new Set([...nodes, ...roles])])}`;
}

export function checkLinks(value: Target, item: LinkItem, cluster: Cluster, word: string): readonly Problem[] {
  const written = writtenLinks(value);
  if (written === undefined) return checkTarget(value, cluster, [word]);
  const links = resolveLinks(written, cluster);
  const problems: Problem[] = typeof links === "string" ? [{ path: [word], code: "links", message: links }] : [];
  for (const option of ["direction", "clients"] as const) {
    if (item[option] === undefined) continue;
    problems.push({
      path: [option],
      code: "does-not-go-together",
      message: `"${option}" applies only to a target, not to a list of links; remove it`,
    });
  }
  return problems;
}

export function generateLinks(value: Target, item: LinkItem, cluster: Cluster): fc.Arbitrary<Links> {
  const written = writtenLinks(value);
  if (written !== undefined) return fc.constant({ links: requireValid(resolveLinks(written, cluster)) });
  const rest = { direction: item.direction ?? "both", clients: item.clients !== "keep" };
  return generateTarget(value, cluster).map((chosen) => ({ ...chosen, ...rest }));
}

/** The value of the fault word, and the options beside it, that mean these links. */
export function explicitLinks(links: Links): { readonly value: string | string[]; readonly options: LinkItem } {
  if ("links" in links) return { value: oneOrList(links.links), options: {} };
  return {
    value: explicitTarget(links),
    options: {
      ...(links.direction !== "both" && { direction: links.direction }),
      ...(!links.clients && { clients: "keep" as const }),
    },
  };
}

export function oneOrList(list: readonly string[]): string | string[] {
  return list.length === 1 ? list[0]! : [...list];
}

/** Candidates for shrinking. For a target: fewer nodes, one direction, or no client links. For a list: see `fewer`. */
export function simplerLinks(links: Links, cluster: Cluster): readonly Links[] {
  if ("links" in links) return shrinkList(links.links).map((some) => ({ links: some }));
  const simpler: Links[] = [];
  if ("nodes" in links) for (const nodes of simplerNodes(links.nodes)) simpler.push({ ...links, nodes });
  if (links.direction === "both") simpler.push({ ...links, direction: "out" }, { ...links, direction: "in" });
  // A client has only client links, so excluding them would leave none.
  const onlyClients = "nodes" in links && links.nodes.every((node) => cluster.clients.includes(node));
  if (links.clients && !onlyClients) simpler.push({ ...links, clients: false });
  return simpler;
}

/** Distinct sublists for shrinking: each item alone, each half, and all but one item. */
export function shrinkList(list: readonly string[]): readonly (readonly string[])[] {
  if (list.length < 2) return [];
  const alone = list.map((one) => [one]);
  if (list.length === 2) return alone;
  const middle = list.length >> 1;
  const halves = list.length > 3 ? [list.slice(0, middle), list.slice(middle)] : [];
  return [...alone, ...halves, ...list.map((one) => list.filter((other) => other !== one))];
}

export function withoutLinks(links: Links, gone: ReadonlySet<NodeId>): Links | undefined {
  if ("links" in links) {
    const left = keptLinks(links.links, gone);
    return left.length === 0 ? undefined : { links: left };
  }
  const chosen = withoutNodes(links, gone);
  return chosen && { ...chosen, direction: links.direction, clients: links.clients };
}

/** Those of which neither end is gone. */
export function keptLinks(links: readonly string[], gone: ReadonlySet<NodeId>): readonly string[] {
  return links.filter((link) => {
    const { from, to } = parseLink(link)!;
    return !gone.has(from) && !gone.has(to);
  });
}

/** Calls `act` for each link, now or once the selector resolves. Returns an undo function. */
export function onLinks(
  world: FaultTarget,
  id: string,
  links: Links,
  act: (link: Link) => void,
  undo: (link: Link) => void,
): () => void {
  const applyToAll = (list: readonly Link[]): (() => void) => {
    for (const link of list) act(link);
    return () => {
      for (const link of list) undo(link);
    };
  };
  if ("links" in links) return applyToAll(links.links.map((link) => parseLink(link)!));
  return whenChosen(world, id, links, (nodes) => applyToAll(linksOf(world, nodes, links.direction, links.clients)));
}

/** All links of these nodes in a direction, each once. Clients have none among themselves. */
function linksOf(world: FaultTarget, nodes: readonly NodeId[], way: Direction, clients: boolean): readonly Link[] {
  const links: Link[] = [];
  const done: NodeId[] = [];
  for (const node of nodes) {
    if (done.includes(node)) continue;
    const isClient = world.clients.includes(node);
    const others = clients && !isClient ? [...world.servers, ...world.clients] : world.servers;
    for (const other of world.monitor === undefined || isClient ? others : [...others, world.monitor]) {
      if (other === node) continue;
      // An earlier node has listed both directions already, unless this is a client and its links were left out.
      if (way === "both" && done.includes(other) && (clients || !isClient)) continue;
      if (way !== "in") links.push({ from: node, to: other });
      if (way !== "out") links.push({ from: other, to: node });
    }
    done.push(node);
  }
  return links;
}
