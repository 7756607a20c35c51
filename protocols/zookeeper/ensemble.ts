/** A server as a member of the ensemble: passes the packets to the phases of Zab, and watches over time-outs. */

import type { NodeId } from "../../harness/protocol.ts";
import { Broadcast } from "./broadcast.ts";
import type { Forward, Message, Notification, Revalidate, Validated } from "./messages.ts";
import type { SessionId } from "./tree.ts";

export abstract class Ensemble extends Broadcast {
  private leaderHeardMs = 0;

  onStart(): void {
    this.recover();
    if (this.history.snapshot.index > 0) this.restore(this.history.snapshot);
    this.lookForLeader();
  }

  protected onPacket(from: NodeId, message: Message): void {
    if (message.type === "NOTIFICATION") this.onElectionMessage(from, message);
    else if (this.state === "LEADING") this.onLearnerMessage(from, message);
    else if (this.state === "FOLLOWING" && from === this.leader) this.onLeaderMessage(from, message);
  }

  /** A leader that looks for another one has given up. Before it has answered, it may not know yet that it was elected. */
  private onElectionMessage(from: NodeId, notification: Notification): void {
    const gaveUp = this.state === "FOLLOWING" && from === this.leader && notification.state === "LOOKING";
    if (gaveUp && this.phase !== "discovery") this.lookForLeader();
    this.onNotification(from, notification);
  }

  private onLearnerMessage(from: NodeId, message: Message): void {
    if (message.type === "FOLLOWERINFO") {
      this.onFollowerInfo(from, message);
      return;
    }
    const learner = this.learners.get(from);
    if (learner === undefined) return;
    learner.heardMs = this.ctx.elapsed();
    if (message.type === "ACKEPOCH") this.onAckEpoch(from, message);
    else if (message.type === "ACK") this.onAck(from, message);
    else if (!this.serving || learner.acked === undefined) return;
    else if (message.type === "PING") for (const session of message.sessions ?? []) this.touch(session);
    else if (message.type === "REQUEST") this.onForwarded(message);
    else if (message.type === "REVALIDATE") {
      const answer = this.validate(message);
      if (answer !== undefined) this.ctx.send(from, answer);
    }
  }

  private onLeaderMessage(from: NodeId, message: Message): void {
    this.leaderHeardMs = this.ctx.elapsed();
    if (message.type === "LEADERINFO") this.onLeaderInfo(from, message);
    else if (message.type === "PING") this.ctx.send(from, { type: "PING", sessions: this.takeTouched() });
    else if (this.phase === "synchronisation") {
      if (message.type === "TRUNC") this.onTrunc(message);
      else if (message.type === "SNAP") this.onSnap(message);
      else if (message.type === "DIFF") this.onDiff(message);
      else if (message.type === "NEWLEADER") this.onNewLeader(from, message);
    } else if (this.phase === "broadcast") {
      if (message.type === "PROPOSAL") this.onProposal(from, message);
      else if (message.type === "UPTODATE") this.onUpToDate(message);
      else if (message.type === "COMMIT") this.onCommit(message);
      else if (message.type === "VALIDATED") this.onValidated(message);
    }
  }

  // ---- Time-outs ------------------------------------------------------------------------------------------------

  onTimer(name: string): void {
    if (name === "settle") {
      this.onSettleTimer();
      return;
    }
    this.ctx.setTimer("tick", this.tickMs);
    if (this.state === "LOOKING") this.notifyAll();
    else if (this.state === "LEADING") this.onLeaderTick();
    else this.onFollowerTick(this.leader!);
  }

  private onLeaderTick(): void {
    const now = this.ctx.elapsed();
    // A silent follower hears nothing more, and looks for a leader in turn.
    for (const [id, { heardMs }] of this.learners) if (now - heardMs > this.syncLimitMs) this.learners.delete(id);
    if (this.serving ? !this.hasQuorum() : this.isLate()) {
      this.ctx.sometimes("leader gave up");
      this.lookForLeader();
      return;
    }
    for (const id of this.learners.keys()) this.ctx.send(id, { type: "PING" });
    if (this.serving) this.expireSessions();
  }

  private onFollowerTick(leader: NodeId): void {
    if (!this.isInTouch() || (!this.serving && this.isLate())) this.lookForLeader();
    else if (this.phase === "discovery") this.reportTo(leader);
  }

  /** A follower that has not heard from its leader for a while may be out of the ensemble without knowing it. */
  protected isInTouch(): boolean {
    const heardMs = Math.max(this.leaderHeardMs, this.sinceMs);
    return this.state === "LEADING" || this.ctx.elapsed() - heardMs <= this.syncLimitMs;
  }

  private isLate(): boolean {
    return this.ctx.elapsed() - this.sinceMs > this.initLimitMs;
  }

  onConnect(): void {
    if (this.state === "LOOKING") this.notifyAll();
  }

  onDisconnect(peer: NodeId): void {
    if (this.state === "FOLLOWING" && peer === this.leader) this.lookForLeader();
    else this.learners.delete(peer);
  }

  // On leaders.
  protected abstract touch(session: SessionId): void;
  protected abstract expireSessions(): void;
  protected abstract onForwarded(request: Forward): void;
  protected abstract validate(question: Revalidate): Validated | undefined;
  // On followers.
  protected abstract takeTouched(): readonly SessionId[];
  protected abstract onValidated(answer: Validated): void;
}
