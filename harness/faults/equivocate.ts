/** equivocate: a node sends conflicting versions of a message to different nodes. */

import * as fc from "fast-check";
import { z } from "zod";
import { countOf } from "../text/count.ts";
import type { Cluster, Problem } from "./fault.ts";
import { oneOrList, shrinkList } from "./links.ts";
import { fieldOption, lyingFault } from "./lying.ts";
import { findNameProblem } from "./target.ts";

interface Options {
  readonly to?: string | readonly string[] | undefined;
  readonly field?: string | undefined;
}
type Equivocate = { readonly to: readonly string[]; readonly field?: string };

const ofField = (field: string | undefined): { readonly field?: string } => (field === undefined ? {} : { field });

export const equivocate = lyingFault<"equivocate", Options, Equivocate>({
  word: "equivocate",
  byzantine: "equivocate",
  doc: "A server sends different messages to different servers: some of them receive it with a field changed, all in the same way.",
  effect: "a changed message was handled, and another server was sent a different version",
  whose: "who sends conflicting messages",
  options: {
    to: z
      .union([z.string(), z.array(z.string()).min(1)], { error: "expected a server such as n2, or a list of servers" })
      .describe("who receives the changed message: a server or a list (default: chosen at random)")
      .meta({ examples: ["n2", ["n2", "n4"]] })
      .optional(),
    ...fieldOption,
  },
  check(item, cluster) {
    if (item.to !== undefined) return checkReceivers(list(item.to), cluster);
    if (cluster.servers.length > 2) return [];
    const message = `equivocation needs a sender and two receivers, but this cluster has only ${countOf(cluster.servers.length, "server")}; give the cluster 3 servers or more`;
    return [{ path: ["equivocate"], code: "cluster", message }];
  },
  draw({ to, field }, { servers }, liars) {
    if (to !== undefined) return fc.constant({ to: list(to), ...ofField(field) });
    const all = servers.map(({ id }) => id);
    const others = "nodes" in liars ? all.filter((id) => !liars.nodes.includes(id)) : all;
    const pool = others.length < 2 ? all : others;
    return fc.subarray(pool, { minLength: 1, maxLength: pool.length - 1 }).map((some) => ({ to: some, ...ofField(field) }));
  },
  explicit: ({ to, field }) => ({ to: oneOrList(to), ...ofField(field) }),
  milder: ({ to, field }) => shrinkList(to).map((some) => ({ to: some, ...ofField(field) })),
  without({ to, field }, gone) {
    const left = to.filter((id) => !gone.has(id));
    return left.length === 0 ? undefined : { to: left, ...ofField(field) };
  },
  lie: ({ to, field }) => ({ kind: "equivocate", to, ...ofField(field) }),
});

function list(to: string | readonly string[]): readonly string[] {
  return typeof to === "string" ? [to] : to;
}

function checkReceivers(to: readonly string[], cluster: Cluster): readonly Problem[] {
  const client = to.find((id) => cluster.clients.includes(id));
  const bad =
    client === undefined
      ? findNameProblem(to, cluster)
      : `${client} is a client, and only servers receive changed messages; name a server`;
  return bad === undefined ? [] : [{ path: ["to"], code: "client-or-server", message: bad }];
}
