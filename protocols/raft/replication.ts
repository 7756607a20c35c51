/** Log replication (§5.3) and commitment (§5.4.2). */

import type { Ms, NodeId, Request } from "../../harness/protocol.ts";
import { allMembers, type Configuration } from "./configuration.ts";
import { Election } from "./election.ts";
import type { AppendEntries, AppendEntriesResponse, Entry } from "./messages.ts";
import type { Progress } from "./quorum.ts";
import { reachedBy } from "./quorum.ts";

export abstract class Replication<State, Op> extends Election<State, Op> {
  // Volatile state on leaders.
  /** The servers to which the leader sends entries. */
  protected followers: Progress[] = [];
  /** Their names. */
  private followerIds: readonly NodeId[] = [];
  /** The leader's own entry among the counted servers. */
  private own: Progress = progress("", 0, 0);
  /** The servers of each electorate, including the leader if it is a member. */
  private voters: readonly (readonly Progress[])[] = [];
  /** The leader is the only voter, so it waits for no response. */
  protected isOnlyVoter = false;
  /** The index of this leader's no-op. Everything committed in earlier terms is before it. */
  protected firstIndexOfTerm = 0;
  /** Reused by reached(). */
  private readonly scratch: number[] = [];

  // ---- AppendEntries --------------------------------------------------------------------------------------------

  protected onAppendEntries(from: NodeId, request: AppendEntries): void {
    const { prevLogIndex, round } = request;
    if (!this.obeys(from, request.term, prevLogIndex)) return;
    if (!this.matches(prevLogIndex, request.prevLogTerm)) {
      // Rule 2, with the optimisation of §5.3: skip the whole conflicting term, but never below the commit index.
      const { lastIndex } = this.log;
      const hint = prevLogIndex > lastIndex ? lastIndex : this.log.firstOfTerm(prevLogIndex) - 1;
      this.answer(from, false, prevLogIndex, Math.max(hint, this.commitIndex), round);
      return;
    }
    const lastNew = prevLogIndex + (request.entries?.length ?? 0);
    if (request.entries !== null) this.store(prevLogIndex, request.entries);
    this.answer(from, true, lastNew, lastNew, round);
    // Rule 5. After the last new entry this log may still differ from the leader's.
    if (request.leaderCommit > this.commitIndex) this.learnCommitted(Math.min(request.leaderCommit, lastNew));
  }

  /** Rule 1. The rejection makes a leader of an older term step down, and confirms none of its reads. */
  protected obeys(leader: NodeId, term: number, index: number): boolean {
    if (this.isOutdated(term)) {
      this.answer(leader, false, index, index, 0);
      return false;
    }
    if (this.role !== "follower") this.becomeFollower(term);
    this.follow(leader);
    return true;
  }

  protected isOutdated(term: number): boolean {
    return term < this.currentTerm;
  }

  /** Whether this log contains the entry before the new ones. Entries inside a snapshot are committed, so they match. */
  protected matches(prevLogIndex: number, prevLogTerm: number): boolean {
    if (prevLogIndex < this.log.base.index) return true;
    return prevLogIndex <= this.log.lastIndex && this.log.termAt(prevLogIndex) === prevLogTerm;
  }

  /** Rules 3 and 4. The message may be old, so entries that are already present stay, and only a conflict truncates the log. */
  protected store(prevLogIndex: number, entries: readonly Entry[]): void {
    let known = 0;
    while (known < entries.length && this.holds(entries[known]!)) known += 1;
    if (known === entries.length) return;
    if (prevLogIndex + known < this.log.lastIndex) {
      this.truncate(prevLogIndex + known);
      this.ctx.sometimes("log overwritten");
    }
    this.append(known === 0 ? entries : entries.slice(known));
  }

  protected holds({ index, term }: Entry): boolean {
    return index <= this.log.base.index || this.log.termAt(index) === term;
  }

  protected answer(to: NodeId, success: boolean, index: number, hint: number, round: Ms): void {
    this.ctx.send(to, { type: "AppendEntriesResponse", term: this.currentTerm, success, index, hint, round });
  }

