/** What a bound on staleness does not say: that the time to live is only the last resort, and that the database is spared. */

import { invariant } from "../../harness/check/invariants/index.ts";
import type { FactSource, Invariant, Ms, NodeId, Receiving, Sending } from "../../harness/protocol.ts";
import { type Call, keyOf, type Row } from "./messages.ts";
import { leaseMs } from "./settings.ts";

type Versioned = Pick<Row, "key" | "version">;

/** No promise can say this, as deletes arrive in any order. */
const noStaleSet: Invariant = {
  name: "no stale set",
  states: "A cache is never filled with a version that it has invalidated (§3.2.1).",
  monitor(_cluster, fail) {
    const invalidated = new Map<string, number>();
    return {
      facts: {
        invalidated({ key, version }: Versioned) {
          invalidated.set(key, Math.max(version, invalidated.get(key) ?? 0));
        },
        filled({ key, version }: Versioned, { node }: FactSource) {
          const known = invalidated.get(key) ?? 0;
          if (version < known)
            fail(`${node} was filled with version ${version} of ${key} after the delete for version ${known}.`, "stale-set", {
              node,
              key,
            });
        },
      },
    };
  },
};

/** No promise can say this, as it is a rate. It is measured by the cache's own stopwatch, so drift does not matter. */
const boundedLoad: Invariant = {
  name: "bounded load",
  states:
    "However many readers miss a key, a cache sends one of them to the database. It sends the next only after a delete, a restart, or the end of the lease or the time to live.",
  monitor({ options }, fail) {
    const pauseMs = Math.min(leaseMs, Number(options?.["ttl"] ?? leaseMs));
    /** For each cache, when each key last missed. */
    const misses = new Map<NodeId, Map<string, Ms>>();
    /** When each cache got its last Get. */
    const askedMs = new Map<NodeId, Ms>();
    return {
      onCrash: (node) => void misses.delete(node),
      receives: {
        Get: (_get: unknown, { to, elapsedMs }: Receiving) => void askedMs.set(to, elapsedMs),
        Delete: ({ key }: Versioned, { to }: Receiving) => void misses.get(to)?.delete(key),
      },
      messages: {
        Miss({ call }: { readonly call: Call }, { from: node }: Sending) {
          const key = keyOf(call);
          const elapsedMs = askedMs.get(node)!;
          const own = misses.get(node) ?? new Map<string, Ms>();
          const lastMs = own.get(key) ?? -Infinity;
          misses.set(node, own.set(key, elapsedMs));
          if (elapsedMs < lastMs + pauseMs)
            fail(
              `${node} sent a second reader of ${key} to the database ${Math.round(elapsedMs - lastMs)} ms after the first, with no delete in between.`,
              "stampede",
              { node, key },
            );
        },
      },
    };
  },
};

export const invariants: readonly Invariant[] = [
  noStaleSet,
  boundedLoad,
  invariant(
    { "at-most-one": "loading", per: ["key", "token"] },
    { name: "one load a lease", states: "Only the web server that got a lease loads the key with it." },
  ),
];
