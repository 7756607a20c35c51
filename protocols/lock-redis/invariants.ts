/** The properties of a lock in one server. */

import type { FactSource, Invariant, Ms, NodeId, Sending } from "../../harness/protocol.ts";
import { type AcquiredFact, doubt, type LeftFact, noLostWrite, type Owner } from "../locking/index.ts";
import type { Extend, GrantedFact, ReleasedFact } from "./messages.ts";
import { rulesFor } from "./rules/index.ts";

/** A grant, with its state. */
interface Grant extends GrantedFact {
  /** When it was last stated, in true time. */
  readonly sinceMs: Ms;
  released: boolean;
  /** The server has restarted since, so its clock says nothing about this grant any more. */
  stale: boolean;
}

/** The remaining lease: by the server's clock while it runs, after a restart by true time. */
function leaseLeftMs({ atMs, sinceMs, leaseMs, stale }: Grant, now: GrantedFact, { atMs: trueMs }: FactSource): Ms {
  return stale ? sinceMs + leaseMs * (1 - doubt) - trueMs : atMs + leaseMs - now.atMs;
}

const mutualExclusion: Invariant = {
  name: "mutual-exclusion",
  states:
    "The server grants the lock to a second client only after the first grant has expired by the server's clock or was released by its owner.",
  monitor(cluster, fail) {
    let last: Grant | undefined;
    return {
      facts: {
        granted(now: GrantedFact, source: FactSource): void {
          if (last !== undefined && last.client !== now.client && !last.released && leaseLeftMs(last, now, source) > 0) {
            fail(
              `The lock was granted to ${now.client} (${now.owner}), when ${last.client} (${last.owner}) had ${Math.ceil(leaseLeftMs(last, now, source))} ms of its lease left and had not released it.`,
              "granted-within-lease",
              {
                client: now.client,
                owner: now.owner,
                holder: last.client,
                holderOwner: last.owner,
                leftMs: Math.ceil(leaseLeftMs(last, now, source)),
              },
            );
          }
          last = { ...now, sinceMs: source.atMs, released: false, stale: false };
        },
        released({ owner, by }: ReleasedFact): void {
          if (last?.owner === owner && by === owner) last.released = true;
        },
      },
      onRestart(node): void {
        if (last !== undefined && cluster.role(node) === "redis") last.stale = true;
      },
    };
  },
};

const tokensGrow: Invariant = {
  name: "tokens-grow",
  states: "Every grant has a greater token than all earlier ones, also after a crash.",
  monitor(cluster, fail) {
    let newest: GrantedFact | undefined;
    return {
      facts: {
        granted(now: GrantedFact): void {
          if (newest !== undefined && newest.owner !== now.owner && now.token <= newest.token) {
            fail(
              `${now.owner} was granted the lock with the token ${now.token}, after ${newest.owner} with ${newest.token}.`,
              "granted-token-not-newer",
              { owner: now.owner, token: now.token, newestOwner: newest.owner, newestToken: newest.token },
            );
          }
          newest = now;
        },
      },
      /** Only a wiped disk may forget. */
      onWipe(node): void {
        if (cluster.role(node) === "redis") newest = undefined;
      },
    };
  },
};

const holderIsGranted: Invariant = {
  name: "holder-is-granted",
  states:
    "A client starts to consider itself the holder only while its grant is valid: not expired, and not followed by another one.",
  monitor(_cluster, fail) {
    let last: Grant | undefined;
    return {
      facts: {
        granted(now: GrantedFact, { atMs: sinceMs }: FactSource): void {
          last = { ...now, sinceMs, released: false, stale: false };
        },
        acquired({ owner, leaseMs }: AcquiredFact, source: FactSource): void {
          const { node } = source;
          if (last === undefined)
            fail(`${node} took the lock as ${owner}, but the lock was never granted.`, "never-granted", { node, owner });
          else if (last.owner !== owner)
            fail(`${node} took the lock as ${owner}, although it had been granted to ${last.owner}.`, "granted-to-another", {
              node,
              owner,
              holder: last.owner,
            });
          else if (source.atMs > last.sinceMs + leaseMs * (1 + doubt))
            fail(
              `${node} took the lock as ${owner}, ${grantAgeMs(last, source)} ms after it had been granted for ${leaseMs} ms.`,
              "taken-after-lease",
              { node, owner, afterMs: grantAgeMs(last, source), leaseMs },
            );
        },
      },
    };
  },
};

/** Whoever extends a lock that nobody uses keeps it from all others for ever, and violates nothing else. */
export const holdersExtend: Invariant = {
  name: "only holders extend",
  lemma: true,
  states: "A client extends a lease only while it considers itself the holder.",
  monitor(_cluster, fail) {
    const holds = new Map<NodeId, Owner>();
    return {
      facts: {
        acquired: ({ owner }: AcquiredFact, { node }: FactSource): void => void holds.set(node, owner),
        left: (_fact: LeftFact, { node }: FactSource): void => void holds.delete(node),
      },
      messages: {
        "extend-if-mine"({ owner }: Extend, { from: node }: Sending): void {
          if (holds.get(node) !== owner)
            fail(`${node} extends the lease of ${owner}, under which it does not hold the lock.`, "extended-by-no-holder", {
              node,
              owner,
            });
        },
      },
    };
  },
};

export const grantsAreExtended: Invariant = {
  name: "only grants are extended",
  lemma: true,
  states: "A server extends a lease only for the owner of its latest grant.",
  monitor(_cluster, fail) {
    /** By server: the owners of its last two grants. An extension is stated as a grant too, before it is answered. */
    const owners = new Map<NodeId, readonly [before: Owner | undefined, last: Owner]>();
    return {
      facts: {
        granted: ({ owner }: GrantedFact, { node }: FactSource): void => void owners.set(node, [owners.get(node)?.[1], owner]),
      },
      messages: {
        extended({ owner }: { readonly owner: Owner }, { from: node }: Sending): void {
          const other = owners.get(node)?.find((one) => one !== undefined && one !== owner);
          if (other !== undefined)
            fail(`${node} extended the lease of ${owner}, although its latest grant was to ${other}.`, "extended-without-grant", {
              node,
              owner,
              other,
            });
        },
      },
    };
  },
};

function grantAgeMs({ sinceMs }: Grant, { atMs }: FactSource): number {
  return Math.round(atMs - sinceMs);
}

export const invariants: readonly Invariant[] = [
  mutualExclusion,
  noLostWrite,
  tokensGrow,
  holderIsGranted,
  holdersExtend,
  grantsAreExtended,
  ...rulesFor("primary"),
];