  protected onAppendEntriesResponse(from: NodeId, response: AppendEntriesResponse): void {
    if (this.role !== "leader" || response.term !== this.currentTerm) return;
    const follower = progressOf(from, this.followers);
    if (follower === undefined) return;
    follower.lastContactAt = this.ctx.elapsed();
    if (response.round > follower.round) follower.round = response.round;
    if (response.success) this.onAccepted(follower, response);
    else this.onRejected(follower, response);
  }

  protected onAccepted(follower: Progress, response: AppendEntriesResponse): void {
    const match = this.matchOf(follower, response);
    follower.probing = false;
    if (match > follower.match) {
      follower.match = match;
      if (follower.next <= match) follower.next = match + 1;
      this.advanceCommit();
    }
    if (follower.next <= this.log.lastIndex) this.sendAppendEntries(follower);
  }

  /** Use the index in the response: entries sent since then are not acknowledged yet. */
  protected matchOf(_follower: Progress, response: AppendEntriesResponse): number {
    return response.index;
  }

  private onRejected(follower: Progress, { index, hint }: AppendEntriesResponse): void {
    // A late response: the follower has accepted later entries since, or it answers an earlier probe.
    if (index <= follower.match || (follower.probing && index !== follower.next - 1)) return;
    follower.next = Math.max(follower.match, Math.min(hint, index - 1)) + 1;
    follower.probing = true;
    this.sendAppendEntries(follower);
  }

  // ---- Rules for servers: leaders -------------------------------------------------------------------------------

  protected becomeLeader(): void {
    this.role = "leader";
    this.noteLeader(this.ctx.id);
    this.followers = [];
    this.updateFollowers();
    this.ctx.fact("leader", { term: this.currentTerm });
    this.ctx.count("raft_elections_won_total");
    if (this.log.lastTerm > 0) this.ctx.sometimes("second leader elected");
    this.ctx.cancelTimer("election");
    this.ctx.setTimer("heartbeat", this.settings.heartbeat);
    this.beginTerm();
    this.sendToAll();
  }

  /** Appends a no-op, because entries of older terms can only be committed together with one of the current term (§5.4.2, §8). */
  protected beginTerm(): void {
    this.appendOwn(null);
    this.firstIndexOfTerm = this.log.lastIndex;
  }

  protected stopLeading(term: number): void {
    this.ctx.fact("stepped-down", { term });
    this.ctx.sometimes("leader stepped down");
    this.ctx.cancelTimer("heartbeat");
    this.resetElectionTimer();
  }

  /** Recomputes, after each change of members, whom the leader sends to and who counts. What is known about a server is kept. */
  protected updateFollowers(): void {
    const { followers } = this;
    const now = this.ctx.elapsed();
    const next = this.log.lastIndex + 1;
    this.own = progress(this.ctx.id, next, now);
    this.followerIds = this.receivers().filter((id) => id !== this.ctx.id);
    this.followers = this.followerIds.map((id) => progressOf(id, followers) ?? progress(id, next, now));
    this.voters = this.electorates().map((servers) =>
      servers.map((id) => (id === this.ctx.id ? this.own : (progressOf(id, this.followers) ?? progress(id, next, now)))),
    );
    this.isOnlyVoter = this.voters.every((servers) => servers.every((server) => server === this.own));
  }

  /** All servers that receive the leader's entries. */
  protected receivers(): readonly NodeId[] {
    return allMembers(this.configurations.latest);
  }

  protected appendOwn(request: Request | null, configuration?: Configuration): void {
    const entry = { index: this.log.lastIndex + 1, term: this.currentTerm, request };
    this.append([configuration === undefined ? entry : { ...entry, configuration }]);
    if (this.isOnlyVoter) this.advanceCommit();
  }

  /** If a majority holds an entry of this term, that entry and all before it are committed. */
  protected advanceCommit(): void {
    const index = this.storedByQuorum();
    if (index <= this.commitIndex || !this.mayCommit(index)) return;
    this.commitIndex = index;
    this.ctx.fact("committed", { index, term: this.currentTerm });
    this.applyCommitted();
  }

