/**
 * The life of a transaction, from the page's side and from that of the shared database.
 *
 * A browser keeps its databases in a process of their own, so the two sides learn things at different times, and a tab can end in
 * between. For the page, a transaction has a `state`. For the database, it waits for its stores, is *started*, and is *settled* once
 * it has been committed or rolled back. For example, a single `put` takes these tasks of its tab:
 *
 *     1. the page calls put()     active, and inactive when the task ends
 *     2. the event `success`      active again; then committing, as no request is left. From here on, it survives its tab
 *     3. the commit               settled: other tabs see the write
 *     4. the event `complete`     finished
 *
 * A request is executed just before its event, which nobody can tell from an earlier time, since the transaction holds its stores.
 * Only a commit executes requests ahead of their events.
 */

import { clone } from "../clone.ts";
import type { Bound } from "./bindings.ts";
import type { UndoLog } from "./entries.ts";
import { FiredEvent, Target } from "./events.ts";
import { failure, quotaError } from "./idl.ts";
import type { StoreLocks } from "./locks.ts";
import { type Access, showAccess } from "./notes.ts";
import { Prefetch } from "./prefetch.ts";
import { Request } from "./request.ts";
import type { Session } from "./session.ts";

export type Mode = "readonly" | "readwrite" | "versionchange";

/** What a transaction needs from its connection. */
export interface Owner extends Target {
  readonly name: string;
  readonly locks: StoreLocks<Transaction>;
  isOverQuota(): boolean;
  /** An upgrade has been committed or rolled back. */
  upgradeSettled(): void;
  /** Must call `notify`, which fires the last event of the transaction. */
  finish(transaction: Transaction, notify: () => void): void;
}

/** Reads or changes the data, and may throw a DOMException. The function that it returns makes the result for the page. */
export type Step = () => () => unknown;

interface Operation {
  /** Absent for a change of the schema, which has no event. */
  readonly request: Request | undefined;
  readonly step: Step;
  outcome?: (() => unknown) | DOMException;
}

/** A transaction that has waited this long commits those of stopped tabs that are ready for it. */
const takeOverMs = 50;

export abstract class Transaction extends Target {
  abstract readonly durability: string;
  readonly db: Owner;
  readonly mode: Mode;
  /** The stores that it locks. An upgrade needs no locks, as it has the only connection. */
  readonly scope: readonly string[];
  readonly undo: UndoLog = [];
  readonly accesses: Access[] = [];
  state: "active" | "inactive" | "committing" | "finished" = "active";
  error: DOMException | null = null;
  isAborted = false;
  /** How many of its requests the page has handled. */
  progress = 0;
  private readonly line: string | undefined;
  /** Those whose events are still to come, in order. */
  private readonly pending = new Set<Operation>();
  private readonly beganAtUs: number;
  private isStarted: boolean;
  private isSettled = false;
  /** The latest request, and what its cursor has fetched ahead if it has one. */
  private latest: { readonly request: Request | undefined; readonly prefetch: Prefetch } | undefined;
  /** The first error that the page could not handle, because it had already called commit(). */
  private lateError: DOMException | undefined;

  constructor(db: Owner, mode: Mode, scope: readonly string[], line: string | undefined) {
    super(db.session, "IDBTransaction");
    this.db = db;
    this.mode = mode;
    this.scope = scope;
    this.line = line;
    this.beganAtUs = this.session.tab.nowUs;
    this.isStarted = db.locks.add(this);
    if (mode === "readwrite") this.session.openWriters++;
    if (mode === "versionchange") this.state = "inactive";
    else this.session.atCheckpoint(() => this.deactivate());
    if (this.isStarted) return;
    if (db.locks.holders().some(({ session }) => session !== this.session))
      this.session.tab.queueTask(() => this.takeOver(), takeOverMs);
    this.session.watchdog.watch(this);
  }

  protected get parent(): Target {
    return this.db;
  }

