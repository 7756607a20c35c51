/** resubmit: a client's request is sent a second time, under the same id. */

import * as fc from "fast-check";
import { z } from "zod";
import { resubmits } from "../sim/clients/default-client.ts";
import { didYouMean } from "../text/suggest.ts";
import type { Cluster } from "./fault.ts";
import { applyToEach, nodeFault } from "./node-fault.ts";
import { type Choice, findNameProblem, generateChoice, patienceUs, requireValid, type Target } from "./target.ts";

const expected = "expected a client such as c1, any, all, a selector, a count of clients, or a list of clients";

interface Options {
  readonly which?: Which | undefined;
}
type Which = keyof typeof resubmits;

export const resubmit = nodeFault<"resubmit", Options, { readonly which: Which }>({
  word: "resubmit",
  doc: "A client's request is sent a second time with the same id, to the same server, as by a proxy that retries.",
  effect: "a request was sent again",
  lasts: "moment",
  whose: "whose request",
  target: z
    .union([z.string(), z.int().min(1), z.array(z.string()).min(1)], { error: expected })
    .describe(
      "whose request: a client's name, any or one client (chosen at random), all, a selector, a count of clients, or a list of clients",
    )
    .meta({ examples: ["any", "all", "c1"] }),
  options: {
    which: z
      .enum(["open", "answered", "any"], { error: "expected open, answered or any" })
      .describe(
        "open: the request in progress; answered: the last one that got a response or timed out; any: open, if there is one, else answered (default)",
      )
      .optional(),
  },
  checkTarget(value, cluster) {
    const choice = parseClientTarget(value, cluster);
    const bad = findProtocolProblem(cluster) ?? (typeof choice === "string" ? choice : undefined);
    return bad === undefined ? [] : [{ path: ["resubmit"], code: "resubmit", message: bad }];
  },
  generateTarget: (value, cluster) => generateChoice(requireValid(parseClientTarget(value, cluster))),
  draw: ({ which }) => fc.constant({ which: which ?? "any" }),
  explicit: ({ which }) => ({ which }),
  waitUs: () => patienceUs,
  begin: (world, id, nodes, { which }) => applyToEach(nodes, (node) => world.operate(id, node, resubmits[which])),
});

/** An error message if this fault does not apply to the protocol. */
function findProtocolProblem({ asking }: Cluster): string | undefined {
  if (asking?.ownClients === true) {
    return "this protocol has its own clients, which decide when to retry, so resubmit does not apply; remove the item";
  }
  if (asking?.once === false) {
    return "this protocol does not claim to deduplicate requests; remove the item, or write clients: { retry: true } if it does";
  }
  return undefined;
}

/** Like `understand` in target.ts, but chooses among clients. */
function parseClientTarget(value: Target, { servers, clients, selectors }: Cluster): Choice | string {
  if (typeof value === "string" && selectors.includes(value)) return { select: value };
  if (clients.length === 0) return "there is no client in this cluster";
  const all = { pool: clients, min: clients.length, max: clients.length };
  if (typeof value === "number") {
    if (value <= clients.length) return { pool: clients, min: value, max: value };
    return `${value} clients cannot be chosen: this cluster has only ${clients.length}; write ${clients.length} or less`;
  }
  if (value === "all") return all;
  if (value === "any" || value === "one client") return { pool: clients, min: 1, max: 1 };
  const names = typeof value === "string" ? [value] : value;
  const server = servers.find(({ id, role }) => names.includes(id) || names.includes(role));
  if (server !== undefined) return `${server.id} is a server, and requests are sent by clients; name a client`;
  const nonClient = names.find((name) => !clients.includes(name));
  if (nonClient !== undefined)
    return `"${nonClient}" is not a client or selector of this cluster; ${didYouMean(nonClient, [...clients, ...selectors, "any", "all"])}`;
  return findNameProblem(names, { servers, clients, selectors }) ?? { pool: names, min: names.length, max: names.length };
}
