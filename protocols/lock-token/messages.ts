/** The messages between the servers of a token lock and with its clients, and the servers' facts. */

import type { Ms, NodeId } from "../../harness/protocol.ts";
import type { Extended, NotYours, Owner, Return, Returned } from "../locking/index.ts";

// Between servers

/** Asks for votes in this epoch. `nth`: the number of the round. */
export interface Candidate {
  readonly type: "candidate";
  readonly epoch: number;
  readonly nth: number;
}

/** A vote for this epoch. On disk before it is sent. */
export interface Vote {
  readonly type: "vote";
  readonly epoch: number;
  readonly nth: number;
}

/** The coordinator's heartbeat. `nth`: the number of the round. */
export interface Alive {
  readonly type: "alive";
  readonly epoch: number;
  readonly nth: number;
}

/** Answers a heartbeat and promises to vote for no other candidate for the length of a term. */
export interface Heard {
  readonly type: "heard";
  readonly epoch: number;
  readonly nth: number;
}

/** The sender has promised this epoch, which is later than the receiver's. */
export interface Promised {
  readonly type: "promised";
  readonly epoch: number;
}

export type AmongServers = Candidate | Vote | Alive | Heard | Promised;

// With clients

/** Asks for the token, or whether the owner's turn has come. `nth`: the index of this owner's request. */
export interface Want {
  readonly type: "want";
  readonly owner: Owner;
  readonly nth: number;
  readonly leaseMs: Ms;
}

export interface Extend {
  readonly type: "extend";
  readonly owner: Owner;
  readonly nth: number;
}

/** The owner has the token. `nth`: the owner's latest request known to the coordinator, from which it may count its lease. */
interface Granted {
  readonly type: "granted";
  readonly owner: Owner;
  readonly token: number;
  readonly nth: number;
  readonly leaseMs: Ms;
}

interface Queued {
  readonly type: "queued";
  readonly owner: Owner;
}

/** The sender is not the coordinator; `coordinator` is, if known. */
export interface Elsewhere {
  readonly type: "elsewhere";
  readonly owner: Owner;
  readonly coordinator?: NodeId;
}

export type FromClient = Want | Return | Extend;
export type ToClient = Granted | Queued | Returned | Extended | NotYours | Elsewhere;

// Facts

/** The fact "coordinator" of a server: it was elected in this epoch. */
export interface CoordinatorFact {
  readonly epoch: number;
}

/** The fact "promised" of a server: the promise is on its disk. Stated again after a restart. */
export interface PromisedFact {
  readonly epoch: number;
  readonly votedFor: NodeId;
}

/**
 * The facts "queued", "served" and "withdrawn" of a coordinator: this owner waits for the token, has got it, or has left the
 * queue.
 */
export interface QueueFact {
  readonly epoch: number;
  readonly owner: Owner;
}