  commit(): void {
    if (this.state !== "active") throw failure("InvalidStateError", this.whyNotActive());
    this.requestCommit();
  }

  abort(): void {
    if (this.state === "committing" || this.state === "finished") throw failure("InvalidStateError", this.whyNotActive());
    this.abortWith(null, "the page called abort()");
  }

  checkActive(): void {
    if (this.state !== "active") throw failure("TransactionInactiveError", this.whyNotActive());
  }

  checkWritable(): void {
    this.checkActive();
    if (this.mode === "readonly") throw failure("ReadOnlyError", "The transaction is read-only.");
  }

  /** Clones a value that is to be written. Its getters cannot make requests meanwhile. */
  cloneInactive(value: unknown): unknown {
    this.state = "inactive";
    try {
      return clone(value);
    } finally {
      if (this.state === "inactive") this.state = "active";
    }
  }

  request(source: Bound, access: Access, step: Step): Request {
    const request = new Request(this.session, source, this);
    this.enqueue(request, step);
    this.accesses.push(access);
    return request;
  }

  /** `isPlainStep`: whether it moves a cursor to the very next record. */
  enqueue(request: Request | undefined, step: Step, isPlainStep = false): void {
    // A getter of an argument may have ended the transaction.
    this.checkActive();
    const operation = { request, step };
    this.pending.add(operation);
    const prefetch = isPlainStep && this.latest?.request === request ? this.latest?.prefetch : undefined;
    if (prefetch === undefined) this.latest = { request, prefetch: new Prefetch() };
    if (this.isStarted) this.session.post(() => this.deliver(operation), prefetch?.step());
  }

  /** Fires an event during which the page may make requests. `error` aborts the transaction, unless a listener handles it. */
  fireActive(target: Target, event: Event, error?: DOMException): void {
    if (this.state === "inactive") this.state = "active";
    const hasThrown = target.fire(event);
    if (this.state !== "active") return;
    if (hasThrown) this.abortWith(failure("AbortError", "Uncaught exception in event handler."), "a listener threw an error");
    else if (error !== undefined && !event.defaultPrevented) this.abortWith(error, `a request failed with ${error.name}`);
    else this.deactivate();
  }

  /** Its tab is ending. As in Chromium, a commit that it has asked for takes place, unless an open transaction is in the way. */
  hurry(): void {
    if (this.state !== "committing") return;
    this.takeOver();
    if (this.isStarted) this.commitNow(this.session);
  }

  /** Its tab has ended, as `reason` says. */
  abandon(reason: string): void {
    const hasWaited = this.state === "committing";
    if (!this.isSettled) this.abortWith(null, hasWaited ? `${reason} while it waited for an earlier transaction` : reason);
  }

  /** Whether it has neither got its stores nor been aborted. */
  get isWaiting(): boolean {
    return !this.isStarted && !this.isSettled;
  }

  /** The running transactions of other tabs that hold one of its stores. */
  blockers(): Transaction[] {
    return this.db.locks.holders(this.scope).filter(({ isStarted, session }) => isStarted && session !== this.session);
  }

  /** It has made no progress for too long, while `waiting` needed its stores. Called in a task of the latter's tab. */
  timeOut(waiting: Transaction): void {
    const error = failure("TimeoutError", "Transaction timed out due to inactivity.");
    if (this.state === "committing") this.commitNow(waiting.session);
    else this.abortWith(error, "its tab was stopped, and it blocked another tab for a minute", waiting.session);
    waiting.takeOver();
  }

  private whyNotActive(): string {
    return this.state === "inactive" ? "The transaction is not active." : "The transaction has finished.";
  }

  private deactivate(): void {
    if (this.state === "active") this.state = "inactive";
    if (this.state === "inactive" && this.pending.size === 0) this.requestCommit();
  }

  private execute(operation: Operation): NonNullable<Operation["outcome"]> {
    try {
      operation.outcome ??= operation.step();
    } catch (error) {
      if (!(error instanceof DOMException)) throw error;
      operation.outcome = error;
      if (this.state === "committing") this.lateError ??= error;
    }
    return operation.outcome;
  }

