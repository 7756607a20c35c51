/** The messages between a holder and the resource, and their facts. The same for every lock. */

import type { Ms } from "../../harness/protocol.ts";

/**
 * Identifies one acquisition. Random in Redis's documentation; here it consists of the operation's id and the number of the
 * attempt.
 */
export type Owner = string;

export interface Write {
  readonly type: "write";
  readonly owner: Owner;
  readonly value: number;
  readonly token?: number;
}

interface Accepted {
  readonly type: "accepted";
  readonly owner: Owner;
}

/** The resource has seen a newer token. */
export interface Refused {
  readonly type: "refused";
  readonly owner: Owner;
  readonly newest: number;
}

export type FromResource = Accepted | Refused;

/** The fact "acquired" of a client: from now on it considers itself the holder. Stated again after an extension. */
export interface AcquiredFact {
  readonly owner: Owner;
  readonly leaseMs: Ms;
  /** The remaining lease, as a lower bound. */
  readonly leftMs: Ms;
  /** The fencing token, if the lock has one. */
  readonly token?: number;
}

/** The fact "left" of a client: it no longer holds the lock. Without an owner, after a crash: it does not know what it held. */
export interface LeftFact {
  readonly owner?: Owner;
  /** The remaining lease. If positive, the client has held the lock within its lease all the time. */
  readonly leftMs?: Ms;
}

/** The fact "accepted" of the resource: this write is now the latest. */
export interface AcceptedFact {
  readonly owner: Owner;
  readonly value: number;
}

/** The owner has the lock for another full lease, from its request with the index `nth`. */
export interface Extended {
  readonly type: "extended";
  readonly owner: Owner;
  readonly nth: number;
}

/** The owner does not have the lock. */
export interface NotYours {
  readonly type: "not-yours";
  readonly owner: Owner;
}

/** For a lock with a queue: returns the lock, or leaves the queue. */
export interface Return {
  readonly type: "return";
  readonly owner: Owner;
}

export interface Returned {
  readonly type: "returned";
  readonly owner: Owner;
}
