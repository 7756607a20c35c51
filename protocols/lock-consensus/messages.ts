/** The messages between clients and servers of the lock, and the servers' facts. */

import type { Ms, NodeId } from "../../harness/protocol.ts";
import type { Owner } from "../locking/index.ts";

/** Takes the lock if it is free. */
export interface Acquire {
  readonly f: "acquire";
  readonly owner: Owner;
  readonly client: NodeId;
  readonly leaseMs: Ms;
}

/** Restarts the lease if this owner still has the lock. */
interface Extend {
  readonly f: "extend";
  readonly owner: Owner;
}

interface Release {
  readonly f: "release";
  readonly owner: Owner;
}

/**
 * The lease is over, unless the grant with this token has been extended more often than this. Servers cannot compare their
 * clocks, but each can measure that a whole lease has passed, and then this command makes it a fact in the log.
 */
export interface Expire {
  readonly f: "expire";
  readonly token: number;
  readonly extensions: number;
}

/** Asks for the current holder. */
interface Holder {
  readonly f: "holder";
}

export type LockOp = Acquire | Extend | Release | Expire | Holder;

/** The fencing token of this grant, or that of the current holder. */
export type Acquired = { readonly granted: number } | { readonly taken: number };

/** A client's command. Has the same id and serial on every retry. */
export interface Ask {
  readonly type: "ask";
  readonly id: string;
  /** Numbers the commands of one client. */
  readonly serial: number;
  readonly op: LockOp;
}

/** The command has been executed with this result. */
interface Answer {
  readonly type: "answer";
  readonly id: string;
  readonly result: unknown;
}

interface Redirect {
  readonly type: "redirect";
  readonly id: string;
  readonly to?: NodeId;
}

export type FromServer = Answer | Redirect;

/** The fact "granted" of a server: this grant is in the log. Every server states it, and again after a restart. */
export interface GrantedFact {
  readonly owner: Owner;
  readonly client: NodeId;
  readonly token: number;
}

/** The fact "refused" of the resource: it has rejected this owner's write. */
export interface RefusedFact {
  readonly owner: Owner;
}