  private deliver(operation: Operation): void {
    if (!this.pending.delete(operation)) return;
    this.progress++;
    const { request } = operation;
    const outcome = this.execute(operation);
    const hasFailed = outcome instanceof DOMException;
    if (request !== undefined) {
      if (hasFailed) this.fireActive(request, request.fail(outcome), outcome);
      else this.fireActive(request, request.succeed(outcome()));
    } else if (hasFailed && this.state === "inactive") this.abortWith(outcome, `a new index failed with ${outcome.name}`);
    else this.deactivate();
  }

  private requestCommit(): void {
    this.state = "committing";
    if (this.isStarted) this.queueCommit();
  }

  private queueCommit(): void {
    const commit = (): void => this.commitNow(this.session);
    if (this.mode === "readonly") this.session.post(commit);
    else this.session.queueCommit(commit);
  }

  /** Commits what it waits for. The database has no tasks of its own, but does not depend on a tab that has asked for a commit. */
  private takeOver(): void {
    while (this.isWaiting) {
      const ready = this.db.locks.holders().find((other) => other.isStarted && other.state === "committing");
      if (ready === undefined) return;
      ready.commitNow(this.session);
    }
  }

  /** `actor` is the tab that is running. */
  private commitNow(actor: Session): void {
    if (this.isSettled) return;
    for (const operation of this.pending) this.execute(operation);
    if (this.lateError !== undefined) {
      // Chromium does not pass on the request's error.
      const error = failure("UnknownError", "The transaction was committed with an unhandled error.");
      this.settle(actor, error, `a request failed with ${this.lateError.name} after commit()`);
    } else if (this.accesses.some(({ action }) => action === "put") && this.db.isOverQuota())
      this.settle(actor, quotaError(), "the quota was exceeded");
    else this.settle(actor, null, undefined);
  }

  private abortWith(error: DOMException | null, reason: string, actor = this.session): void {
    this.state = "finished";
    this.error = error;
    for (const { request } of this.pending) {
      const message = "The transaction was aborted, so the request cannot be fulfilled.";
      if (request !== undefined) this.session.post(() => request.fire(request.fail(failure("AbortError", message))));
    }
    this.pending.clear();
    this.settle(actor, error, reason);
  }

  /** Keeps or reverts the changes, and frees the stores. */
  private settle(actor: Session, error: DOMException | null, abortReason: string | undefined): void {
    const { db, mode, session, accesses } = this;
    this.isSettled = true;
    session.watchdog.forget(this);
    this.isAborted = abortReason !== undefined;
    const steps = this.undo.splice(0);
    const undo = (): void => {
      for (const step of steps.reverse()) step();
    };
    if (this.isAborted) undo();
    if (mode === "versionchange") db.upgradeSettled();
    if (mode === "readwrite") session.openWriters--;
    const unsynced = mode === "readwrite" && this.durability !== "strict" && { unsynced: { beganAtUs: this.beganAtUs, undo } };
    const details = {
      mode,
      stores: this.scope,
      line: this.line,
      abortReason,
      accesses: () => accesses.map(showAccess),
      ...unsynced,
    };
    const hasWrites = mode === "versionchange" || accesses.some(({ action }) => action !== "read");
    actor.tab.note({ tab: session.tab.id, database: db.name, hasWrites, isOverlapping: session.openWriters > 0, ...details });
    session.post(() => {
      this.state = "finished";
      this.error = error;
      db.finish(this, () => this.fire(this.isAborted ? new FiredEvent("abort", { bubbles: true }) : new FiredEvent("complete")));
    });
    for (const next of db.locks.remove(this)) if (!next.isStarted) next.start();
  }

  private start(): void {
    this.isStarted = true;
    this.session.watchdog.forget(this);
    for (const operation of this.pending) this.session.post(() => this.deliver(operation));
    if (this.state === "committing") this.queueCommit();
  }
}
