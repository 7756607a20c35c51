/** The properties of Redlock, in addition to those of every lock. */

import type { FactSource, Invariant, NodeId, Receiving, Sending } from "../../../harness/protocol.ts";
import { type AcquiredFact, mutualExclusion, noLostWrite, type Owner } from "../../locking/index.ts";
import { grantsAreExtended, holdersExtend } from "../invariants.ts";
import type { Granted, GrantedFact } from "../messages.ts";
import { rulesFor } from "../rules/index.ts";
import type { AskedFact } from "./messages.ts";

const majorityGrants: Invariant = {
  name: "majority-grants",
  states: "A client considers itself the holder only if a majority of the servers has granted it the lock.",
  monitor(cluster, fail) {
    const servers = cluster.nodes.filter((node) => cluster.role(node) === "redis").length;
    const granted = new Map<Owner, Set<NodeId>>();
    return {
      facts: {
        granted: ({ owner }: GrantedFact, { node }: FactSource): void =>
          void (granted.get(owner)?.add(node) ?? granted.set(owner, new Set([node]))),
        acquired({ owner }: AcquiredFact, { node }: FactSource): void {
          const count = granted.get(owner)?.size ?? 0;
          if (count <= servers / 2)
            fail(`${node} took the lock (${owner}), which ${count} of ${servers} servers had granted it.`, "without-majority", {
              node,
              owner,
              granted: count,
              servers,
            });
        },
      },
    };
  },
};

/** A client that waits for more does well until a minority of the servers fails. */
const majoritiesSuffice: Invariant = {
  name: "majorities suffice",
  lemma: true,
  states: "A client goes on as soon as a majority of the servers has granted it the lock.",
  monitor(cluster, fail) {
    const servers = cluster.nodes.filter((node) => cluster.role(node) === "redis").length;
    /** By client: its attempt, for as long as it collects grants. */
    const asking = new Map<NodeId, { readonly owner: Owner; readonly granters: Set<NodeId> }>();
    const goOn = (owner: Owner, client: NodeId): void => {
      if (asking.get(client)?.owner === owner) asking.delete(client);
    };
    const send = ({ owner }: { readonly owner: Owner }, { from }: Sending): void => goOn(owner, from);
    return {
      facts: {
        asked: ({ owner }: AskedFact, { node }: FactSource) => void asking.set(node, { owner, granters: new Set() }),
        acquired: ({ owner }: AcquiredFact, { node }: FactSource) => goOn(owner, node),
      },
      messages: { "take-token": send, "delete-if-mine": send },
      receives: {
        granted({ owner }: Granted, { from, to: node }: Receiving) {
          const attempt = asking.get(node);
          if (attempt?.owner !== owner || attempt.granters.add(from).size <= servers / 2) return undefined;
          return () => {
            const granted = attempt.granters.size;
            if (asking.get(node) === attempt)
              fail(
                `${node} (${owner}) still waits, although ${granted} of ${servers} servers have granted it the lock.`,
                "majority-ignored",
                { node, owner, granted, servers },
              );
          };
        },
      },
    };
  },
};

/** Two clients that ask at the same time may get their tokens in any order. */
const tokensGrow: Invariant = {
  name: "tokens-grow",
  states: "A client that asks after another one has taken the lock gets a greater token, and no two clients get the same one.",
  monitor(_cluster, fail) {
    /** The newest token of any client when this owner asked. */
    const before = new Map<Owner, number>();
    const owners = new Map<number, Owner>();
    let newest = 0;
    return {
      facts: {
        asked: ({ owner }: AskedFact): void => void before.set(owner, newest),
        acquired({ owner, token }: AcquiredFact): void {
          if (token === undefined || owners.get(token) === owner) return;
          const other = owners.get(token);
          if (other !== undefined)
            fail(`${owner} took the lock with the token ${token}, which ${other} already had.`, "token-taken-twice", {
              owner,
              token,
              other,
            });
          const older = before.get(owner) ?? 0;
          if (token <= older)
            fail(
              `${owner} took the lock with the token ${token}, although ${owners.get(older)} had ${older} before it asked.`,
              "token-older-than-earlier-holder",
              { owner, token, other: owners.get(older), otherToken: older },
            );
          owners.set(token, owner);
          newest = Math.max(newest, token);
        },
      },
    };
  },
};

export const invariants: readonly Invariant[] = [
  mutualExclusion,
  noLostWrite,
  majorityGrants,
  tokensGrow,
  grantsAreExtended,
  holdersExtend,
  majoritiesSuffice,
  ...rulesFor("majority"),
];
