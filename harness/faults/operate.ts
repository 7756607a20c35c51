/** operate: the operator gives a node an order that its protocol understands. */

import * as fc from "fast-check";
import { z } from "zod";
import { didYouMean } from "../text/suggest.ts";
import type { Cluster, Problem } from "./fault.ts";
import { applyToEach, nodeFault } from "./node-fault.ts";
import { checkServers, patienceUs } from "./target.ts";

interface Options {
  readonly order?: string | string[] | undefined;
}

/** The wildcard that chooses one of all the protocol's orders. */
const anyOrder = "any";

export const operate = nodeFault<"operate", Options, { readonly order: string }>({
  word: "operate",
  doc: "An operator sends a node one of the protocol's admin commands (its `orders`), such as adding a server.",
  effect: "a node that was up got the order",
  lasts: "moment",
  traits: { keepsSchedule: true },
  whose: "who gets the order",
  examples: ["any", "leader", "n1"],
  options: {
    order: z
      .union([z.string(), z.array(z.string()).min(1)], {
        error: "expected the name of an order, such as add-server, any, or a list of orders",
      })
      .describe(
        "one of the protocol's orders, `any`, or a list, from which one is chosen at random each time (default: the only one)",
      )
      .meta({ examples: ["add-server", "any", ["add-server", "remove-server"]] })
      .optional(),
  },
  checkTarget: (value, cluster) => checkServers(value, cluster, "operate", "orders are for servers"),
  check: ({ order }, cluster) => checkOrder(order, cluster),
  draw: ({ order }, cluster) => fc.constantFrom(...resolveOrders(order, cluster.orders!)).map((one) => ({ order: one })),
  explicit: ({ order }) => ({ order }),
  waitUs: () => patienceUs,
  begin: (world, id, nodes, { order }) => applyToEach(nodes, (node) => world.operate(id, node, order)),
});

/** The orders to choose from. */
function resolveOrders(order: Options["order"], orders: readonly string[]): readonly string[] {
  if (order === undefined) return orders.slice(0, 1);
  if (order === anyOrder && !orders.includes(anyOrder)) return orders;
  return typeof order === "string" ? [order] : order;
}

function checkOrder(order: Options["order"], { orders = [] }: Cluster): readonly Problem[] {
  if (orders.length === 0) {
    return [{ path: ["operate"], code: "orders", message: "the nodes of this protocol take no orders; remove the item" }];
  }
  if (order === undefined) {
    if (orders.length === 1) return [];
    const message = `there are several orders; choose one under "order": any, or one of ${orders.join(", ")}`;
    return [{ path: ["operate"], code: "orders", message }];
  }
  const resolved = resolveOrders(order, orders);
  const problem = (message: string): readonly Problem[] => [{ path: ["order"], code: "orders", message }];
  const unknown = resolved.find((one) => !orders.includes(one));
  if (unknown !== undefined) return problem(`this protocol has no order "${unknown}"; ${didYouMean(unknown, orders)}`);
  const twice = resolved.find((one, i) => resolved.indexOf(one) < i);
  return twice === undefined ? [] : problem(`the order "${twice}" is listed twice; list it once`);
}
