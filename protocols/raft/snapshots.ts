/** Log compaction (§7): a snapshot of the state replaces the entries before it, and is sent to followers that lack them. */

import type { NodeId } from "../../harness/protocol.ts";
import type { Configuration } from "./configuration.ts";
import type { File, Position } from "./log.ts";
import { type Entry, type InstallSnapshot, type SavedState, type Snapshot, summaryOf } from "./messages.ts";
import type { Progress } from "./quorum.ts";
import { Replication } from "./replication.ts";

/** The latest snapshot, and the file with the entries after it. They share one record, so a crash cannot separate them. */
export interface Saved {
  readonly snapshot: Snapshot;
  readonly log: File;
}

export abstract class Snapshots<State, Op> extends Replication<State, Op> {
  private snapshot: Snapshot | undefined;

  /** Loads the snapshot from disk, then the log after it. Entries in a snapshot are committed and applied. */
  protected restore(): void {
    this.configurations.compact(0, { servers: this.ctx.nodes() });
    const saved = this.readSnapshot();
    if (saved !== undefined) this.load(saved.snapshot);
    const entries = saved === undefined ? this.log.restore() : this.log.restore(positionOf(saved.snapshot), saved.log);
    for (const { index, configuration } of entries)
      if (configuration !== undefined) this.configurations.add(index, configuration);
    // The disk may hold more or less than this server's facts said before the crash, so state it again.
    if (this.currentTerm > 0) this.ctx.fact("term", { term: this.currentTerm });
    if (saved !== undefined)
      this.ctx.fact("recovered", { snapshot: positionOf(saved.snapshot), entries: entries.map(summaryOf) });
    else if (entries.length > 0) this.ctx.fact("recovered", { entries: entries.map(summaryOf) });
  }

  protected readSnapshot(): Saved | undefined {
    return this.ctx.disk.read<Saved>("snapshot");
  }

  private load(snapshot: Snapshot): void {
    this.snapshot = snapshot;
    this.lastApplied = snapshot.lastIncludedIndex;
    this.commitIndex = Math.max(this.commitIndex, snapshot.lastIncludedIndex);
    this.sessions.load(snapshot.data);
    this.configurations.compact(snapshot.lastIncludedIndex, snapshot.configuration);
  }

  protected override applyCommitted(): void {
    super.applyCommitted();
    const { snapshotEvery } = this.settings;
    if (snapshotEvery > 0 && this.lastApplied - this.log.base.index >= snapshotEvery) this.takeSnapshot();
  }

  private takeSnapshot(): void {
    const index = this.lastApplied;
    const snapshot: Snapshot = {
      lastIncludedIndex: index,
      lastIncludedTerm: this.log.termAt(index),
      configuration: this.configurationAt(index),
      data: this.savedState(),
    };
    this.replaceLog(snapshot, this.log.from(index + 1, Number.POSITIVE_INFINITY) ?? []);
    this.configurations.compact(index, this.configurations.at(index));
    this.ctx.fact("compacted", positionOf(snapshot));
    this.ctx.sometimes("snapshot taken");
  }

  protected configurationAt(index: number): Configuration {
    return this.configurations.at(index);
  }

  protected savedState(): SavedState {
    return this.sessions.save();
  }

  /**
   * First the entries after the snapshot go to the other file; then one record names both the snapshot and the file; then the old
   * file is emptied. Each step is synced before the next, so a crash leaves either the old pair or the new one, complete.
   */
  protected replaceLog(snapshot: Snapshot, behind: readonly Entry[]): void {
    this.snapshot = snapshot;
    this.log.moveTo(positionOf(snapshot), behind);
    this.ctx.disk.sync();
    this.persistSnapshot(snapshot);
    this.log.freeOther();
  }

  protected persistSnapshot(snapshot: Snapshot): void {
    const saved: Saved = { snapshot, log: this.log.file };
    this.ctx.disk.write("snapshot", saved);
    this.ctx.disk.sync();
  }

  // ---- InstallSnapshot (Figure 13) ------------------------------------------------------------------------------

  protected override sendSnapshot(follower: Progress): void {
    const { snapshot } = this;
    if (snapshot === undefined) return;
    // Until the response arrives, no entries are sent after the snapshot.
    follower.probing = true;
    this.ctx.send(follower.id, { type: "InstallSnapshot", term: this.currentTerm, snapshot, round: this.roundUnderWay() });
  }

  protected onInstallSnapshot(from: NodeId, { term, snapshot, round }: InstallSnapshot): void {
    const index = snapshot.lastIncludedIndex;
    if (!this.obeys(from, term, index)) return;
    if (!this.isOld(snapshot)) this.install(snapshot);
    // In both cases the logs now match up to there.
    this.answer(from, true, index, index, round);
  }

  /** This server has already committed everything in the snapshot: the message is late or a duplicate. */
  protected isOld(snapshot: Snapshot): boolean {
    return snapshot.lastIncludedIndex <= this.commitIndex;
  }

  /**
   * Rules 5 to 8: the snapshot replaces the log up to its last entry. The entries after it stay if this log contains that last
   * entry.
   */
  private install(snapshot: Snapshot): void {
    const { index, term } = positionOf(snapshot);
    const behind = this.keepsBehind(snapshot) ? (this.log.from(index + 1, Number.POSITIVE_INFINITY) ?? []) : [];
    const lost = this.log.lastIndex > index && behind.length === 0;
    this.replaceLog(snapshot, behind);
    this.fallBack(behind.at(-1)?.index ?? index);
    this.load(snapshot);
    this.ctx.fact("installed", { index, term, length: this.log.lastIndex });
    this.ctx.sometimes("snapshot installed");
    if (behind.length > 0) this.ctx.sometimes("snapshot installed below the end of the log");
    if (lost) this.ctx.sometimes("log replaced by a snapshot");
  }

  protected keepsBehind({ lastIncludedIndex, lastIncludedTerm }: Snapshot): boolean {
    return this.log.termAt(lastIncludedIndex) === lastIncludedTerm;
  }
}

function positionOf({ lastIncludedIndex, lastIncludedTerm }: Snapshot): Position {
  return { index: lastIncludedIndex, term: lastIncludedTerm };
}
