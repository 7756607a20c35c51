/**
 * Phase 2, synchronisation: the leader makes the history of every follower equal to its own. The follower acknowledges only when that
 * history is on disk, and then belongs to the new epoch. Once a quorum has acknowledged, the leader is established, and its whole history
 * is committed.
 */

import type { NodeId } from "../../harness/protocol.ts";
import { Discovery, type Learner } from "./discovery.ts";
import type { Diff, Entry, LeadsFact, NewLeader, Snap, Snapshot, Trunc } from "./messages.ts";
import type { Zxid } from "./zxid.ts";

export abstract class Synchronisation extends Discovery {
  /** How many transactions of the history this server has delivered. */
  protected delivered = 0;

  // ---- Leaders --------------------------------------------------------------------------------------------------

  protected override beginSynchronisation(): void {
    const epoch = this.epoch!;
    this.enterEpoch(epoch);
    const { index, zxid } = this.history.snapshot;
    const zxids = this.history.after(0).map((entry) => entry.zxid);
    const fact: LeadsFact = index === 0 ? { epoch, zxids } : { epoch, zxids: [zxid, ...zxids], skipped: index - 1 };
    this.ctx.fact("leads", fact);
    for (const [id, learner] of this.learners) if (learner.recency !== undefined) this.synchronise(id, learner);
    this.countAcks();
  }

  protected abstract countAcks(): void;

  /**
   * Within an epoch all histories are prefixes of the same sequence. So the last transaction that is not newer than the follower's last one
   * is where the two histories part.
   */
  protected override synchronise(id: NodeId, learner: Learner): void {
    const { history } = this;
    const { lastZxid } = learner.recency!;
    const common = history.lengthUpTo(lastZxid);
    const zxid = history.at(common - 1)?.zxid ?? history.snapshot.zxid;
    if (lastZxid < history.snapshot.zxid) this.ctx.send(id, { type: "SNAP", snapshot: history.snapshot });
    else if (zxid !== lastZxid) this.sendTrunc(id, zxid);
    if (common < history.length) this.ctx.send(id, { type: "DIFF", entries: history.after(common) });
    this.ctx.send(id, { type: "NEWLEADER", epoch: this.epoch! });
    learner.synchronised = true;
  }

  protected sendTrunc(id: NodeId, zxid: Zxid): void {
    this.ctx.sometimes("follower truncated its history");
    this.ctx.send(id, { type: "TRUNC", zxid });
  }

  // ---- Followers ------------------------------------------------------------------------------------------------

  protected onTrunc({ zxid }: Trunc): void {
    this.history.truncate(this.history.lengthUpTo(zxid));
  }

  /** On disk at once: the follower reports this history from now on, also if the synchronisation breaks off. */
  protected onSnap({ snapshot }: Snap): void {
    this.ctx.sometimes("follower got a snapshot");
    this.history.replace(snapshot, []);
    this.restore(snapshot);
  }

  /** Takes the state of a snapshot, from the leader or from its own disk. */
  protected restore({ index, zxid }: Snapshot): void {
    this.delivered = index;
    this.ctx.fact("restored", { index, zxid });
  }

  protected onDiff({ entries }: Diff): void {
    this.log(entries);
  }

  /** First the history, then the epoch: a crash in between leaves a server that claims too little. */
  protected onNewLeader(leader: NodeId, { epoch }: NewLeader): void {
    this.enterEpoch(epoch);
    this.phase = "broadcast";
    this.ctx.send(leader, { type: "ACK", zxid: this.history.lastZxid });
  }

  /** On disk before anything is acknowledged. */
  protected log(entries: readonly Entry[]): void {
    this.history.append(entries);
    this.ctx.disk.sync();
  }
}
