/** The messages between clients, the cell and the resource, and the facts that they state. */

import type { Ms, NodeId } from "../../harness/protocol.ts";

/** Unique: the id of the call that opened the session. */
export type SessionId = string;

// ---- Calls: executed through the log --------------------------------------------------------------------------------

export type CallOp =
  | { readonly f: "open-session"; readonly session: SessionId; readonly client: NodeId }
  | { readonly f: "read"; readonly session: SessionId; readonly file: string }
  | { readonly f: "write"; readonly session: SessionId; readonly file: string; readonly value: number }
  | { readonly f: "acquire"; readonly session: SessionId; readonly file: string }
  | { readonly f: "release"; readonly session: SessionId; readonly file: string; readonly generation: number };

/**
 * Has the same id and serial on every retry. "Clients present the epoch number on every call" (§2.9, 1); 0 if the client knows
 * none yet.
 */
export interface Call {
  readonly type: "call";
  readonly id: string;
  readonly serial: number;
  readonly epoch: number;
  readonly op: CallOp;
}

export interface Content {
  readonly value: number | null;
  /** Increases with every write. */
  readonly generation: number;
}

/** The lock's generation if this session got the lock, or that of the current holder. */
export type Acquired = { readonly granted: number } | { readonly taken: number };

/** The answer to a call of a session that has ended. */
export type Gone = "gone";

export interface Answer {
  readonly type: "answer";
  readonly id: string;
  readonly epoch: number;
  /** Content, Acquired or Gone; for a write its generation; for a release whether the lock was still held. */
  readonly result: unknown;
  /** For a read: the client may cache the content, and the master will invalidate it before a change. */
  readonly cacheable: boolean;
}

// ---- Keep-alives ------------------------------------------------------------------------------------------------------

/** The master answers when about half of the lease is over, or when there are events. The client always has one outstanding. */
export interface KeepAlive {
  readonly type: "keep-alive";
  readonly session: SessionId;
  readonly epoch: number;
  /** The sequence number of the client's keep-alive. */
  readonly n: number;
  /** The number of the last event in this epoch that the client has processed. */
  readonly taken: number;
}

export interface Event {
  /** The sequence number within this session and epoch, starting at 1. */
  readonly number: number;
  readonly news: News;
}

export type News =
  /** There is a new master, so cached content may be outdated. */
  | { readonly kind: "fail-over" }
  /** Cached copies of this generation and older must not be used any more. */
  | { readonly kind: "invalidate"; readonly file: string; readonly generation: number }
  | { readonly kind: "modified"; readonly file: string; readonly generation: number };

export interface Kept {
  readonly type: "kept";
  readonly session: SessionId;
  readonly epoch: number;
  readonly n: number;
  /** How long the master had held back the keep-alive, by its own clock, when this lease began. */
  readonly heldMs: Ms;
  readonly leaseMs: Ms;
  readonly events: readonly Event[];
}

/** The session has ended: its lease had expired. */
interface SessionOver {
  readonly type: "session-over";
  readonly session: SessionId;
}

/** The answer to a call or keep-alive with an older epoch than the master's (§2.9, 1). */
interface NewEpoch {
  readonly type: "new-epoch";
  readonly epoch: number;
}

interface NotMaster {
  readonly type: "not-master";
  readonly master?: NodeId;
}

export type ToCell = Call | KeepAlive;
export type FromCell = Answer | Kept | SessionOver | NewEpoch | NotMaster;

// ---- The resource -------------------------------------------------------------------------------------------------------

/** "A sequencer: the name of the lock, the mode (here: exclusive), and the lock generation number" (§2.4). */
interface Sequencer {
  readonly file: string;
  readonly generation: number;
}

export interface Write {
  readonly type: "write";
  readonly id: string;
  readonly session: SessionId;
  readonly sequencer: Sequencer;
  readonly value: number;
}

export interface Written {
  readonly type: "accepted" | "refused";
  readonly id: string;
}

// ---- Facts of the servers, about the log. Each server states them, and some again after a restart -----------------------

export interface SessionEndedFact {
  readonly session: SessionId;
}

export interface LockedFact {
  readonly file: string;
  readonly generation: number;
  readonly session: SessionId;
}

/** "unlocked": released by its holder. */
export interface UnlockedFact {
  readonly file: string;
  readonly generation: number;
}

export interface WrittenFact {
  readonly file: string;
  readonly generation: number;
}

export interface MasterFact {
  readonly epoch: number;
}

// ---- Facts of a client ----------------------------------------------------------------------------------------------------

/** "lease": the client relies on its session for this long from now. */
export interface LeaseFact {
  readonly session: SessionId;
  readonly forMs: Ms;
}

/** The client's lease has expired, and it now waits up to this long for a master. */
export interface JeopardyFact {
  readonly session: SessionId;
  readonly graceMs: Ms;
}

export interface ExpiredFact {
  readonly session: SessionId;
}

export interface AcquiredFact extends LockedFact {
  /** The lock-delay that the cell applies if the holder is lost. */
  readonly delayMs: Ms;
}

export interface ReadFact {
  readonly session: SessionId;
  readonly file: string;
  readonly generation: number;
  readonly cached: boolean;
  /** The newest generation that the client had been notified of when the read started. */
  readonly told: number;
}

// ---- Facts of the resource ------------------------------------------------------------------------------------------------

export interface AcceptedFact extends LockedFact {
  readonly value: number;
}
