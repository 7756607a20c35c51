/** Resolves the target of a fault, as written in a scenario ("any", "leader", "minority", 2), to the node names in a plan. */

import * as fc from "fast-check";
import { z } from "zod";
import type { NodeId } from "../protocol.ts";
import type { FaultId, FaultTarget } from "../sim/model/fault-target.ts";
import { countOf } from "../text/count.ts";
import { didYouMean } from "../text/suggest.ts";
import type { Cluster, Problem } from "./fault.ts";

/** As the scenario says it. */
export type Target = string | number | readonly string[];

/** As a plan holds it: names, or a selector that only the run can resolve. */
export type Chosen = { readonly nodes: readonly NodeId[] } | { readonly select: string };

/** Between `min` and `max` of `pool`, or a selector. */
export type Choice =
  | {
      readonly pool: readonly NodeId[];
      readonly min: number;
      readonly max: number;
      /** If set, one of these groups is chosen whole, instead of any subset of the pool. */
      readonly wholes?: readonly (readonly NodeId[])[];
    }
  | { readonly select: string };

/** The polling interval while a fault waits for a selector such as the leader, in microseconds. */
const lookUs = 50_000;

/**
 * How long an instantaneous fault waits for a leader or a handler. A crash waits for its downtime if that is longer.
 * Any later, the fault would test a different situation.
 */
export const patienceUs = 1_000_000;

const targetWords = ["any", "one", "minority", "majority", "all", "one client", "zone"] as const;

/** The keywords that are valid targets. */
export const targetNames: readonly string[] = targetWords;

const expected =
  "expected a node, a role, a zone, a selector such as leader, any, minority, majority, all, one client, a count of servers, or a list of nodes";

/** The value of a fault word that takes nodes. */
export const target = z.union([z.string(), z.int().min(1), z.array(z.string()).min(1)], { error: expected });

export const targetDoc =
  "a node's name, a role (one node of it), a zone (all of it), zone (chosen at random), a selector of the protocol (leader), any (one server), minority, majority, all, one client, " +
  "a count of servers, or a list of nodes";

/** Resolves a target in this cluster, or returns an error message. `also`: other words that the fault accepts. */
export function parseTarget(value: Target, cluster: Cluster, also: readonly string[] = []): Choice | string {
  const servers = cluster.servers.map((server) => server.id).filter((id) => !cluster.unharmed?.includes(id));
  if (typeof value === "number") return chooseCount(value, servers);
  if (typeof value !== "string") return chooseListed(value, cluster);

  if (nodeNames(cluster).includes(value)) return chooseAll([value]);
  if (cluster.selectors.includes(value)) return { select: value };
  const ofRole = cluster.servers.filter((server) => server.role === value).map((server) => server.id);
  const harmed = ofRole.filter((id) => servers.includes(id));
  if (ofRole.length > 0) return { pool: harmed.length > 0 ? harmed : ofRole, min: 1, max: 1 };
  const zones = cluster.zones ?? {};
  if (Object.hasOwn(zones, value)) return chooseAll(zones[value]!);

  const max = servers.length;
  if (cluster.membership && isShareOfMembers(value)) return { select: value };
  switch (value) {
    case "any":
    case "one":
      return { pool: servers, min: 1, max: 1 };
    case "minority":
      if (max < 3)
        return `a cluster of ${countOf(max, "server")} has no minority; give the cluster 3 servers or more, or name a node`;
      return { pool: servers, min: 1, max: Math.ceil(max / 2) - 1 };
    case "majority": {
      const min = Math.floor(max / 2) + 1;
      return { pool: servers, min, max: Math.max(min, max - 1) };
    }
    case "all":
      return chooseAll(servers);
    case "zone": {
      const wholes = Object.values(zones);
      if (wholes.length === 0)
        return 'this cluster has no zones; add them next to "nodes", as in "zones: { a: [n1, n2], b: [n3] }"';
      const sizes = wholes.map((zone) => zone.length);
      return { pool: wholes.flat(), min: Math.min(...sizes), max: Math.max(...sizes), wholes };
    }
    case "one client":
      return cluster.clients.length === 0 ? "there is no client in this cluster" : { pool: cluster.clients, min: 1, max: 1 };
    default:
      return `"${value}" is not a node, role or selector of this cluster; ${didYouMean(value, [...names(cluster), ...targetWords, ...also])}`;
  }
}

/** Whether the target is a share of the servers. Where members change, it is chosen among them when its fault begins. */
export function isShareOfMembers(value: Target): value is "minority" | "majority" {
  return value === "minority" || value === "majority";
}

/** The nodes that a selector names now. A share of the members stays the same for one fault as long as the members do. */
export function selectNodes(world: FaultTarget, id: FaultId, select: string): readonly NodeId[] {
  const selected = world.select(select);
  if (selected !== undefined) return [selected];
  if (world.operator === undefined || !isShareOfMembers(select)) return [];
  const { members } = world.operator;
  const majority = Math.floor(members.length / 2) + 1;
  const [min, max] = select === "majority" ? [majority, Math.max(majority, members.length - 1)] : [1, members.length - majority];
  if (max < min) return [];
  const count = min + (world.draw(id, "count") % (max - min + 1));
  return members.toSorted((one, other) => world.draw(id, one) - world.draw(id, other)).slice(0, count);
}

export function checkTarget(value: Target, cluster: Cluster, path: Problem["path"]): readonly Problem[] {
  const choice = parseTarget(value, cluster);
  return typeof choice === "string" ? [{ path, code: "unknown-name", message: choice }] : [];
}

