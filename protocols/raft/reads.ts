/** Reads without a log entry: by read index (thesis §6.4) or under a lease (§6.4.1). */

import type { Ms, NodeId, Request } from "../../harness/protocol.ts";
import { Clients } from "./clients.ts";
import type { AppendEntriesResponse } from "./messages.ts";

/** A read that waits until a majority has answered a later round and `index` is applied. */
interface WaitingRead {
  readonly request: Request;
  /** The latest round when the read arrived. Only a later round was sent after it, so only that confirms it. */
  readonly after: Ms;
  readonly index: number;
}

export abstract class Reads<State, Op> extends Clients<State, Op> {
  /**
   * The latest read round, named by its start in this server's elapsed time, which is also the start of a lease. It only
   * increases while this object exists, so a response to an older round never counts for a later one. (A time rather than a
   * counter: messages do not depend on the number of earlier reads.)
   */
  protected round: Ms = 0;
  protected reads: WaitingRead[] = [];
  /** This leader has sent TimeoutNow. The message can arrive at any time, so the lease is void. */
  protected leaseVoid = false;

  // ---- Read index -----------------------------------------------------------------------------------------------

  protected override onRead(request: Request): void {
    if (this.settings.leases && this.holdsLease() && this.readIndex() <= this.lastApplied) {
      this.ctx.sometimes("read under a lease");
      this.ctx.reply(request, this.sessions.read(request.op));
      return;
    }
    const inFlight = this.roundReached() < this.round;
    // The round in progress was sent before this read arrived, so it does not confirm it.
    if (inFlight) this.ctx.sometimes("read waited for a round");
    this.reads.push({ request, after: this.round, index: this.readIndex() });
    if (!inFlight) this.startRound();
  }

  /**
   * The commit index; a new leader uses the index of its own no-op, because it does not know yet how far its predecessor had
   * committed.
   */
  protected readIndex(): number {
    return Math.max(this.commitIndex, this.firstIndexOfTerm);
  }

  protected override roundUnderWay(): Ms {
    return this.reads.length > 0 || this.settings.leases ? this.round : 0;
  }

  protected nextRound(): void {
    this.round = Math.max(this.ctx.elapsed(), this.round + 0.001);
  }

  private startRound(): void {
    this.nextRound();
    if (this.isOnlyVoter) this.serveReads();
    else this.sendToAll();
  }

  /** The latest round that a majority has answered. No later leader was elected before that round started. */
  protected roundReached(): Ms {
    return this.reached((server) => (server.id === this.ctx.id ? this.round : server.round));
  }

  protected serveReads(): void {
    const reached = this.roundReached();
    let served = 0;
    for (const read of this.reads) {
      if (reached <= read.after || read.index > this.lastApplied) break;
      this.ctx.reply(read.request, this.sessions.read(read.request.op));
      served += 1;
    }
    if (served > 0) this.reads = this.reads.slice(served);
    if (reached === this.round && this.reads.at(-1)?.after === this.round) this.startRound();
  }

  protected override onAppendEntriesResponse(from: NodeId, response: AppendEntriesResponse): void {
    super.onAppendEntriesResponse(from, response);
    if (this.reads.length > 0) this.serveReads();
  }

  protected override onHeartbeat(): void {
    // This heartbeat is sent after all waiting reads arrived, so it confirms them.
    if (this.reads.length > 0 || this.settings.leases) this.nextRound();
    super.onHeartbeat();
  }

  protected override becomeLeader(): void {
    this.leaseVoid = false;
    if (this.settings.leases) this.nextRound();
    super.becomeLeader();
  }

  protected override stopLeading(term: number): void {
    super.stopLeading(term);
    // The reads have not been executed, so the next leader can serve them.
    for (const { request } of this.reads) this.waitingForLeader.set(request.id, request);
    this.reads = [];
  }

  // ---- Leases ---------------------------------------------------------------------------------------------------

  /**
   * A majority has promised not to vote for another server for some time (see disregards()). The lease is shorter than that by
   * the clock error that the bound allows, so while it lasts no other leader can have committed anything.
   */
  protected holdsLease(): boolean {
    const round = this.roundReached();
    // 0 means no round at all. Just after a restart it would pass for a recent one.
    return !this.leaseVoid && round > 0 && this.ctx.elapsed() < round + this.settings.lease;
  }

  protected giveUpLease(): void {
    this.leaseVoid = true;
  }
}
