/**
 * Phase 0, leader election, as in ZooKeeper's FastLeaderElection: every server votes for the most recent history that it has heard of, and
 * for the greatest name among equals. A server that half of the others agree with waits a moment for better votes, and then leads or
 * follows.
 *
 * The election only makes progress likely. Safety rests on the next phase, in which a quorum promises the leader a new epoch.
 */

import type { NodeId } from "../../harness/protocol.ts";
import type { Notification, Vote } from "./messages.ts";
import { compareRecency, Peer } from "./peer.ts";

export abstract class Election extends Peer {
  private vote: Vote = { leader: "", currentEpoch: 0, lastZxid: 0 };
  /** The logical clock: a server begins a new round each time it looks for a leader. */
  private round = 0;
  /** The newest notification of each other server. */
  private readonly heard = new Map<NodeId, Notification>();
  /** The others agree with the vote, and the time for better ones is running. */
  private settling = false;

  protected override lookForLeader(): void {
    this.state = "LOOKING";
    this.leader = undefined;
    this.round += 1;
    this.heard.clear();
    this.settling = false;
    this.ctx.cancelTimer("settle");
    this.changeVote(this.ownVote());
    this.ctx.setTimer("tick", this.tickMs);
  }

  private ownVote(): Vote {
    return { leader: this.ctx.id, ...this.recency() };
  }

  private changeVote(vote: Vote): void {
    this.vote = vote;
    this.notifyAll();
    this.count();
  }

  private notification(): Notification {
    return { type: "NOTIFICATION", vote: this.vote, round: this.round, state: this.state };
  }

  /** A notification may have met a closed connection, so it is repeated. */
  protected notifyAll(): void {
    const others = this.servers().filter((id) => id !== this.ctx.id);
    this.ctx.broadcast(this.notification(), others);
  }

  protected onNotification(from: NodeId, notification: Notification): void {
    const { round, state, vote } = notification;
    if (this.state !== "LOOKING") {
      if (state === "LOOKING") this.ctx.send(from, this.notification());
      return;
    }
    this.heard.set(from, notification);
    if (state !== "LOOKING") {
      this.joinEnsemble(vote.leader);
      // The vote of a server that has decided still counts in its round. A bare majority would otherwise leave its slowest member out.
      if (this.state === "LOOKING") this.count();
    } else if (round > this.round) {
      this.round = round;
      const own = this.ownVote();
      this.changeVote(this.isBetter(vote, own) ? vote : own);
    } else if (round < this.round) this.ctx.send(from, this.notification());
    else if (this.isBetter(vote, this.vote)) this.changeVote(vote);
    else this.count();
  }

  protected isBetter(a: Vote, b: Vote): boolean {
    const order = compareRecency(a, b);
    const servers = this.servers();
    return order > 0 || (order === 0 && servers.indexOf(a.leader) > servers.indexOf(b.leader));
  }

  private count(): void {
    let votes = 1;
    for (const { round, vote } of this.heard.values()) if (round === this.round && vote.leader === this.vote.leader) votes += 1;
    if (!this.isQuorum(votes)) {
      this.settling = false;
      this.ctx.cancelTimer("settle");
    } else if (!this.settling) {
      this.settling = true;
      this.ctx.setTimer("settle", this.tickMs / 2);
    }
  }

  protected onSettleTimer(): void {
    if (this.state === "LOOKING" && this.settling) this.decide(this.vote.leader);
  }

  /** A quorum already has a leader, which says so itself: no election is needed. */
  private joinEnsemble(leader: NodeId): void {
    let members = 0;
    for (const { state, vote } of this.heard.values()) if (state !== "LOOKING" && vote.leader === leader) members += 1;
    if (!this.isQuorum(members) || this.heard.get(leader)?.state !== "LEADING") return;
    this.vote = this.heard.get(leader)!.vote;
    this.ctx.sometimes("joined a running ensemble");
    this.decide(leader);
  }

  private decide(leader: NodeId): void {
    this.ctx.cancelTimer("settle");
    this.leader = leader;
    this.state = leader === this.ctx.id ? "LEADING" : "FOLLOWING";
    if (this.state === "LEADING") this.lead();
    else this.follow(leader);
  }

  protected abstract lead(): void;
  protected abstract follow(leader: NodeId): void;
}
