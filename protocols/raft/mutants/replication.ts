/** Mutants of log replication. */

import type { Ms, Mutant, NodeId, Request } from "../../../harness/protocol.ts";
import type { AppendEntries, AppendEntriesResponse, Entry, Message } from "../messages.ts";
import type { Progress } from "../quorum.ts";
import { defineMutant, MutantBase } from "./wrong.ts";

class CommitsOlderTerms extends MutantBase {
  protected override mayCommit(): boolean {
    return true;
  }
  protected override beginTerm(): void {
    // Without a no-op, entries of older terms stay uncommitted for a while, as in Figure 8. Reads wait for them, so they stay
    // correct.
    this.firstIndexOfTerm = this.log.lastIndex;
  }
}

class TruncatesAlways extends MutantBase {
  protected override store(prevLogIndex: number, entries: readonly Entry[]): void {
    if (prevLogIndex < this.log.lastIndex) this.truncate(prevLogIndex);
    this.append(entries);
  }
}

class NoPrevCheck extends MutantBase {
  protected override matches(): boolean {
    return true;
  }
}

class ObeysOldLeaders extends MutantBase {
  protected override isOutdated(): boolean {
    return false;
  }
}

class AcksBeforeSync extends MutantBase {
  protected override flushLog(): void {
    // Leaves the data in the operating system's cache.
  }
}

class TruncationNotSynced extends MutantBase {
  protected override truncate(length: number): void {
    this.log.truncate(length);
    this.ctx.fact("truncated", { length });
  }
}

class MatchFromNext extends MutantBase {
  protected override matchOf(follower: Progress, _response: AppendEntriesResponse): number {
    return follower.next - 1;
  }
}

/** A leader that looks for the point where two logs part sends one entry at a time. */
class CommitsPastTheMatch extends MutantBase {
  protected override mostEntries(): number {
    return 1;
  }
  protected override onAppendEntries(from: NodeId, request: AppendEntries): void {
    super.onAppendEntries(from, request);
    const { prevLogIndex, prevLogTerm, leaderCommit } = request;
    if (this.leader !== from || !this.matches(prevLogIndex, prevLogTerm)) return;
    this.learnCommitted(Math.min(leaderCommit, this.log.lastIndex));
  }
}

/** Heartbeats carry no entries, not even the missing ones, which follow the answer. That is correct by itself, and usual. */
class BareHeartbeats extends MutantBase {
  private isDue = false;

  protected override becomeLeader(): void {
    this.isDue = true;
    super.becomeLeader();
    this.isDue = false;
  }
  protected override onHeartbeat(): void {
    this.isDue = true;
    super.onHeartbeat();
    this.isDue = false;
  }
  protected override sendToAll(): void {
    if (!this.isDue) {
      super.sendToAll();
      return;
    }
    const { currentTerm: term, commitIndex: leaderCommit } = this;
    const round = this.roundUnderWay();
    for (const follower of this.followers) {
      const { id, next } = follower;
      if (next <= this.log.base.index) {
        this.sendSnapshot(follower);
        continue;
      }
      const prevLogIndex = next - 1;
      const prevLogTerm = this.log.termAt(prevLogIndex);
      this.ctx.send(id, { type: "AppendEntries", term, prevLogIndex, prevLogTerm, entries: null, leaderCommit, round });
    }
  }
}

class MatchFromAHeartbeat extends BareHeartbeats {
  private isHeartbeat = false;

  protected override onAppendEntries(from: NodeId, request: AppendEntries): void {
    this.isHeartbeat = request.entries === null;
    super.onAppendEntries(from, request);
    this.isHeartbeat = false;
  }
  protected override answer(to: NodeId, success: boolean, index: number, hint: number, round: Ms): void {
    const { lastIndex } = this.log;
    if (success && this.isHeartbeat) super.answer(to, true, lastIndex, lastIndex, round);
    else super.answer(to, success, index, hint, round);
  }
}

/** Two threads: one takes heartbeats and raises the term, the other one leads until it next looks at the state. */
class AppendsUnderAForeignTerm extends BareHeartbeats {
  private isDeposed = false;

