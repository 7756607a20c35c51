/**
 * A replica of a Chubby cell, which can become its master. Mike Burrows, "The Chubby lock service for loosely-coupled distributed systems",
 * OSDI 2006.
 *
 * A cell is a small database on a consensus log: files, each with an advisory lock. Clients have *sessions*, which are leases that they renew
 * by keep-alives, and cache what they read. Three rules make this safe. The client's lease ends before the master considers it over. A file
 * is changed only after every client that may cache it has dropped its copy or lost its lease. A lock whose holder is lost is withheld for a
 * while (the lock-delay), because messages of the old holder may still be in transit. Each holding also has a generation number, which a
 * *sequencer* carries to the servers that the lock protects.
 *
 * The log (cell.ts) contains everything that must survive. Only the master knows the sessions' leases and which clients cache what, so a new
 * master assumes the worst case (§2.9): a new epoch, every lease at its full length, and every cache flushed before anything is changed.
 *
 * Differences from the paper: one cell with a flat name space; no handles, access control, sequential or ephemeral nodes, or proxies. Locks
 * are exclusive, and clients poll instead of waiting for them. The paper's master has a lease from its replicas; here it confirms through the
 * log that it is still the master before it extends a session's lease. (With Raft's option `reads: lease` this needs no message, as in the
 * paper.) A session's lease begins when the master asked for that confirmation, because no other server can have become master before.
 *
 * The class has three parts, each extending the one before: replica.ts (the log), sessions.ts (fail-over, keep-alives, leases), and this file
 * (calls, caching and locks).
 */

import type { Node, NodeId, Request } from "../../harness/protocol.ts";
import { type Cell, type CellOp, fileOf, type Standing } from "./cell.ts";
import type { MasterState, PendingWrite, Session } from "./master-state.ts";
import type { Answer, Call, Content, SessionId, ToCell } from "./messages.ts";
import { Sessions } from "./sessions.ts";

export class ChubbyServer extends Sessions implements Node {
  /** The clients of calls that have been proposed to the log, by call id. */
  private readonly callers = new Map<string, NodeId>();

  onStart(): void {
    this.raft.onStart();
    this.flush();
  }

  onMessage(from: NodeId, message: unknown): void {
    if (!isToCell(message)) this.raft.onMessage(from, message);
    else if (message.type === "call") this.onCall(from, message);
    else this.onKeepAlive(from, message);
    this.flush();
  }

  onTimer(name: string): void {
    if (!this.raft.onTimer(name)) this.onOwnTimer(name);
    this.flush();
  }

  onOrder(order: string): void {
    this.raft.onOrder(order);
    this.flush();
  }

  /** Timers "hold" and "lease" belong to a session, "delay" to a file. */
  private onOwnTimer(timer: string): void {
    const { masterState } = this;
    if (masterState === undefined) return;
    const [what, ...rest] = timer.split(" ");
    const of = rest.join(" ");
    const session = masterState.sessions.get(of);
    if (what === "delay") this.onDelayOver(of);
    else if (session !== undefined && what === "hold") this.answerKeepAlive(session);
    else if (session !== undefined) this.onLeaseTimer(masterState, session);
  }

  protected override resignAsMaster(): void {
    super.resignAsMaster();
    this.callers.clear();
  }

  // ---- Calls ------------------------------------------------------------------------------------------------------------

  protected override onCall(from: NodeId, call: Call): void {
    const { masterState } = this;
    if (masterState === undefined) this.sendNotMaster(from);
    else if (call.op.f !== "open-session" && !this.isOfEpoch(call.epoch, masterState))
      this.ctx.send(from, { type: "new-epoch", epoch: masterState.epoch });
    else if (!masterState.open) masterState.waiting.push({ from, call });
    else if (call.op.f === "write") this.onWrite(masterState, from, call, call.op.file);
    else this.take(from, call);
  }

  private take(from: NodeId, { id, serial, op }: Call): void {
    this.callers.set(id, from);
    this.propose(id, from, serial, op);
  }

  protected override onAnswered({ id, client, serial, op }: Request<CellOp>, result: unknown): void {
    if (op.f === "session") {
      this.onConfirmed(id, result as Standing);
      return;
    }
    const from = this.callers.get(id);
    const { masterState } = this;
    this.callers.delete(id);
    if (from === undefined || masterState === undefined) return;
    if (op.f !== "read") this.forgetWrites(masterState, client, serial);
    const cacheable =
      op.f === "read" && result !== "gone" && this.isCachedBy(masterState, op.session, op.file, result as Content);
    const answer: Answer = { type: "answer", id, epoch: masterState.epoch, result, cacheable };
    this.ctx.send(from, answer);
  }

  /** Removes this write and earlier ones of the same client. They have been executed, or never will be. */
  private forgetWrites({ writes }: MasterState, client: NodeId, serial: number): void {
    for (const { call, from } of writes.values()) if (from === client && call.serial <= serial) writes.delete(call.id);
  }

