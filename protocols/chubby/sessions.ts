/** The master and its sessions: fail-over (§2.9), keep-alives and leases (§2.8). The second part of the server; see server.ts. */

import type { Ms, NodeId } from "../../harness/protocol.ts";
import type { Cell, CellOp, Standing } from "./cell.ts";
import { MasterState, type PendingKeepAlive, type Session } from "./master-state.ts";
import type { Call, KeepAlive, News, SessionId } from "./messages.ts";
import { Replica } from "./replica.ts";

/** Shorter times are below the resolution of a clock: such a timer would fire at once, repeatedly. */
const instantMs = 0.001;

/** A keep-alive whose answer waits until the log has confirmed the master. */
export interface UnconfirmedKeepAlive extends PendingKeepAlive {
  readonly session: SessionId;
  readonly askedMs: Ms;
}

export abstract class Sessions extends Replica {
  /** Defined while this server is the master. */
  protected masterState: MasterState | undefined;
  private readonly confirming = new Map<string, UnconfirmedKeepAlive>();
  private confirmations = 0;

  protected abstract onCall(from: NodeId, call: Call): void;
  /** The client has dropped its copies of this generation and older. */
  protected abstract onInvalidated(masterState: MasterState, session: Session, file: string, generation: number): void;
  protected abstract startDelay(file: string): void;

  // ---- Fail-over ------------------------------------------------------------------------------------------------------

  /**
   * Step 1: this master has a new epoch. Steps 2 and 3: it rebuilds its state in memory from the database and extends every lease
   * to the maximum that the previous master may have granted. Step 4: it now answers keep-alives, but no calls.
   */
  protected override becomeMaster(cell: Cell): void {
    const masterState = new MasterState(cell.epoch);
    this.masterState = masterState;
    this.ctx.fact("master", { epoch: cell.epoch });
    for (const id of Object.keys(cell.sessions)) this.inherit(masterState, id);
    for (const [name, { lock }] of Object.entries(cell.files)) if (lock === "delayed") this.startDelay(name);
    if (masterState.sessions.size > 0) this.ctx.sometimes("new master with sessions");
    this.openWhenAcknowledged(masterState);
  }

  /**
   * Step 5: every session gets a fail-over event, and its client flushes its cache, because it may have missed an invalidation.
   */
  protected inherit(masterState: MasterState, id: SessionId): void {
    const session = masterState.add(id, this.ctx.elapsed() + this.inheritedLeaseMs());
    this.startLease(session);
    this.notifySession(masterState, session, { kind: "fail-over" });
    masterState.unacknowledged.add(id);
  }

  protected inheritedLeaseMs(): Ms {
    return this.leaseMs;
  }

  /** Step 6: wait until each session has acknowledged the event or has ended. Step 7: allow all operations. */
  protected openWhenAcknowledged(masterState: MasterState): void {
    if (masterState.open || masterState.unacknowledged.size > 0) return;
    masterState.open = true;
    const { waiting } = masterState;
    masterState.waiting = [];
    for (const { from, call } of waiting) this.onCall(from, call);
  }

  protected override resignAsMaster(): void {
    if (this.masterState !== undefined) this.ctx.sometimes("master deposed");
    this.masterState = undefined;
    this.confirming.clear();
  }

  protected sendNotMaster(from: NodeId): void {
    const { leader } = this.raft;
    const known = leader !== undefined && leader !== this.ctx.id;
    this.ctx.send(from, { type: "not-master", ...(known && { master: leader }) });
  }

  /** Numbers of events, keep-alives and acknowledgements are only valid within an epoch. */
  protected isOfEpoch(epoch: number, masterState: MasterState): boolean {
    return epoch === masterState.epoch;
  }

  // ---- Keep-alives ----------------------------------------------------------------------------------------------------

  protected onKeepAlive(from: NodeId, { session: id, epoch, n, taken }: KeepAlive): void {
    const { masterState } = this;
    if (masterState === undefined) {
      this.sendNotMaster(from);
      return;
    }
    if (!this.isOfEpoch(epoch, masterState)) {
      this.ctx.send(from, { type: "new-epoch", epoch: masterState.epoch });
      return;
    }
    const waiting: PendingKeepAlive = { from, n, cameMs: this.ctx.elapsed() };
    const session = masterState.sessions.get(id);
    if (session === undefined) {
      this.confirm(id, waiting);
      return;
    }
    this.onTaken(masterState, session, taken);
    if (n <= session.newest) return;
    session.newest = n;
    session.keepAlive = waiting;
    this.answerKeepAlive(session);
  }

