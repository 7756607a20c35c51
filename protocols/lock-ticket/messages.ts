/** The messages between the ticket server and its clients, the entries of the server's log, and its facts. */

import type { Ms, NodeId } from "../../harness/protocol.ts";
import type { Extended, NotYours, Owner, Return, Returned } from "../locking/index.ts";

/** Takes a ticket, or asks whether the existing one has been called. `nth`: the index of this owner's request. */
export interface Take {
  readonly type: "take";
  readonly owner: Owner;
  readonly nth: number;
  readonly leaseMs: Ms;
}

/**
 * Extends the lease of this ticket. The number is needed because a late take request may have given the owner another ticket
 * since.
 */
export interface Extend {
  readonly type: "extend";
  readonly owner: Owner;
  readonly ticket: number;
  readonly nth: number;
}

/** The owner has this ticket and must wait. */
interface Wait {
  readonly type: "wait";
  readonly owner: Owner;
  readonly ticket: number;
}

/** The ticket has been called. `nth`: the owner's latest request known to the server, from which it may count its lease. */
interface Called {
  readonly type: "called";
  readonly owner: Owner;
  readonly ticket: number;
  readonly nth: number;
  readonly leaseMs: Ms;
}

export type ToServer = Take | Return | Extend;
export type ToClient = Wait | Called | Returned | Extended | NotYours;

/** An open ticket. */
export interface Ticket {
  readonly ticket: number;
  readonly owner: Owner;
  readonly client: NodeId;
  readonly leaseMs: Ms;
}

/** The ticket that currently has the lock. */
export interface Serving {
  readonly ticket: number;
  readonly nth: number;
}

/** An entry of the log. */
export type LogEntry =
  | ({ readonly kind: "taken" } & Ticket)
  | ({ readonly kind: "called" } & Serving)
  | { readonly kind: "closed"; readonly ticket: number };

/** The facts "taken", "called" and "closed" of the server. */
export interface TicketFact {
  readonly ticket: number;
  readonly owner: Owner;
}

/** The fact "recovered" of the server, stated at every start: the open tickets and the next number. */
export interface RecoveredFact {
  readonly open: readonly number[];
  readonly next: number;
}
