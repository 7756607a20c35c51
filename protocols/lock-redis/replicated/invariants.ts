/** The properties of a lock in a primary with replicas, in addition to those of every lock. */

import type { FactSource, Invariant, NodeId } from "../../../harness/protocol.ts";
import type { AcquiredFact, Owner } from "../../locking/index.ts";
import { mutualExclusion, noLostWrite } from "../../locking/index.ts";
import { holdersExtend } from "../invariants.ts";
import { rulesFor } from "../rules/index.ts";
import { answersWait, epochsBind } from "./lemmas.ts";
import type { PrimaryFact } from "./messages.ts";

const onePrimary: Invariant = {
  name: "one-primary-an-epoch",
  states: "No two servers consider themselves the primary of the same epoch.",
  monitor(_cluster, fail) {
    const primaries = new Map<number, NodeId>();
    return {
      facts: {
        primary({ epoch }: PrimaryFact, { node }: FactSource): void {
          const other = primaries.get(epoch);
          if (other !== undefined && other !== node)
            fail(`${node} is the primary of epoch ${epoch}, in which ${other} already was.`, "two-primaries", {
              node,
              epoch,
              other,
            });
          primaries.set(epoch, node);
        },
      },
    };
  },
};

/**
 * A deposed primary that does not know it yet may still grant the lock, with an older token than its successor, so tokens need
 * not increase.
 */
const tokensDiffer: Invariant = {
  name: "tokens-differ",
  states: "No two grants have the same token, even after a fail-over.",
  monitor(_cluster, fail) {
    const owners = new Map<number, Owner>();
    return {
      facts: {
        acquired({ owner, token }: AcquiredFact): void {
          if (token === undefined) return;
          const other = owners.get(token);
          if (other !== undefined && other !== owner)
            fail(`${owner} took the lock with the token ${token}, which ${other} already had.`, "token-taken-twice", {
              owner,
              token,
              other,
            });
          owners.set(token, owner);
        },
      },
    };
  },
};

export const invariants: readonly Invariant[] = [
  mutualExclusion,
  noLostWrite,
  tokensDiffer,
  onePrimary,
  answersWait,
  epochsBind,
  holdersExtend,
  ...rulesFor("primary"),
];