  /** The client has processed these events, including invalidations. */
  private onTaken(masterState: MasterState, session: Session, taken: number): void {
    const done = session.events.filter(({ number }) => number <= taken);
    session.events = session.events.filter(({ number }) => number > taken);
    for (const { news } of done) {
      if (news.kind === "fail-over") masterState.unacknowledged.delete(session.id);
      else if (news.kind === "invalidate") this.onInvalidated(masterState, session, news.file, news.generation);
    }
    this.openWhenAcknowledged(masterState);
  }

  protected notifySession(masterState: MasterState, session: Session, news: News): void {
    masterState.notifySession(session, news);
    this.answerKeepAlive(session);
  }

  /**
   * Answers at once if there are events or half of the lease is over, otherwise later, so that an idle session needs few
   * messages.
   */
  protected answerKeepAlive(session: Session): void {
    const { keepAlive } = session;
    if (keepAlive === undefined || session.ending) return;
    const spareMs = session.untilMs - this.ctx.elapsed() - this.leaseMs / 2;
    if (session.events.length === 0 && spareMs > instantMs) {
      this.ctx.setTimer(`hold ${session.id}`, spareMs);
      return;
    }
    session.keepAlive = undefined;
    this.confirm(session.id, keepAlive);
  }

  /** Before it extends a lease, the master confirms through the log that no other server is master. */
  protected confirm(session: SessionId, waiting: PendingKeepAlive): void {
    this.confirmations += 1;
    const id = `confirm#${this.confirmations}`;
    this.confirming.set(id, { ...waiting, session, askedMs: this.ctx.elapsed() });
    this.propose(id, "confirm", this.confirmations, { f: "session", session });
  }

  protected onConfirmed(id: string, standing: Standing): void {
    const asked = this.confirming.get(id);
    this.confirming.delete(id);
    if (asked !== undefined) this.keep(asked, standing);
  }

  protected override onRedirected(id: string): void {
    this.confirming.delete(id);
  }

  protected keep(asked: UnconfirmedKeepAlive, { epoch, alive }: Standing): void {
    const { masterState } = this;
    if (masterState === undefined || epoch !== masterState.epoch) return;
    const session = masterState.sessions.get(asked.session);
    if (!alive) this.ctx.send(asked.from, { type: "session-over", session: asked.session });
    else if (session !== undefined && !session.ending) this.extend(masterState, session, asked);
  }

  /**
   * The lease is counted from when the confirmation was requested, because only up to that time was this server certainly the
   * master.
   */
  private extend({ epoch }: MasterState, session: Session, { from, n, cameMs, askedMs }: UnconfirmedKeepAlive): void {
    session.untilMs = Math.max(session.untilMs, askedMs + this.leaseMs);
    const { id, events } = session;
    const heldMs = askedMs - cameMs;
    this.ctx.send(from, { type: "kept", session: id, epoch, n, heldMs, leaseMs: this.leaseMs, events });
  }

  // ---- Leases ---------------------------------------------------------------------------------------------------------

  protected override onOpened(id: SessionId): void {
    if (this.masterState === undefined) return;
    this.startLease(this.masterState.add(id, this.ctx.elapsed() + this.leaseMs));
  }

  private startLease(session: Session): void {
    this.ctx.setTimer(`lease ${session.id}`, session.untilMs - this.ctx.elapsed());
  }

  /** The session ends when this command is applied from the log. */
  protected onLeaseTimer({ epoch }: MasterState, session: Session): void {
    const leftMs = session.untilMs - this.ctx.elapsed();
    if (leftMs > instantMs && !session.ending) {
      this.startLease(session);
      return;
    }
    this.stopKeeping(session);
    const op: CellOp = { f: "end-session", session: session.id, epoch };
    this.propose(`end#${session.id}#${epoch}`, `end ${session.id}`, epoch, op);
    this.ctx.setTimer(`lease ${session.id}`, this.tryMs);
  }

  /** This can happen at any time from now on, so the lease is not extended any more. */
  protected stopKeeping(session: Session): void {
    session.ending = true;
  }
}