  /** The leader's own copy counts only where it is a member (§6). */
  protected storedByQuorum(): number {
    this.own.match = this.log.lastIndex;
    return this.reached((server) => server.match);
  }

  /** §5.4.2: an entry of an older term may be on a majority and still be overwritten by a later leader. */
  protected mayCommit(index: number): boolean {
    return this.log.termAt(index) === this.currentTerm;
  }

  /** The highest number that a quorum of every electorate reaches. */
  protected reached(numberOf: (server: Progress) => number): number {
    const numbers = this.scratch;
    let least = Number.POSITIVE_INFINITY;
    for (const servers of this.voters) {
      numbers.length = servers.length;
      for (let i = 0; i < servers.length; i++) numbers[i] = numberOf(servers[i]!);
      least = Math.min(least, reachedBy(this.quorum(servers.length), numbers));
    }
    return least;
  }

  protected onHeartbeat(): void {
    if (this.role !== "leader") return;
    if (this.settings.checkQuorum && !this.hasRecentMajority()) {
      this.becomeFollower(this.currentTerm);
      return;
    }
    this.ctx.setTimer("heartbeat", this.settings.heartbeat);
    this.sendToAll();
  }

  /** A leader without a majority steps down so that its clients look for another one (thesis §6.2). */
  private hasRecentMajority(): boolean {
    this.own.lastContactAt = this.ctx.elapsed();
    return this.reached((server) => server.lastContactAt) >= this.own.lastContactAt - this.settings.electionTimeout.max;
  }

  /** A heartbeat to every follower. Followers with the same nextIndex, which is the usual case, get the same message. */
  protected sendToAll(): void {
    const first = this.followers[0];
    if (first === undefined) return;
    const apart = this.followers.some(({ next }) => next !== first.next);
    if (apart || this.needsSnapshot(first)) {
      for (const each of this.followers) this.sendAppendEntries(each);
      return;
    }
    const message = this.appendEntriesFrom(first.next);
    this.ctx.broadcast(message, this.followerIds);
    for (const follower of this.followers) this.noteSent(follower, message);
  }

  /** Sends new entries at once to the followers whose logs are known to match. */
  protected sendNewEntries(): void {
    let probing = 0;
    for (const follower of this.followers) if (follower.probing) probing += 1;
    if (probing === 0) this.sendToAll();
    else for (const follower of this.followers) if (!follower.probing) this.sendAppendEntries(follower);
  }

  protected sendAppendEntries(follower: Progress): void {
    if (this.needsSnapshot(follower)) {
      this.sendSnapshot(follower);
      return;
    }
    const message = this.appendEntriesFrom(follower.next);
    this.ctx.send(follower.id, message);
    this.noteSent(follower, message);
  }

  /** The entries that this follower lacks are only in the snapshot. */
  private needsSnapshot({ next }: Progress): boolean {
    return next <= this.log.base.index;
  }

  protected abstract sendSnapshot(follower: Progress): void;

  protected mostEntries(): number {
    return this.settings.batch;
  }

  private appendEntriesFrom(next: number): AppendEntries {
    return {
      type: "AppendEntries",
      term: this.currentTerm,
      prevLogIndex: next - 1,
      prevLogTerm: this.log.termAt(next - 1),
      entries: this.log.from(next, this.mostEntries()),
      leaderCommit: this.commitIndex,
      round: this.roundUnderWay(),
    };
  }

  private noteSent(follower: Progress, { entries }: AppendEntries): void {
    if (entries !== null && !follower.probing) follower.next += entries.length;
  }

  /** The read round to attach to messages: see reads.ts. */
  protected abstract roundUnderWay(): Ms;
}

function progress(id: NodeId, next: number, now: Ms): Progress {
  return { id, next, match: 0, probing: true, round: 0, lastContactAt: now };
}

function progressOf(id: NodeId, followers: readonly Progress[]): Progress | undefined {
  for (const follower of followers) if (follower.id === id) return follower;
  return undefined;
}
