/** The properties of FloodSet and the lemma behind them (Lynch 1996, section 6.2.1). */

import type { FactSource, Invariant, NodeId } from "../../harness/protocol.ts";
import { agreementOf, validityOf } from "../deciding/index.ts";
import type { Value } from "./messages.ts";

/** The fact "flooded": the sorted set W of a server that took part in all f + 1 rounds. */
interface Flooded {
  readonly key: string;
  readonly values: readonly Value[];
}

/** A server also records "decided" when another one has reported the decision. */
const agreement = agreementOf("No two servers decide differently, and no server decides twice, not even after a crash.");

/** A server records "input" when it starts with a client's value. */
const validity = validityOf("The decided value was the input of some server.", "input");

/** Stronger than agreement: two different sets can have the same smallest value. */
const equalSets: Invariant = {
  name: "equal sets",
  states: "After f + 1 rounds, all servers that are still up know the same values (Lemma 6.3).",
  monitor(_cluster, fail) {
    const first = new Map<string, { readonly values: string; readonly node: NodeId }>();
    return {
      facts: {
        flooded({ key, values }: Flooded, { node }: FactSource) {
          const text = values.join(", ");
          const known = first.get(key);
          if (known === undefined) first.set(key, { values: text, node });
          else if (known.values !== text)
            fail(
              `After the last round for ${key}, ${node} knows ${text}, but ${known.node} knew ${known.values}.`,
              "different-sets",
              { key, node, values: text, otherNode: known.node, otherValues: known.values },
            );
        },
      },
    };
  },
};

export const invariants: readonly Invariant[] = [agreement, validity, equalSets];
