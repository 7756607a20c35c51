/** What a bound on staleness does not say: that the time to live is only the last resort, and that the database is spared. */

import { promise } from "../../harness/promises/index.ts";
import type { FactSource, Invariant } from "../../harness/protocol.ts";
import type { Row } from "./messages.ts";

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

export const invariants: readonly Invariant[] = [
  noStaleSet,
  promise(
    { "at-most-one": "loading", per: ["key", "token"] },
    {
      name: "bounded load",
      states: "However many readers miss a key, one web server loads it, until it is deleted or its value or lease expires.",
    },
  ),
];
