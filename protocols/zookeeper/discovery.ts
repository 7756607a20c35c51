/**
 * Phase 1, discovery: the followers report to the leader that they have elected. It proposes an epoch greater than any that a quorum has
 * promised before, and a quorum promises to follow no older leader any more. From then on nothing of an older epoch can be committed, so
 * the most recent history in the quorum contains everything that was.
 *
 * In the paper the leader fetches that history from its owner. ZooKeeper elects the owner instead, and so does this file: a leader that
 * meets a more recent history than its own steps down.
 */

import type { Ms, NodeId } from "../../harness/protocol.ts";
import { Election } from "./election.ts";
import type { AckEpoch, FollowerInfo, LeaderInfo, Recency } from "./messages.ts";
import { compareRecency } from "./peer.ts";
import type { Zxid } from "./zxid.ts";

/** What a leader knows of a follower: ZooKeeper's LearnerHandler. */
export interface Learner {
  readonly attempt: number;
  readonly acceptedEpoch: number;
  /** From the promise of the new epoch. */
  recency: Recency | undefined;
  /** The synchronisation was sent. From then on the follower receives every proposal. */
  synchronised: boolean;
  /** The follower has everything up to here on disk; undefined until it has acknowledged NEWLEADER. */
  acked: Zxid | undefined;
  heardMs: Ms;
}

export abstract class Discovery extends Election {
  /** What a follower expects next from its leader. */
  protected phase: "discovery" | "synchronisation" | "broadcast" = "discovery";
  private attempt = 0;
  /** When this server began to lead or follow. */
  protected sinceMs: Ms = 0;

  // On leaders.
  protected readonly learners = new Map<NodeId, Learner>();
  /** The epoch that this leader has proposed. */
  protected epoch: number | undefined;
  private readonly promised = new Set<NodeId>();

  // ---- Followers ------------------------------------------------------------------------------------------------

  protected override follow(leader: NodeId): void {
    this.phase = "discovery";
    this.attempt += 1;
    this.sinceMs = this.ctx.elapsed();
    this.reportTo(leader);
  }

  protected reportTo(leader: NodeId): void {
    this.ctx.send(leader, { type: "FOLLOWERINFO", acceptedEpoch: this.acceptedEpoch, attempt: this.attempt });
  }

  protected onLeaderInfo(leader: NodeId, { epoch, attempt }: LeaderInfo): void {
    if (this.phase !== "discovery" || attempt !== this.attempt) return;
    if (this.isOutdated(epoch)) {
      this.lookForLeader();
      return;
    }
    const promises = this.isNewEpoch(epoch);
    if (promises) this.acceptEpoch(epoch);
    this.phase = "synchronisation";
    this.ctx.send(leader, { type: "ACKEPOCH", epoch, promises, ...this.recency() });
  }

  protected isOutdated(epoch: number): boolean {
    return epoch < this.acceptedEpoch;
  }

  /** An epoch is promised once: two leaders may propose the same one. */
  protected isNewEpoch(epoch: number): boolean {
    return epoch > this.acceptedEpoch;
  }

  // ---- Leaders --------------------------------------------------------------------------------------------------

  protected override lead(): void {
    this.sinceMs = this.ctx.elapsed();
    this.learners.clear();
    this.promised.clear();
    this.epoch = undefined;
    this.proposeEpoch();
  }

  protected onFollowerInfo(from: NodeId, { acceptedEpoch, attempt }: FollowerInfo): void {
    if (this.learners.get(from)?.attempt === attempt) return;
    const heardMs = this.ctx.elapsed();
    this.learners.set(from, { attempt, acceptedEpoch, recency: undefined, synchronised: false, acked: undefined, heardMs });
    if (this.epoch === undefined) this.proposeEpoch();
    else this.ctx.send(from, { type: "LEADERINFO", epoch: this.epoch, attempt });
    // That server has promised a later epoch to a leader that failed. It can never follow this one, so a new epoch is needed.
    if (this.epoch !== undefined && acceptedEpoch > this.epoch) this.lookForLeader();
  }

  private proposeEpoch(): void {
    if (!this.isQuorum(this.learners.size + 1)) return;
    const epoch = this.nextEpoch();
    this.epoch = epoch;
    this.acceptEpoch(epoch);
    for (const [id, { attempt }] of this.learners) this.ctx.send(id, { type: "LEADERINFO", epoch, attempt });
    this.countPromise(this.ctx.id);
  }

  private nextEpoch(): number {
    let newest = this.acceptedEpoch;
    for (const { acceptedEpoch } of this.learners.values()) newest = Math.max(newest, acceptedEpoch);
    return newest + 1;
  }

  protected onAckEpoch(from: NodeId, { epoch, promises, currentEpoch, lastZxid }: AckEpoch): void {
    const learner = this.learners.get(from);
    if (learner === undefined || epoch !== this.epoch) return;
    learner.recency = { currentEpoch, lastZxid };
    if (this.isQuorum(this.promised.size)) this.synchronise(from, learner);
    else if (!promises) return;
    else if (this.isMoreRecent(learner.recency)) {
      this.ctx.sometimes("follower ahead of its leader");
      this.lookForLeader();
    } else this.countPromise(from);
  }

  protected isMoreRecent(recency: Recency): boolean {
    return compareRecency(recency, this.recency()) > 0;
  }

  private countPromise(from: NodeId): void {
    this.promised.add(from);
    if (this.isQuorum(this.promised.size)) this.beginSynchronisation();
  }

  /** A quorum has promised the new epoch. */
  protected abstract beginSynchronisation(): void;
  protected abstract synchronise(id: NodeId, learner: Learner): void;
}
