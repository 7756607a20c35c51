/** Which clients a partition puts on which side: "with: one client", "clients: split". */

import * as fc from "fast-check";
import { z } from "zod";
import type { NodeId } from "../protocol.ts";
import { didYouMean } from "../text/suggest.ts";
import type { Cluster, Problem } from "./fault.ts";

/** The side of each placed client, as a number to take modulo the final number of sides. */
export type Placement = ReadonlyMap<NodeId, number>;

type Names = string | readonly string[] | undefined;

/** The options of a partition that place clients. */
interface PlacementItem {
  readonly clients?: "keep" | "split" | undefined;
  readonly with?: Names;
  readonly against?: Names;
}

const clientNames = z.union([z.string(), z.array(z.string()).min(1)], {
  error: "expected a client such as c1, or a list of clients",
});

export const placementOptions = {
  clients: z
    .enum(["keep", "split"], { error: "expected keep or split" })
    .describe(
      "keep: clients reach all sides (default, except with an app); split: each client is put on a random side, and reaches only that",
    )
    .optional(),
  with: clientNames
    .describe("clients on the first side, which reach only that side: a name, a list, or `one client` (chosen at random)")
    .optional(),
  against: clientNames.describe("clients on the other side, which reach only that side: a name or a list").optional(),
};

export function checkPlacement(item: PlacementItem, cluster: Cluster): readonly Problem[] {
  const problems: Problem[] = [];
  if (item.with === "one client") {
    if (cluster.clients.length === 0)
      problems.push({ path: ["with"], code: "cluster", message: "there is no client in this cluster to put on the first side" });
    else if (cluster.clients.every((client) => asList(item.against).includes(client)))
      problems.push({
        path: ["with"],
        code: "sides",
        message: 'no client is left for the first side, as "against" names them all; remove one there',
      });
  } else problems.push(...checkClients(asList(item.with), "with", cluster));
  problems.push(...checkClients(asList(item.against), "against", cluster));
  const both = asList(item.with).find((client) => asList(item.against).includes(client));
  if (both !== undefined)
    problems.push({
      path: ["against"],
      code: "sides",
      message: `${both} cannot be on both sides; remove it here or under "with"`,
    });
  if (item.clients === "split" && cluster.clients.length === 0)
    problems.push({ path: ["clients"], code: "cluster", message: "there is no client in this cluster to split" });
  return problems;
}

/** Undefined when the item places no client, so that nothing need be generated. */
export function generatePlacement(item: PlacementItem, cluster: Cluster): fc.Arbitrary<Placement> | undefined {
  const { clients } = cluster;
  if (item.clients !== "split" && item.with === undefined && item.against === undefined) return undefined;
  const count = clients.length + 1;
  // 720720 is a multiple of every number of sides up to 16, so a number modulo the sides is fair.
  return fc.array(fc.nat({ max: 720_719 }), { minLength: count, maxLength: count, size: "max" }).map((generated) => {
    const placement = new Map<NodeId, number>();
    if (item.clients === "split") clients.forEach((client, i) => void placement.set(client, generated[i]!));
    for (const client of asList(item.against)) placement.set(client, 1);
    const free = clients.filter((client) => !asList(item.against).includes(client));
    const taken = item.with === "one client" ? [free[generated[clients.length]! % free.length]!] : asList(item.with);
    for (const client of taken) placement.set(client, 0);
    return placement;
  });
}

/** The clients of side `side` of `sides`. */
export function clientsOnSide(placement: Placement, side: number, sides: number): readonly NodeId[] {
  return [...placement].filter(([, position]) => position % sides === side).map(([client]) => client);
}

function asList(value: Names): readonly string[] {
  return value === undefined ? [] : typeof value === "string" ? [value] : value;
}

function checkClients(named: readonly string[], field: "with" | "against", cluster: Cluster): readonly Problem[] {
  const problem = (message: string): readonly Problem[] => [{ path: [field], code: "sides", message }];
  const nonClient = named.find((name) => !cluster.clients.includes(name));
  if (nonClient !== undefined && cluster.servers.some((server) => server.id === nonClient)) {
    return problem(
      `${nonClient} is a server, and "${field}" places clients; write the sides as groups instead, as in [[n1, n2], [n3]]`,
    );
  }
  if (nonClient !== undefined)
    return problem(
      `there is no client "${nonClient}" in this cluster; ${didYouMean(nonClient, [...cluster.clients, "one client"])}`,
    );
  const twice = named.find((client, i) => named.indexOf(client) < i);
  return twice === undefined ? [] : problem(`the client "${twice}" is listed twice; list it once`);
}
