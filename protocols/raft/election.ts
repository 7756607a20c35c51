/**
 * Leader election (§5.2) with the restriction that keeps committed entries (§5.4.1); pre-vote (thesis §9.6) and ignoring
 * candidates while a leader is alive (thesis §4.2.3).
 */

import type { Ms, NodeId } from "../../harness/protocol.ts";
import { allMembers, electorates, isMember } from "./configuration.ts";
import type { Message, PreVote, PreVoteResponse, RequestVote, RequestVoteResponse } from "./messages.ts";
import { majority } from "./quorum.ts";
import { Server } from "./server.ts";

export abstract class Election<State, Op> extends Server<State, Op> {
  /** The last message from a leader, or from a candidate that got this server's vote, and how long to wait after it. */
  private lastContactAt: Ms = 0;
  private timeout: Ms = 0;
  /** When the last message from a leader arrived. */
  private lastLeaderContactAt: Ms = Number.NEGATIVE_INFINITY;

  // Volatile state on candidates.
  private readonly votes = new Set<NodeId>();
  /** Servers that would vote for this one in the next term; undefined while no pre-vote is in progress. */
  private preVotes: Set<NodeId> | undefined;

  // ---- RequestVote ----------------------------------------------------------------------------------------------

  protected onRequestVote(from: NodeId, request: RequestVote): void {
    const granted = request.term === this.currentTerm && this.isFreeToVoteFor(from) && this.isUpToDate(request);
    if (granted) {
      if (this.votedFor === null) {
        this.votedFor = from;
        this.persistBallot();
      }
      this.lastContactAt = this.ctx.elapsed();
    }
    this.ctx.send(from, { type: "RequestVoteResponse", term: this.currentTerm, granted });
  }

  private isFreeToVoteFor(candidate: NodeId): boolean {
    return this.votedFor === null || this.votedFor === candidate;
  }

  /** §5.4.1: the later last term wins; with equal terms the longer log. */
  protected isUpToDate(candidate: RequestVote | PreVote): boolean {
    const { lastTerm } = this.log;
    if (candidate.lastLogTerm !== lastTerm) return candidate.lastLogTerm > lastTerm;
    return candidate.lastLogIndex >= this.log.lastIndex;
  }

  protected onRequestVoteResponse(from: NodeId, response: RequestVoteResponse): void {
    if (this.role !== "candidate" || response.term !== this.currentTerm || !response.granted) return;
    this.countVote(from);
  }

  /** A duplicated vote counts once. */
  protected countVote(from: NodeId): void {
    this.votes.add(from);
    if (!this.haveMajorities((servers) => this.votesOf(servers))) return;
    this.preVotes = undefined;
    this.becomeLeader();
  }

  /** How many of these servers have voted for this one. */
  protected votesOf(servers: readonly NodeId[]): number {
    return countVotes(servers, this.votes);
  }

  /** Whether a majority is counted; in joint consensus, a majority of the old and of the new members (§6). */
  private haveMajorities(voters: (servers: readonly NodeId[]) => number): boolean {
    for (const servers of this.electorates()) if (voters(servers) < this.quorum(servers.length)) return false;
    return true;
  }

  protected electorates(): readonly (readonly NodeId[])[] {
    return electorates(this.configurations.latest);
  }

  protected quorum(servers: number): number {
    return majority(servers);
  }

  // ---- Rules for servers: all -----------------------------------------------------------------------------------

  /** Follow: a higher term exists, or this server no longer leads. */
  protected becomeFollower(term: number): void {
    const led = this.role === "leader" ? this.currentTerm : undefined;
    this.role = "follower";
    this.noteLeader(undefined);
    this.preVotes = undefined;
    if (term > this.currentTerm) this.raiseTerm(term);
    if (led !== undefined) this.stopLeading(led);
  }

  /** A message from the leader of this term has arrived. */
  protected follow(leader: NodeId): void {
    this.lastContactAt = this.ctx.elapsed();
    this.lastLeaderContactAt = this.lastContactAt;
    this.noteLeader(leader);
    this.preVotes = undefined;
  }

  /**
   * While a leader is alive, a server ignores RequestVote and its term: the candidate was cut off or removed from the cluster
   * (§6). Leases rely on this as a promise: no other leader is elected in the meantime (thesis §6.4.1).
   */
  protected disregards(_from: NodeId, message: Message): boolean {
    return message.type === "RequestVote" && this.settings.stickyLeader && message.transfer !== true && this.isLeaderAlive();
  }

