/** Mutants of snapshots. */

import type { Mutant, NodeId } from "../../../harness/protocol.ts";
import type { Configuration } from "../configuration.ts";
import type { AppendEntriesResponse, Entry, InstallSnapshot, SavedState, Snapshot } from "../messages.ts";
import type { Progress } from "../quorum.ts";
import type { Saved } from "../snapshots.ts";
import { defineMutant, MutantBase } from "./wrong.ts";

const snapshots = { scenario: "raft-snapshots-harsh.yaml", why: "only some runs of the general scenario take snapshots" };

class SessionsNotInSnapshot extends MutantBase {
  protected override savedState(): SavedState {
    return { ...super.savedState(), sessions: [] };
  }
}

class OldSnapshotsInstalled extends MutantBase {
  protected override isOld(): boolean {
    return false;
  }
}

class CompactedIsConflict extends MutantBase {
  protected override store(prevLogIndex: number, entries: readonly Entry[]): void {
    const { base, lastIndex } = this.log;
    // Takes the missing entry for a conflict.
    if (prevLogIndex < base.index && base.index < lastIndex) this.truncate(base.index);
    super.store(prevLogIndex, entries);
  }
}

class PlaceApartFromState extends MutantBase {
  protected override persistSnapshot(snapshot: Snapshot): void {
    const { data, ...place } = snapshot;
    this.ctx.disk.write("snapshot", { snapshot: place, log: this.log.file });
    this.ctx.disk.sync();
    this.ctx.disk.write("state", data);
    this.ctx.disk.sync();
  }
  protected override readSnapshot(): Saved | undefined {
    const saved = this.ctx.disk.read<Saved>("snapshot");
    const data = this.ctx.disk.read<SavedState>("state") ?? { state: [], sessions: [] };
    return saved === undefined ? undefined : { ...saved, snapshot: { ...saved.snapshot, data } };
  }
}

class FreesBeforeSync extends MutantBase {
  protected override persistSnapshot(snapshot: Snapshot): void {
    const saved: Saved = { snapshot, log: this.log.file };
    this.ctx.disk.write("snapshot", saved);
  }
}

class MembersNotInSnapshot extends MutantBase {
  protected override configurationAt(): Configuration {
    return { servers: this.ctx.nodes() };
  }
}

class ConflictSurvivesSnapshot extends MutantBase {
  protected override keepsBehind(snapshot: Snapshot): boolean {
    const index = snapshot.lastIncludedIndex;
    // The record stands for the old entry at the snapshot's index, which this log cannot hold.
    if (index <= this.log.lastIndex && !super.keepsBehind(snapshot)) this.ctx.disk.write("conflict", index);
    return true;
  }
  protected override matches(prevLogIndex: number, prevLogTerm: number): boolean {
    return prevLogIndex !== this.ctx.disk.read<number>("conflict") && super.matches(prevLogIndex, prevLogTerm);
  }
}

/** Snapshots have no response of their own here, so the one that the leader would ignore is not sent. */
class SnapshotRefusalUnheard extends MutantBase {
  protected override onInstallSnapshot(from: NodeId, message: InstallSnapshot): void {
    if (!this.isOutdated(message.term)) super.onInstallSnapshot(from, message);
  }
}

class SnapshotSentOnce extends MutantBase {
  /** The index of the snapshot that a follower has not acknowledged yet. */
  private readonly awaited = new Map<Progress, number>();

  protected override sendSnapshot(follower: Progress): void {
    if (this.awaited.has(follower)) {
      // As in etcd, a heartbeat compares no logs.
      const nothing = { prevLogIndex: 0, prevLogTerm: 0, entries: null, leaderCommit: 0 };
      this.ctx.send(follower.id, { type: "AppendEntries", term: this.currentTerm, ...nothing, round: this.roundUnderWay() });
      return;
    }
    this.awaited.set(follower, this.log.base.index);
    super.sendSnapshot(follower);
  }
  protected override onAccepted(follower: Progress, response: AppendEntriesResponse): void {
    if (response.index < (this.awaited.get(follower) ?? 0)) return;
    this.awaited.delete(follower);
    super.onAccepted(follower, response);
  }
}

class FirstEntriesAppendedAgain extends MutantBase {
  protected override store(prevLogIndex: number, entries: readonly Entry[]): void {
    const { base, lastIndex } = this.log;
    if (prevLogIndex > 0 || base.index === 0) super.store(prevLogIndex, entries);
    else this.append(entries.map((entry) => ({ ...entry, index: lastIndex + entry.index })));
  }
}

class LongerLogRefusesSnapshot extends MutantBase {
  protected override onInstallSnapshot(from: NodeId, message: InstallSnapshot): void {
    const { term, snapshot, round } = message;
    const index = snapshot.lastIncludedIndex;
    if (this.isOld(snapshot) || index >= this.log.lastIndex) super.onInstallSnapshot(from, message);
    else if (this.obeys(from, term, index)) this.answer(from, false, index, this.commitIndex, round);
  }
}

