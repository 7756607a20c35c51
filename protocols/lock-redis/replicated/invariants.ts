/** The properties of a lock in a primary with replicas, in addition to those of every lock. */

import { invariant } from "../../../harness/check/invariants/index.ts";
import type { Invariant } from "../../../harness/protocol.ts";
import type { AcquiredFact } from "../../locking/index.ts";
import { mutualExclusion, noLostWrite } from "../../locking/index.ts";
import { holdersExtend } from "../invariants.ts";
import { rulesFor } from "../rules/index.ts";
import { answersWait, epochsBind } from "./lemmas.ts";
import type { PrimaryFact } from "./messages.ts";

const onePrimary = invariant<PrimaryFact>(
  { "at-most-one": "primary", per: "epoch" },
  {
    name: "one-primary-an-epoch",
    states: "No two servers consider themselves the primary of the same epoch.",
    tell: ({ node: other }, { node, data: { epoch } }) => [
      `${node} is the primary of epoch ${epoch}, in which ${other} already was.`,
      "two-primaries",
      { node, epoch, other },
    ],
  },
);

/**
 * A deposed primary that does not know it yet may still grant the lock, with an older token than its successor, so tokens need
 * not increase.
 */
const tokensDiffer = invariant<AcquiredFact>(
  { agree: "acquired.owner", per: "token" },
  {
    name: "tokens-differ",
    states: "No two grants have the same token, even after a fail-over.",
    tell: ({ data: { owner: other } }, { data: { owner, token } }) => [
      `${owner} took the lock with the token ${token}, which ${other} already had.`,
      "token-taken-twice",
      { owner, token, other },
    ],
  },
);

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