  override onMessage(from: NodeId, message: Message): void {
    const isHeartbeat = message.type === "AppendEntries" && message.entries === null;
    if (this.isLeader && isHeartbeat && (this.isDeposed || message.term > this.currentTerm)) {
      if (message.term > this.currentTerm) this.raiseTerm(message.term);
      this.isDeposed = true;
      return;
    }
    this.lookAtTheState();
    super.onMessage(from, message);
  }
  override onTimer(name: string): void {
    this.lookAtTheState();
    super.onTimer(name);
  }
  override onRequest(request: Request): void {
    super.onRequest(request);
    this.lookAtTheState();
  }
  private lookAtTheState(): void {
    if (this.isDeposed) this.becomeFollower(this.currentTerm);
    this.isDeposed = false;
  }
}

class RollsBackOnStepDown extends MutantBase {
  protected override becomeFollower(term: number): void {
    const { role } = this;
    super.becomeFollower(term);
    if (role !== "follower" && this.log.lastIndex > this.commitIndex) this.truncate(this.commitIndex);
  }
}

class ConflictHintNeverGoesBack extends MutantBase {
  protected override onAppendEntries(from: NodeId, request: AppendEntries): void {
    const { term, prevLogIndex, prevLogTerm, round } = request;
    const { lastIndex } = this.log;
    const conflicts = prevLogIndex <= lastIndex && !this.matches(prevLogIndex, prevLogTerm);
    if (!conflicts || this.findsTerm(prevLogIndex, prevLogTerm)) super.onAppendEntries(from, request);
    else if (this.obeys(from, term, prevLogIndex)) this.answer(from, false, prevLogIndex, lastIndex, round);
  }
  private findsTerm(before: number, term: number): boolean {
    for (let index = before - 50; index < before; index++) if (this.log.termAt(index) === term) return true;
    return false;
  }
  /** The leader goes back only as far as the hint says. A rejection of index 0 leaves nextIndex as it is. */
  protected override onAppendEntriesResponse(from: NodeId, response: AppendEntriesResponse): void {
    const stays = !response.success && response.hint >= response.index;
    super.onAppendEntriesResponse(from, stays ? { ...response, index: 0 } : response);
  }
}

/** As in etcd, each new entry and each commit is sent to all followers, and a heartbeat names only what is known to match. */
class HeartbeatsRepairNothing extends MutantBase {
  private isDue = false;
  private isNoNews = false;

  protected override onHeartbeat(): void {
    this.isDue = true;
    super.onHeartbeat();
    this.isDue = false;
  }
  protected override sendToAll(): void {
    if (!this.isDue) {
      super.sendToAll();
      return;
    }
    const { currentTerm: term, commitIndex: leaderCommit } = this;
    const round = this.roundUnderWay();
    for (const { id, match } of this.followers) {
      const prevLogIndex = match < this.log.base.index ? 0 : match;
      const prevLogTerm = this.log.termAt(prevLogIndex);
      this.ctx.send(id, { type: "AppendEntries", term, prevLogIndex, prevLogTerm, entries: null, leaderCommit, round });
    }
  }
  protected override sendNewEntries(): void {
    super.sendToAll();
  }
  protected override onAccepted(follower: Progress, response: AppendEntriesResponse): void {
    const { commitIndex } = this;
    this.isNoNews = response.index <= follower.match && follower.match < this.log.lastIndex;
    super.onAccepted(follower, response);
    this.isNoNews = false;
    if (this.isLeader && this.commitIndex > commitIndex) super.sendToAll();
  }
  protected override sendAppendEntries(follower: Progress): void {
    if (!this.isNoNews) super.sendAppendEntries(follower);
  }
}

/** As in openraft, a leader applies from its log, and so does a follower for the first time after a start. */
class AppliesFromAClearedCache extends MutantBase {
  private firstCached = Number.POSITIVE_INFINITY;
  private hasApplied = false;

  protected override follow(leader: NodeId): void {
    if (leader !== this.leader) this.firstCached = Number.POSITIVE_INFINITY;
    super.follow(leader);
  }
  protected override store(prevLogIndex: number, entries: readonly Entry[]): void {
    this.firstCached = Math.min(this.firstCached, prevLogIndex + 1);
    super.store(prevLogIndex, entries);
  }
  protected override applyCommitted(): void {
    if (!this.isLeader && this.hasApplied) {
      if (this.firstCached > this.commitIndex) return;
      this.lastApplied = Math.max(this.lastApplied, this.firstCached - 1);
    }
    if (!this.isLeader) this.hasApplied = true;
    super.applyCommitted();
  }
}

