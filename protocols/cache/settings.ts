/** The options of the cache, and which cache has a key. */

import type { Context, NodeId, OptionSpec } from "../../harness/protocol.ts";
import { Ring } from "../load-balancer/index.ts";

export const options = {
  leases: {
    default: true,
    doc: "A miss gives one web server the right to fill the key, and a delete takes it away (§3.2.1). Without leases, all who miss load and set.",
  },
  ttl: {
    default: "1s",
    doc: "How long a value is served, counted from the miss that led to it. It bounds the staleness of reads.",
  },
  writes: {
    default: "around",
    choices: ["around", "behind"],
    vary: ["behind"],
    doc: "Whether a write goes to the database and deletes the cached value, or to the cache, which has a journal and flushes later.",
  },
} as const satisfies Readonly<Record<string, OptionSpec>>;

/** How long others wait for the holder of a lease. */
export const leaseMs = 300;
/** How often deletes are repeated, and dirty rows are flushed. */
export const tickMs = 100;

/** Consistent hashing over the caches. Call it from a handler. */
export function placement(ctx: Pick<Context, "nodes">): (key: string) => NodeId {
  const ring = new Ring(ctx.nodes("cache"), 16);
  return (key) => ring.from(key)[0]!;
}