/** As `checkTarget`, for what can be done to servers only; `why` says so: "orders are for servers". */
export function checkServers(value: Target, cluster: Cluster, word: string, why: string): readonly Problem[] {
  const choice = parseTarget(value, cluster);
  if (typeof choice === "string") return [{ path: [word], code: "unknown-name", message: choice }];
  if ("pool" in choice && choice.pool.includes(cluster.monitor!))
    return [{ path: [word], code: "client-or-server", message: `${cluster.monitor} is not a server, and ${why}; name a server` }];
  const client = "pool" in choice ? choice.pool.find((node) => cluster.clients.includes(node)) : undefined;
  return client === undefined
    ? []
    : [{ path: [word], code: "client-or-server", message: `${client} is a client, and ${why}; name a server` }];
}

export function generateTarget(value: Target, cluster: Cluster): fc.Arbitrary<Chosen> {
  return generateChoice(requireValid(parseTarget(value, cluster)));
}

export function generateChoice(choice: Choice): fc.Arbitrary<Chosen> {
  if ("select" in choice) return fc.constant(choice);
  if (choice.wholes !== undefined) return fc.constantFrom(...choice.wholes).map((nodes) => ({ nodes }));
  return fc.subarray([...choice.pool], { minLength: choice.min, maxLength: choice.max }).map((nodes) => ({ nodes }));
}

/** The target in the scenario's words again. */
export function explicitTarget(chosen: Chosen): string | string[] {
  if ("select" in chosen) return chosen.select;
  return chosen.nodes.length === 1 ? chosen.nodes[0]! : [...chosen.nodes];
}

/** Fewer nodes: each alone, then all but one. */
export function simplerNodes(nodes: readonly NodeId[]): readonly (readonly NodeId[])[] {
  if (nodes.length < 2) return [];
  const alone = nodes.map((node) => [node]);
  return nodes.length === 2 ? alone : [...alone, ...nodes.map((node) => nodes.filter((other) => other !== node))];
}

export function simplerTarget(chosen: Chosen): readonly Chosen[] {
  return "select" in chosen ? [] : simplerNodes(chosen.nodes).map((nodes) => ({ nodes }));
}

/** The target without these nodes, or undefined if none is left. */
export function withoutNodes(chosen: Chosen, gone: ReadonlySet<NodeId>): Chosen | undefined {
  if ("select" in chosen) return chosen;
  const nodes = chosen.nodes.filter((node) => !gone.has(node));
  return nodes.length === 0 ? undefined : { nodes };
}

/**
 * Acts on the chosen nodes: at once, or for a selector as soon as it points at a node that is up. What is returned stops
 * the waiting, which ends after `waitUs` anyway, or undoes what `act` did.
 */
export function whenChosen(
  world: FaultTarget,
  id: FaultId,
  chosen: Chosen,
  act: (nodes: readonly NodeId[]) => () => void,
  waitUs = Number.POSITIVE_INFINITY,
): () => void {
  if ("nodes" in chosen) return act(chosen.nodes);
  const { select } = chosen;
  let over = false;
  let undo: (() => void) | undefined;
  const lastUs = world.nowUs + waitUs;
  const pollSelector = (): void => {
    if (over || world.nowUs > lastUs) return;
    const nodes = selectNodes(world, id, select);
    if (nodes.some((node) => world.isUp(node))) undo = act(nodes);
    else world.later(lookUs, pollSelector);
  };
  pollSelector();
  return () => {
    over = true;
    undo?.();
  };
}

/** As `whenChosen`, for what is done to each of the nodes and undone again. */
export function onNodes(
  world: FaultTarget,
  id: FaultId,
  chosen: Chosen,
  act: (node: NodeId) => void,
  undo: (node: NodeId) => void,
  waitUs?: number,
): () => void {
  const applyToAll = (nodes: readonly NodeId[]): (() => void) => {
    for (const node of nodes) act(node);
    return () => {
      for (const node of nodes) undo(node);
    };
  };
  return whenChosen(world, id, chosen, applyToAll, waitUs);
}

/** Unwraps a resolved value. An error message here is a bug in the harness, because the item was checked before. */
export function requireValid<T>(parsed: T | string): T {
  if (typeof parsed === "string") throw new Error(`a fault item that was never checked: ${parsed}`);
  return parsed;
}

/** Servers, clients, and the monitor if there is one. */
export function nodeNames({ servers, clients, monitor }: Pick<Cluster, "servers" | "clients" | "monitor">): readonly NodeId[] {
  return [...servers.map(({ id }) => id), ...clients, ...(monitor === undefined ? [] : [monitor])];
}

/** All names that a target may be, for "did you mean". */
function names(cluster: Cluster): string[] {
  const roles = cluster.servers.map((server) => server.role);
  const zones = Object.keys(cluster.zones ?? {});
  return [...new Set([...nodeNames(cluster), ...cluster.selectors, ...roles, ...zones])];
}

/** An error message for the first unknown or duplicate node name in a list. */
export function findNameProblem(list: readonly string[], cluster: Cluster): string | undefined {
  const nodes = nodeNames(cluster);
  const unknown = list.find((name) => !nodes.includes(name));
  if (unknown !== undefined) return `there is no node "${unknown}" in this cluster; ${didYouMean(unknown, nodes)}`;
  const twice = list.find((name, i) => list.indexOf(name) < i);
  return twice === undefined ? undefined : `the node "${twice}" is listed twice; list it once`;
}

function chooseAll(pool: readonly NodeId[]): Choice {
  return { pool, min: pool.length, max: pool.length };
}

function chooseCount(count: number, servers: readonly NodeId[]): Choice | string {
  if (count <= servers.length) return { pool: servers, min: count, max: count };
  return `${count} servers cannot be chosen: this cluster has only ${servers.length}; write ${servers.length} or less`;
}

function chooseListed(list: readonly string[], cluster: Cluster): Choice | string {
  return findNameProblem(list, cluster) ?? chooseAll(list);
}
