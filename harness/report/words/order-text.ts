/** Describes an order, as the predicate of a sentence about the node that receives it. */

import { visible } from "./text.ts";

/** Matches the orders that break connections of an app's process. Orders of protocols are single words. */
const breaking = /^(reset|drop) (\S+)$/;

export function orderText(order: string): string {
  const [, how, peer] = breaking.exec(order) ?? [];
  if (how === undefined) return `receives the order ${visible(order)}`;
  return `loses its connections to ${visible(peer!)}${how === "drop" ? ", which does not notice" : ""}`;
}
