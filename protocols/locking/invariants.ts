/** The invariants of every lock, over the facts of its clients and of the resource; and the selector `holder`. */

import type { FactSource, Invariant, Ms, NodeId, Selector } from "../../harness/protocol.ts";
import type { AcceptedFact, AcquiredFact, LeftFact, Owner } from "./messages.ts";

/** A tolerance for clock drift: a lease may appear to be over up to this share of its length too early or too late. */
export const doubt = 0.01;

/** A client that considers itself the holder. */
interface Held {
  readonly owner: Owner;
  /** The end of its lease, if its clock is right. */
  readonly untilMs: Ms;
  /** The client that took the lock after `untilMs`. */
  readonly overtakenBy?: string;
}

/**
 * Checks the clients' leases only: a client that is paused beyond its lease does not violate this invariant; see no-lost-write
 * for its writes. If a client's clock is slow, the violation shows when the client leaves and still considers its lease valid.
 */
export const mutualExclusion: Invariant = {
  name: "mutual-exclusion",
  states: "No two clients hold the lock at the same time, each within its own lease.",
  monitor(_cluster, fail) {
    const holders = new Map<NodeId, Held>();
    return {
      facts: {
        acquired({ owner, leftMs }: AcquiredFact, { node, atMs }: FactSource): void {
          for (const [other, held] of holders) {
            if (other === node) continue;
            const leftToOther = Math.ceil(held.untilMs - atMs);
            if (leftToOther <= 0) holders.set(other, { ...held, overtakenBy: `${node} (${owner})` });
            else
              fail(
                `${node} took the lock (${owner}), while ${other} (${held.owner}) held it with ${leftToOther} ms of its lease left.`,
                "two-holders",
                { node, owner, other, otherOwner: held.owner, leftMs: leftToOther },
              );
          }
          const before = holders.get(node);
          const untilMs = atMs + leftMs * (1 - doubt);
          holders.set(node, before?.owner === owner ? { ...before, untilMs } : { owner, untilMs });
        },
        left({ owner, leftMs = 0 }: LeftFact, { node }: FactSource): void {
          const held = holders.get(node);
          holders.delete(node);
          if (held?.owner === owner && held?.overtakenBy !== undefined && leftMs > 0)
            fail(
              `${node} (${owner}) held the lock within its lease, but ${held.overtakenBy} took it in the meantime.`,
              "held-after-being-overtaken",
              { node, owner, other: held.overtakenBy },
            );
        },
      },
    };
  },
};

/** Of two grants with tokens, the one with the greater token is newer; otherwise the one that was taken later. */
export const noLostWrite: Invariant = {
  name: "no-lost-write",
  states: "The resource accepts no write of an older grant after one of a newer grant.",
  monitor(_cluster, fail) {
    const grants = new Grants();
    let newest: AcceptedFact | undefined;
    return {
      facts: {
        acquired: (fact: AcquiredFact): void => grants.add(fact),
        accepted(now: AcceptedFact, { node }: FactSource): void {
          if (newest !== undefined && grants.isOlder(now.owner, newest.owner)) {
            fail(
              `${node} accepted the write of ${now.value} under ${now.owner}, ${grants.describeGrant(now.owner)}, after that of ${newest.value} under ${newest.owner}, ${grants.describeGrant(newest.owner)}: the newer write is lost.`,
              "newer-write-lost",
              {
                node,
                value: now.value,
                owner: now.owner,
                grant: grants.describeGrant(now.owner),
                newerValue: newest.value,
                newerOwner: newest.owner,
                newerGrant: grants.describeGrant(newest.owner),
              },
            );
          }
          newest = now;
        },
      },
    };
  },
};

export const tokensGrow: Invariant = {
  name: "tokens-grow",
  states: "Each new holder has a greater token than the one before, also after a crash of a server.",
  monitor(_cluster, fail) {
    let newest: AcquiredFact | undefined;
    return {
      facts: {
        acquired(now: AcquiredFact): void {
          const { owner, token } = now;
          if (token === undefined) return;
          if (newest?.token !== undefined && newest.owner !== owner && token <= newest.token)
            fail(
              `${owner} took the lock with the token ${token}, after ${newest.owner} with ${newest.token}.`,
              "token-not-newer",
              { owner, token, newestOwner: newest.owner, newestToken: newest.token },
            );
          newest = now;
        },
      },
    };
  },
};

/** Every owner with its token, in the order in which they took the lock. Repeated statements do not change the order. */
class Grants {
  private readonly places = new Map<Owner, { readonly place: number; readonly token: number | undefined }>();

  add({ owner, token }: AcquiredFact): void {
    if (!this.places.has(owner)) this.places.set(owner, { place: this.places.size + 1, token });
  }

  /** False if one of the owners has never been stated as a holder. */
  isOlder(a: Owner, b: Owner): boolean {
    const first = this.places.get(a);
    const second = this.places.get(b);
    if (first === undefined || second === undefined) return false;
    if (first.token === undefined || second.token === undefined || first.token === second.token)
      return first.place < second.place;
    return first.token < second.token;
  }

  /** "the 3rd to take the lock, with the token 7" */
  describeGrant(owner: Owner): string {
    const { place, token } = this.places.get(owner)!;
    const suffix = place % 100 >= 11 && place % 100 <= 13 ? "th" : (["th", "st", "nd", "rd"][place % 10] ?? "th");
    return `the ${place}${suffix} to take the lock${token === undefined ? "" : ` (token ${token})`}`;
  }
}

export const holder: Selector = {
  states: "the client that considers itself the holder of the lock, correctly or not",
  track() {
    let holder: NodeId | undefined;
    return {
      facts: {
        acquired(_fact: AcquiredFact, { node }: FactSource): void {
          holder = node;
        },
        left(_fact: LeftFact, { node }: FactSource): void {
          if (holder === node) holder = undefined;
        },
      },
      current: () => holder,
    };
  },
};