class OutgoingMemberRefusesSnapshot extends MutantBase {
  protected override onInstallSnapshot(from: NodeId, message: InstallSnapshot): void {
    const { term, snapshot, round } = message;
    const { servers, next = servers } = snapshot.configuration;
    const index = snapshot.lastIncludedIndex;
    const isOutgoing = servers.includes(this.ctx.id) && !next.includes(this.ctx.id);
    if (!isOutgoing || this.isOld(snapshot)) super.onInstallSnapshot(from, message);
    else if (this.obeys(from, term, index)) this.answer(from, false, index, this.commitIndex, round);
  }
}

/** While a follower waits for a snapshot, it gets heartbeats that compare no logs. */
class SnapshotTooOldToSend extends MutantBase {
  protected override sendSnapshot(follower: Progress): void {
    const nothing = { prevLogIndex: 0, prevLogTerm: 0, entries: null, leaderCommit: 0 };
    if (this.log.lastIndex - this.log.base.index <= this.settings.snapshotEvery / 2) super.sendSnapshot(follower);
    else this.ctx.send(follower.id, { type: "AppendEntries", term: this.currentTerm, ...nothing, round: this.roundUnderWay() });
  }
  protected override onAccepted(follower: Progress, response: AppendEntriesResponse): void {
    if (response.index > 0) super.onAccepted(follower, response);
  }
}

export const snapshotMutants: readonly Mutant[] = [
  defineMutant(
    "sessions-not-in-snapshot",
    "R24",
    "A snapshot omits the client sessions, so a server that starts from it applies a retried request again (thesis §6.3).",
    SessionsNotInSnapshot,
    snapshots,
  ),
  defineMutant(
    "old-snapshots-installed",
    "R25",
    "A late snapshot replaces a log that already goes further, so acknowledged entries are lost (camunda issue 6092; hashicorp/raft issue 248).",
    OldSnapshotsInstalled,
    snapshots,
  ),
  defineMutant(
    "compacted-is-conflict",
    "R40",
    "An entry that was compacted into the snapshot is not found and is taken for a conflict, so a late AppendEntries removes the entries after the snapshot (openraft commits 44381b0c, 71a290cd).",
    CompactedIsConflict,
    snapshots,
  ),
  defineMutant(
    "place-apart-from-state",
    "R31",
    "The snapshot's index and its data are two records: after a crash between them, the state lacks entries that count as applied (etcd issue 13766; the postmortem of etcd 3.5).",
    PlaceApartFromState,
    snapshots,
  ),
  defineMutant(
    "frees-before-sync",
    undefined,
    "The log is truncated before the snapshot that replaces it is on disk, so a crash loses both (Raft §7).",
    FreesBeforeSync,
    snapshots,
  ),
  defineMutant(
    "members-not-in-snapshot",
    undefined,
    "A snapshot omits the configuration, so a server that starts from it uses the initial members again (Raft §7, Figure 13).",
    MembersNotInSnapshot,
    {
      scenario: "raft-membership-harsh.yaml",
      why: "members must change, and servers must start from snapshots: the general scenario does neither",
    },
  ),
  defineMutant(
    "conflict-survives-snapshot",
    undefined,
    "A follower installs a snapshot but keeps a log that conflicts with it, so it rejects the entries after the snapshot and is sent the snapshot again and again (hashicorp/raft issue 697).",
    ConflictSurvivesSnapshot,
    snapshots,
  ),
  defineMutant(
    "snapshot-refusal-unheard",
    undefined,
    "A leader does not learn the higher term of a follower that refuses its snapshot, so with pre-vote or sticky leaders that follower never catches up (cubefs pull request 4039).",
    SnapshotRefusalUnheard,
    snapshots,
  ),
  defineMutant(
    "snapshot-sent-once",
    undefined,
    "A leader sends only heartbeats until its snapshot is acknowledged, so a follower that crashes while receiving it gets nothing more from that leader (dgraph pull request 2707).",
    SnapshotSentOnce,
    snapshots,
  ),
  defineMutant(
    "first-entries-appended-again",
    undefined,
    "A follower that has taken a snapshot appends the entries of a late AppendEntries with prevLogIndex 0 to the end of its log, so the logs diverge (RedisLabs/raft issue 49, first bug).",
    FirstEntriesAppendedAgain,
    snapshots,
  ),
  defineMutant(
    "longer-log-refuses-snapshot",
    undefined,
    "A follower refuses a snapshot that ends before its own log does, even if that log conflicts with it, so it stays behind until the leader takes a longer one (RedisLabs/raft issue 49, second bug).",
    LongerLogRefusesSnapshot,
    snapshots,
  ),
  defineMutant(
    "outgoing-member-refuses-snapshot",
    undefined,
    "A server refuses a snapshot of a joint configuration in which it is only among the old members, so nothing is committed if their majority needs it (raft-rs pull request 416).",
    OutgoingMemberRefusesSnapshot,
  ),
  defineMutant(
    "snapshot-too-old-to-send",
    undefined,
    "A leader sends no snapshot that is more than half an interval behind its log, but takes the next one only after a whole interval, so nothing is committed if the majority needs the follower that waits for it (openraft commit cf4badd0).",
    SnapshotTooOldToSend,
  ),
];