export const replicationMutants: readonly Mutant[] = [
  defineMutant(
    "commits-older-terms",
    "R01",
    "A leader commits an entry of an older term by counting its copies, and starts its term without a no-op. A later leader can still overwrite that entry (Raft §5.4.2, Figure 8; LogCabin issue 44, canonical/raft issue 220).",
    CommitsOlderTerms,
    {
      scenario: "mutants/raft-figure-8.yaml",
      why: "Figure 8 needs five changes of leader, and each leader must be cut off with an entry that only it has: this needs three servers, and leaders that are cut off together with a client; the general scenario found it about once in a thousand runs",
    },
  ),
  defineMutant(
    "truncates-always",
    "R05",
    "A follower truncates its log after prevLogIndex even if the entries match, so a late AppendEntries removes entries that it has acknowledged (Raft Figure 2, rule 3 of AppendEntries; Students' Guide to Raft).",
    TruncatesAlways,
  ),
  defineMutant(
    "no-prev-check",
    "R06",
    "A follower appends entries without checking the one before them (Raft §5.3; Students' Guide to Raft).",
    NoPrevCheck,
  ),
  defineMutant(
    "old-leaders-obeyed",
    undefined,
    "A follower accepts AppendEntries of an older term, so a leader that was replaced overwrites what its successor has committed (Raft Figure 2, rule 1 of AppendEntries).",
    ObeysOldLeaders,
  ),
  defineMutant(
    "acks-before-sync",
    "R30",
    "Entries are acknowledged before they are on disk, so a crash loses entries that were counted as stored (etcd issues 14143, 14370).",
    AcksBeforeSync,
  ),
  defineMutant(
    "truncation-not-synced",
    "R32",
    "A truncation is not synced before new entries are appended after it. A crash can keep an old entry in front of a new one that should have replaced it (etcd issue 22442).",
    TruncationNotSynced,
    {
      scenario: "mutants/raft-truncation-not-synced.yaml",
      why: "the crash must hit the handler that replaces several entries, and only the last of its writes may survive",
    },
  ),
  defineMutant(
    "match-from-next",
    "R37",
    "matchIndex is computed from nextIndex, which runs ahead of what the follower has acknowledged (Students' Guide to Raft).",
    MatchFromNext,
  ),
  defineMutant(
    "match-from-a-heartbeat",
    undefined,
    "A follower answers a heartbeat with the end of its own log, which the heartbeat has not compared, and the leader takes that for its matchIndex (RATIS-2605).",
    MatchFromAHeartbeat,
  ),
  defineMutant(
    "commits-past-the-match",
    undefined,
    "A follower follows the leader's commit index to the end of its own log, beyond the last entry that the message has compared, and applies entries that are about to be overwritten (scylladb issue 9965, copycat issue 265).",
    CommitsPastTheMatch,
  ),
  defineMutant(
    "appends-under-a-foreign-term",
    undefined,
    "A heartbeat raises the term of an old leader, which notices only after the next request that it no longer leads, and appends that one under the term of its successor (hashicorp/raft issue 695).",
    AppendsUnderAForeignTerm,
  ),
  defineMutant(
    "rolls-back-on-step-down",
    undefined,
    "A server that becomes a follower truncates its log to what it knows to be committed, although its later entries count as stored and may be committed elsewhere (CCF issue 5674).",
    RollsBackOnStepDown,
  ),
  defineMutant(
    "conflict-hint-never-goes-back",
    undefined,
    "A follower that finds no entry of the leader's prevLogTerm among the 50 before a conflict names the end of its own log as the place to retry, so the leader never reaches the point where the logs agree (openraft commit 6d53aa12).",
    ConflictHintNeverGoesBack,
  ),
  defineMutant(
    "heartbeats-repair-nothing",
    undefined,
    "Heartbeats neither carry nor trigger the entries that a follower lacks, so after a lost message it stays behind for as long as the cluster is quiet (etcd-io/raft commit 736ca39).",
    HeartbeatsRepairNothing,
  ),
  defineMutant(
    "applies-from-a-cleared-cache",
    undefined,
    "A follower applies entries from a cache that it clears when the leader changes, so it skips those that it received from one leader and that the next one commits (openraft commit 8cd24ba0).",
    AppliesFromAClearedCache,
  ),
];