  private isLeaderAlive(): boolean {
    return this.role === "leader" || this.ctx.elapsed() - this.lastLeaderContactAt < this.settings.electionTimeout.min;
  }

  /** The promise to the leader (see disregards()) is not on disk, so after a restart the server keeps it for the full time. */
  protected renewPromise(): void {
    this.lastLeaderContactAt = this.ctx.elapsed();
  }

  // ---- Rules for servers: followers and candidates --------------------------------------------------------------

  protected resetElectionTimer(): void {
    const { min, max } = this.settings.electionTimeout;
    this.lastContactAt = this.ctx.elapsed();
    this.timeout = min + this.ctx.random.real() * (max - min);
    this.ctx.setTimer("election", this.timeout);
  }

  /**
   * A message from a leader only updates lastContactAt; the timer checks it when it fires. This saves setting a timer for every
   * heartbeat.
   */
  protected onElectionTimer(): void {
    if (this.role === "leader") return;
    const left = this.timeout - (this.ctx.elapsed() - this.lastContactAt);
    if (left >= 1) this.ctx.setTimer("election", left);
    else if (!this.mayStand()) this.resetElectionTimer();
    else if (this.settings.preVote) this.startPreVote();
    else this.startElection();
  }

  /**
   * Members may stand for election. So may a server that is being removed until it knows that the removal is committed: its log
   * may be the only one that is up to date (thesis §4.2.2).
   */
  protected mayStand(): boolean {
    const { latest, latestIndex, previous } = this.configurations;
    return isMember(this.ctx.id, latest) || (latestIndex > this.commitIndex && isMember(this.ctx.id, previous));
  }

  /** `transfer`: the leader asked for this election. */
  protected startElection(transfer = false): void {
    this.role = "candidate";
    this.noteLeader(undefined);
    this.preVotes = undefined;
    this.currentTerm += 1;
    this.votedFor = this.ctx.id;
    this.persistBallot();
    this.ctx.fact("term", { term: this.currentTerm });
    this.resetElectionTimer();
    this.votes.clear();
    this.countVote(this.ctx.id);
    if (this.isLeader) return;
    const { lastIndex, lastTerm } = this.log;
    const request: RequestVote = { type: "RequestVote", term: this.currentTerm, lastLogIndex: lastIndex, lastLogTerm: lastTerm };
    this.ctx.broadcast(transfer ? { ...request, transfer } : request, this.others());
  }

  /** Whether this server is the leader, as far as it knows. */
  get isLeader(): boolean {
    return this.role === "leader";
  }

  private others(): readonly NodeId[] {
    return [...allMembers(this.configurations.latest)].filter((id) => id !== this.ctx.id); // V8 filters frozen arrays slowly.
  }

  // ---- Pre-vote (thesis §9.6) -----------------------------------------------------------------------------------

  /**
   * Raises the term only if a majority would vote for this server, so a server that was cut off does not disturb the cluster when
   * it returns.
   */
  protected startPreVote(): void {
    this.noteLeader(undefined);
    this.resetElectionTimer();
    this.preVotes = new Set();
    this.countPreVote(this.ctx.id);
    if (this.preVotes === undefined) return;
    const { lastIndex, lastTerm } = this.log;
    this.ctx.broadcast(
      { type: "PreVote", term: this.currentTerm + 1, lastLogIndex: lastIndex, lastLogTerm: lastTerm },
      this.others(),
    );
  }

  protected onPreVote(from: NodeId, request: PreVote): void {
    const granted = request.term > this.currentTerm && !this.isLeaderAlive() && this.isUpToDate(request);
    this.ctx.send(from, { type: "PreVoteResponse", term: this.currentTerm, asked: request.term, granted });
  }

  protected onPreVoteResponse(from: NodeId, { asked, granted }: PreVoteResponse): void {
    if (this.preVotes === undefined || asked !== this.currentTerm + 1) return;
    if (granted) this.countPreVote(from);
    else this.ctx.sometimes("pre-vote refused");
  }

  private countPreVote(from: NodeId): void {
    const { preVotes } = this;
    preVotes?.add(from);
    if (preVotes !== undefined && this.haveMajorities((servers) => countVotes(servers, preVotes))) this.startElection();
  }

  protected abstract becomeLeader(): void;
  protected abstract stopLeading(term: number): void;
}

function countVotes(servers: readonly NodeId[], voters: ReadonlySet<NodeId>): number {
  let count = 0;
  for (const server of servers) if (voters.has(server)) count += 1;
  return count;
}