  /** This server does not lead the log. The client will ask again. */
  protected override onRedirected(id: string): void {
    super.onRedirected(id);
    this.callers.delete(id);
  }

  // ---- Caching (§2.7) -----------------------------------------------------------------------------------------------------

  /** The session is recorded as caching the file before the content is sent. */
  private isCachedBy(masterState: MasterState, id: SessionId, file: string, { generation }: Content): boolean {
    const session = masterState.sessions.get(id);
    if (session === undefined || session.ending) return false;
    session.interests.add(file);
    if (!this.isCachable(masterState, file)) {
      this.ctx.sometimes("read while a write waits");
      return false;
    }
    session.caches.set(file, generation);
    return true;
  }

  protected isCachable(masterState: MasterState, file: string): boolean {
    return !masterState.isUncachable(file);
  }

  protected onWrite(masterState: MasterState, from: NodeId, call: Call, file: string): void {
    if (masterState.writes.has(call.id)) return;
    const caching = [...masterState.sessions.values()].filter(({ caches }) => caches.has(file));
    const write: PendingWrite = { call, from, file, waitsFor: new Set(caching.map(({ id }) => id)), proposed: false };
    masterState.writes.set(call.id, write);
    if (caching.length > 0) this.ctx.sometimes("write waited for caches");
    const generation = fileOf(this.cell, file).content;
    for (const session of caching) this.notifySession(masterState, session, { kind: "invalidate", file, generation });
    this.writeWhenFree(write);
  }

  /**
   * The client may have read the file again since, if the acknowledgement is late or there were two invalidations. That newer
   * copy still counts.
   */
  protected override onInvalidated(masterState: MasterState, session: Session, file: string, generation: number): void {
    if (this.isSameOrOlder(session.caches.get(file) ?? 0, generation)) this.dropCachedCopy(masterState, session, file);
  }

  protected isSameOrOlder(cached: number, invalidated: number): boolean {
    return cached <= invalidated;
  }

  /** The client has dropped its copy, or may no longer use it. */
  private dropCachedCopy(masterState: MasterState, { id, caches }: Session, file: string): void {
    caches.delete(file);
    for (const write of masterState.writes.values()) {
      if (write.file === file && write.waitsFor.delete(id)) this.writeWhenFree(write);
    }
  }

  private writeWhenFree(write: PendingWrite): void {
    if (write.proposed || !this.mayWrite(write)) return;
    write.proposed = true;
    this.take(write.from, write.call);
  }

  protected mayWrite({ waitsFor }: PendingWrite): boolean {
    return waitsFor.size === 0;
  }

  /** Sent after the change, so that a client that reads the file afterwards sees it (§2.5). */
  protected override onWritten(file: string, generation: number): void {
    const { masterState } = this;
    if (masterState === undefined) return;
    for (const session of masterState.sessions.values())
      if (session.interests.has(file)) this.notifySession(masterState, session, { kind: "modified", file, generation });
  }

  // ---- Lock-delay (§2.4) --------------------------------------------------------------------------------------------------------

  /** Starts now, and again from the beginning at a new master, because messages of the lost holder may still be in transit. */
  protected override startDelay(name: string): void {
    this.ctx.sometimes("lock withheld");
    this.ctx.setTimer(`delay ${name}`, this.lockDelayMs);
  }

  private onDelayOver(name: string): void {
    const { lock, generation } = fileOf(this.cell, name);
    if (lock !== "delayed") return;
    this.propose(`delay#${name}#${generation}`, `delay ${name}`, generation, { f: "end-delay", file: name, generation });
    this.ctx.setTimer(`delay ${name}`, this.tryMs);
  }

  /** The client may no longer use its cache, and its locks are withheld for the lock-delay. */
  protected override onEnded(id: SessionId, before: Cell, cell: Cell): void {
    const { masterState } = this;
    if (masterState === undefined) return;
    this.ctx.sometimes("session ended");
    for (const [name, { lock }] of Object.entries(cell.files))
      if (lock === "delayed" && fileOf(before, name).lock !== "delayed") this.startDelay(name);
    const session = masterState.sessions.get(id);
    masterState.sessions.delete(id);
    masterState.unacknowledged.delete(id);
    if (session !== undefined) for (const file of [...session.caches.keys()]) this.dropCachedCopy(masterState, session, file);
    this.openWhenAcknowledged(masterState);
  }

  inspect(): unknown {
    const { epoch, sessions, files } = this.cell;
    return {
      raft: this.raft.inspect(),
      master: this.masterState !== undefined,
      open: this.masterState?.open ?? false,
      epoch,
      sessions,
      files,
    };
  }
}

function isToCell(message: unknown): message is ToCell {
  const { type } = message as { readonly type: string };
  return type === "call" || type === "keep-alive";
}
