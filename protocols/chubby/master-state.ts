/** A master's state in memory: the sessions with their leases, the files that clients cache, and writes that wait for them. */

import type { Ms, NodeId } from "../../harness/protocol.ts";
import type { Call, Event, News, SessionId } from "./messages.ts";

/** A keep-alive that has not been answered yet. */
export interface PendingKeepAlive {
  readonly from: NodeId;
  readonly n: number;
  /** When it arrived, by the master's clock. */
  readonly cameMs: Ms;
}

export interface Session {
  readonly id: SessionId;
  /** When the lease expires, by the master's clock. */
  untilMs: Ms;
  /** The end of the session has been proposed, so its lease is not extended any more. */
  ending: boolean;
  keepAlive: PendingKeepAlive | undefined;
  /** The highest keep-alive number so far. Lower ones are late. */
  newest: number;
  /** Events that the client has not acknowledged yet. */
  events: Event[];
  lastEvent: number;
  /** Files that the client may be caching, with the newest generation that it received. */
  readonly caches: Map<string, number>;
  /** Files that the client has read, and of whose changes it is notified. */
  readonly interests: Set<string>;
}

/** A write that waits until no client caches the file. */
export interface PendingWrite {
  readonly call: Call;
  readonly from: NodeId;
  readonly file: string;
  readonly waitsFor: Set<SessionId>;
  proposed: boolean;
}

export class MasterState {
  readonly epoch: number;
  readonly sessions = new Map<SessionId, Session>();
  readonly writes = new Map<string, PendingWrite>();
  /** Step 6 of a fail-over: sessions that have not acknowledged it yet. */
  readonly unacknowledged = new Set<SessionId>();
  /** Calls that arrived before step 7. */
  waiting: { readonly from: NodeId; readonly call: Call }[] = [];
  /** Step 7: all operations are allowed. */
  open = false;

  constructor(epoch: number) {
    this.epoch = epoch;
  }

  add(id: SessionId, untilMs: Ms): Session {
    const session: Session = {
      id,
      untilMs,
      ending: false,
      keepAlive: undefined,
      newest: 0,
      events: [],
      lastEvent: 0,
      caches: new Map(),
      interests: new Set(),
    };
    this.sessions.set(id, session);
    return session;
  }

  notifySession(session: Session, news: News): void {
    session.lastEvent += 1;
    session.events = [...session.events, { number: session.lastEvent, news }];
  }

  /** While a write waits, its file must not be cached by further clients (§2.7: "uncachable"). */
  isUncachable(file: string): boolean {
    for (const write of this.writes.values()) if (write.file === file) return true;
    return false;
  }
}
