/** The invariants of protocols whose servers record the fact "decided". Not a protocol itself. */

import type { FactSource, Invariant, NodeId } from "../../harness/protocol.ts";

/** The data of an input or a decision. */
interface Stated {
  readonly key: string;
  readonly value: number;
}

/** `states` is the sentence that reports show. */
export function agreementOf(states: string): Invariant {
  return {
    name: "agreement",
    states,
    monitor(_cluster, fail) {
      const first = new Map<string, { readonly value: number; readonly node: NodeId }>();
      return {
        facts: {
          decided({ key, value }: Stated, { node }: FactSource) {
            const known = first.get(key);
            if (known === undefined) first.set(key, { value, node });
            else if (known.value !== value)
              fail(`${node} has decided ${value} for ${key}, but ${known.node} has decided ${known.value}.`, "two-decisions", {
                node,
                value,
                key,
                otherNode: known.node,
                otherValue: known.value,
              });
          },
        },
      };
    },
  };
}

/** The inputs are the values of the facts named `inputFact` for which `isInput` holds. */
export function validityOf<Input extends Stated>(
  states: string,
  inputFact: string,
  isInput: (fact: Input) => boolean = () => true,
): Invariant {
  return {
    name: "validity",
    states,
    monitor(_cluster, fail) {
      const inputs = new Map<string, Set<number>>();
      return {
        facts: {
          [inputFact](fact: Input) {
            const { key, value } = fact;
            if (isInput(fact)) inputs.set(key, (inputs.get(key) ?? new Set()).add(value));
          },
          decided({ key, value }: Stated, { node }: FactSource) {
            if (!inputs.get(key)?.has(value))
              fail(`${node} has decided ${value} for ${key}, which was no server's input.`, "decided-no-input", {
                node,
                value,
                key,
              });
          },
        },
      };
    },
  };
}
