/**
 * The leader's work on requests: it keeps the sessions, and turns every request into a transaction.
 *
 * Several transactions may be on their way at once. So the leader decides on the state after all that it has proposed, not only after those
 * that are committed. A session ends when no server has heard from its client for the session time-out. That is a transaction too, and
 * everything that the client asks afterwards fails.
 */

import type { Ms } from "../../harness/protocol.ts";
import type { ConnectionId } from "./client-messages.ts";
import { Ensemble } from "./ensemble.ts";
import type { ExpiresFact, Forward, Origin, Revalidate, Validated } from "./messages.ts";
import { apply, type Change, emptyTree, prepare, type SessionId, type Tree } from "./tree.ts";

export abstract class Sessions extends Ensemble {
  /** The state after the transactions that this server has delivered. */
  protected tree: Tree = emptyTree;

  // On leaders.
  /** The state after all proposed transactions. */
  protected ahead: Tree = emptyTree;
  private readonly heardMs = new Map<SessionId, Ms>();
  /** The connection over which each session's requests come. */
  private readonly owners = new Map<SessionId, ConnectionId>();

  /** A new leader does not know when the clients were heard last, so all have the full time again. */
  protected override onServing(): void {
    if (this.state !== "LEADING") return;
    this.ahead = this.tree;
    this.owners.clear();
    this.heardMs.clear();
    for (const session of Object.keys(this.tree.sessions)) this.heardMs.set(Number(session), this.firstHeardMs());
  }

  /** The clock on which session time-outs are measured. It never jumps. */
  protected sessionClock(): Ms {
    return this.ctx.elapsed();
  }

  protected firstHeardMs(): Ms {
    return this.sessionClock();
  }

  protected override touch(session: SessionId): void {
    if (this.heardMs.has(session)) this.heardMs.set(session, this.sessionClock());
  }

  protected override expireSessions(): void {
    const sinceMs = this.sessionClock() - this.sessionTimeoutMs;
    for (const [session, heardMs] of this.heardMs) {
      if (heardMs >= sinceMs) continue;
      const fact: ExpiresFact = { session, epoch: this.currentEpoch, elapsedMs: this.ctx.elapsed() };
      this.ctx.fact("expires", fact);
      this.ctx.sometimes("session expired");
      this.proposeChange(session, { f: "closeSession" }, null);
    }
  }

  // ---- Requests -------------------------------------------------------------------------------------------------

  /** Passes a client's request to the leader, which may be this server. */
  protected submit(session: SessionId, change: Change, origin: Origin): void {
    const request: Forward = { type: "REQUEST", session, change, origin };
    if (this.state === "LEADING") this.onForwarded(request);
    else this.ctx.send(this.leader!, request);
  }

  /**
   * A client that has moved to another server may ask there for the same thing again, or rely on that it has not happened. So what still
   * comes from the earlier connection is dropped.
   */
  protected override onForwarded({ session, change, origin }: Forward): void {
    if (change.f === "createSession") {
      const opened = this.nextZxid();
      this.owners.set(opened, origin.connection);
      this.heardMs.set(opened, this.sessionClock());
    } else if (!this.isOwner(session, origin.connection)) {
      this.ctx.sometimes("request of an earlier connection dropped");
      return;
    }
    this.touch(session);
    this.proposeChange(session, change, origin);
  }

  protected isOwner(session: SessionId, connection: ConnectionId): boolean {
    return this.owners.get(session) === connection;
  }

  private proposeChange(session: SessionId, change: Change, origin: Origin | null): void {
    const txn = prepare(this.stateForRequests(session), session, change);
    this.ahead = apply(this.ahead, this.nextZxid(), txn);
    if (txn.f === "error" && txn.error === "BadVersion") this.ctx.sometimes("old version refused");
    if (txn.f === "closeSession") this.heardMs.delete(session);
    this.propose(txn, origin);
  }

  protected stateForRequests(_session: SessionId): Tree {
    return this.ahead;
  }

  /** No answer if the client has seen more than this leader: another one has replaced it, and it does not know that yet. */
  protected override validate({ session, seen, client, connection }: Revalidate): Validated | undefined {
    if (seen > this.history.lastZxid) return undefined;
    const alive = this.ahead.sessions[session] !== undefined;
    if (alive) this.owners.set(session, connection);
    this.touch(session);
    return { type: "VALIDATED", client, connection, alive };
  }
}
