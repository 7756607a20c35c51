/** IDBRequest and IDBOpenDBRequest. */

import type { Bound } from "./bindings.ts";
import { FiredEvent, Target } from "./events.ts";
import { failure } from "./idl.ts";
import type { Session } from "./session.ts";

export class Request extends Target {
  /** Null for a request to open or delete a database. */
  readonly source: Bound | null;
  transaction: Target | null;
  private outcome: { readonly result: unknown; readonly error: DOMException | null } | undefined;

  constructor(session: Session, source: Bound | null = null, transaction: Target | null = null) {
    super(session, source === null ? "IDBOpenDBRequest" : "IDBRequest");
    this.source = source;
    this.transaction = transaction;
  }

  protected get parent(): Target | null {
    return this.source === null ? null : this.transaction;
  }
  get readyState(): string {
    return this.outcome === undefined ? "pending" : "done";
  }
  get result(): unknown {
    return this.finished().result;
  }
  get error(): DOMException | null {
    return this.finished().error;
  }

  /** A cursor uses its request again for each step. */
  reset(): void {
    this.outcome = undefined;
  }

  /** Returns the event to fire. */
  succeed(result: unknown): Event {
    this.outcome = { result, error: null };
    return new FiredEvent("success");
  }

  /** Returns the event to fire. */
  fail(error: DOMException): Event {
    this.outcome = { result: undefined, error };
    return new FiredEvent("error", { bubbles: true, cancelable: true });
  }

  private finished(): NonNullable<Request["outcome"]> {
    if (this.outcome === undefined) throw failure("InvalidStateError", "The request has not finished.");
    return this.outcome;
  }
}
