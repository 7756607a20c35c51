/** Mutants of leader election. */

import type { Mutant, NodeId, Request } from "../../../harness/protocol.ts";
import type { Message, PreVote, PreVoteResponse, RequestVote, RequestVoteResponse } from "../messages.ts";
import type { Ballot } from "../server.ts";
import { defineMutant, MutantBase } from "./wrong.ts";

const handsOver = { scenario: "raft-transfer-harsh.yaml", why: "only some runs of the general scenario transfer leadership" };

class VoteNotPersisted extends MutantBase {
  protected override persistBallot(): void {
    const ballot: Ballot = { term: this.currentTerm, votedFor: null };
    this.ctx.disk.write("ballot", ballot);
    this.ctx.disk.sync();
  }
}

class TermAndVoteApart extends MutantBase {
  private written: NodeId | null = null;

  protected override persistBallot(): void {
    this.written = null;
    this.ctx.disk.write("term", this.currentTerm);
    this.ctx.disk.write("votedFor", this.written);
    this.ctx.disk.sync();
  }
  override onMessage(from: NodeId, message: Message): void {
    super.onMessage(from, message);
    this.persistVote();
  }
  override onTimer(name: string): void {
    super.onTimer(name);
    this.persistVote();
  }
  private persistVote(): void {
    if (this.votedFor === this.written) return;
    this.written = this.votedFor;
    this.ctx.disk.write("votedFor", this.written);
    this.ctx.disk.sync();
  }
  protected override readBallot(): void {
    this.currentTerm = this.ctx.disk.read<number>("term") ?? 0;
    this.votedFor = this.ctx.disk.read<NodeId | null>("votedFor") ?? null;
    this.written = this.votedFor;
  }
}

class TermNotPersisted extends MutantBase {
  protected override persistTerm(): void {
    // The term reaches the disk with the next vote.
  }
}

class NoUpToDateCheck extends MutantBase {
  protected override isUpToDate(): boolean {
    return true;
  }
}

class CountsVoteMessages extends MutantBase {
  private messages = 0;

  protected override countVote(from: NodeId): void {
    this.messages = from === this.ctx.id ? 1 : this.messages + 1;
    super.countVote(from);
  }
  protected override votesOf(): number {
    return this.messages;
  }
}

class HalfIsAQuorum extends MutantBase {
  protected override quorum(servers: number): number {
    return Math.ceil(servers / 2);
  }
}

class PreVotesCounted extends MutantBase {
  protected override onPreVoteResponse(from: NodeId, response: PreVoteResponse): void {
    super.onPreVoteResponse(from, response);
    const { asked, granted } = response;
    if (granted && asked === this.currentTerm && this.role === "candidate") this.countVote(from);
  }
}

class TransfereeNotCompared extends MutantBase {
  protected override isUpToDate(candidate: RequestVote | PreVote): boolean {
    return (candidate.type === "RequestVote" && candidate.transfer === true) || super.isUpToDate(candidate);
  }
}

class VoteDeletedInItsTerm extends MutantBase {
  protected override becomeFollower(term: number): void {
    const { currentTerm } = this;
    super.becomeFollower(term);
    if (term !== currentTerm) return;
    this.votedFor = null;
    this.persistBallot();
  }
}

class PreVoteHidesTheTerm extends MutantBase {
  override onMessage(from: NodeId, message: Message): void {
    const hides = message.type === "PreVoteResponse" && message.term > this.currentTerm;
    super.onMessage(from, hides ? { ...message, term: this.currentTerm } : message);
  }
}

class OldVotesCounted extends MutantBase {
  protected override onRequestVoteResponse(from: NodeId, response: RequestVoteResponse): void {
    super.onRequestVoteResponse(from, { ...response, term: this.currentTerm });
  }
}

class OwnVoteNotRecorded extends MutantBase {
  protected override persistBallot(): void {
    if (this.votedFor === this.ctx.id) this.votedFor = null;
    super.persistBallot();
  }
}

class TransferOutlivesTheTerm extends MutantBase {
  private inProgress = false;

  protected override stopLeading(term: number): void {
    if (this.transfer?.asked === false) this.inProgress = true;
    super.stopLeading(term);
  }
  protected override transferLeadership(to: NodeId): void {
    if (!this.inProgress) super.transferLeadership(to);
  }
  protected override onWrite(request: Request): void {
    if (this.inProgress) this.waitingForLeader.set(request.id, request);
    else super.onWrite(request);
  }
}

class TransferNeverGivenUp extends MutantBase {
  protected override onHeartbeat(): void {
    if (this.transfer !== undefined) this.transfer = { ...this.transfer, beganAt: Number.POSITIVE_INFINITY };
    super.onHeartbeat();
  }
}

/** As in etcd, the first answer of a server stands until the tally is reset, and a majority of refusals resets it. */
class RefusalsOutliveTheElection extends MutantBase {
  private readonly refused = new Set<NodeId>();

  protected override startElection(transfer = false): void {
    this.refused.clear();
    super.startElection(transfer);
  }
  protected override onRequestVoteResponse(from: NodeId, response: RequestVoteResponse): void {
    if (response.term === this.currentTerm && !response.granted) this.refused.add(from);
    if (this.refused.size >= this.quorum(this.configurations.latest.servers.length)) this.refused.clear();
    super.onRequestVoteResponse(from, response);
  }
  protected override onPreVoteResponse(from: NodeId, response: PreVoteResponse): void {
    if (this.role !== "candidate" || !this.refused.has(from)) super.onPreVoteResponse(from, response);
  }
}

class PreVoteDeletesTheVote extends MutantBase {
  protected override startPreVote(): void {
    this.votedFor = null;
    this.persistBallot();
    super.startPreVote();
  }
}

class OlderLeaderNotTold extends MutantBase {
  protected override obeys(leader: NodeId, term: number, index: number): boolean {
    const { preVote, checkQuorum } = this.settings;
    if (preVote && !checkQuorum && this.isOutdated(term)) return false;
    return super.obeys(leader, term, index);
  }
}

class RequestsPutOffTheElection extends MutantBase {
  override onRequest(request: Request): void {
    if (this.role === "follower") this.resetElectionTimer();
    super.onRequest(request);
  }
}

class LogsComparedAsVectors extends MutantBase {
  protected override isUpToDate({ lastLogTerm, lastLogIndex }: RequestVote | PreVote): boolean {
    return lastLogTerm >= this.log.lastTerm && lastLogIndex >= this.log.lastIndex;
  }
}

class OnlyMemberNeverWins extends MutantBase {
  private isResponse = false;

  protected override countVote(from: NodeId): void {
    this.isResponse = from !== this.ctx.id;
    super.countVote(from);
  }
  protected override votesOf(servers: readonly NodeId[]): number {
    return this.isResponse ? super.votesOf(servers) : 0;
  }
}

/** As in openraft, a refusal tells the candidate how the two logs compare. */
class CandidateCarriesOn extends MutantBase {
  private stoodIn = 0;

  protected override startElection(transfer = false): void {
    this.stoodIn = this.currentTerm + 1;
    super.startElection(transfer);
  }
  protected override onRequestVote(from: NodeId, request: RequestVote): void {
    const refusal = { type: "RequestVoteResponse", term: this.currentTerm, granted: false, upToDate: true } as const;
    if (request.term < this.currentTerm && this.isUpToDate(request)) this.ctx.send(from, refusal);
    else super.onRequestVote(from, request);
    if (this.role === "candidate" && this.votedFor === from) this.becomeFollower(this.currentTerm);
  }
  override onMessage(from: NodeId, message: Message): void {
    if (this.role === "candidate" && "upToDate" in message && message.term > this.currentTerm) this.raiseTerm(message.term);
    super.onMessage(from, message);
  }
  protected override onRequestVoteResponse(from: NodeId, response: RequestVoteResponse): void {
    if (response.term === this.stoodIn) super.onRequestVoteResponse(from, { ...response, term: this.currentTerm });
  }
}

export const electionMutants: readonly Mutant[] = [
  defineMutant(
    "vote-not-persisted",
    "R02",
    "votedFor is kept in memory only, so a server that restarts can vote twice in one term (Raft Figure 2, persistent state).",
    VoteNotPersisted,
    {
      scenario: "mutants/raft-vote-not-persisted.yaml",
      why: "two candidates of the same term must ask the same server, which crashes and restarts in between: this needs slow elections and fast restarts",
    },
  ),
  defineMutant(
    "term-and-vote-apart",
    "R03",
    "Term and vote are two records, and the vote is written after the response was sent: a crash in between forgets it (hashicorp/raft issue 661).",
    TermAndVoteApart,
    {
      scenario: "mutants/raft-vote-not-persisted.yaml",
      why: "as for vote-not-persisted, and the crash must come right after the response",
    },
  ),
  defineMutant(
    "term-not-persisted",
    "R04",
    "A server that learns of a higher term keeps it in memory only: after a restart it is back in the old term and follows the old leader again (folklore; seen in a small key-value store).",
    TermNotPersisted,
  ),
  defineMutant(
    "no-up-to-date-check",
    "R07",
    "A server votes for candidates whose log is behind its own, so the new leader may lack committed entries (Raft §5.4.1).",
    NoUpToDateCheck,
  ),
  defineMutant(
    "votes-counted-as-messages",
    "R09",
    "A vote that the network duplicates counts twice (found by fuzzing akka-raft, Scott 2015).",
    CountsVoteMessages,
  ),
  defineMutant(
    "half-is-a-quorum",
    "R34",
    "With an even number of servers, half of them count as a majority (raft-java issue 21).",
    HalfIsAQuorum,
    {
      scenario: "mutants/raft-half-is-a-quorum.yaml",
      why: "needs an even number of servers; the general scenario has five",
    },
  ),
  defineMutant(
    "pre-votes-counted",
    undefined,
    "A late pre-vote counts as a vote, although the voter promised nothing and may vote for another server in that term (thesis §9.6; etcd uses different message types for the two).",
    PreVotesCounted,
    { scenario: "raft-transfer-harsh.yaml", why: "only some runs of the general scenario use pre-vote" },
  ),
  defineMutant(
    "transferee-not-compared",
    undefined,
    "Servers vote for a candidate that the leader chose without comparing logs, although that candidate may have been asked long ago (thesis §3.10: the rest is an ordinary election).",
    TransfereeNotCompared,
    { scenario: "raft-transfer-harsh.yaml", why: "only some runs of the general scenario transfer leadership" },
  ),
  defineMutant(
    "vote-deleted-in-its-term",
    undefined,
    "A candidate or leader that becomes a follower without a new term deletes its vote, and can vote for another server in the same term (etcd issue 2461).",
    VoteDeletedInItsTerm,
  ),
  defineMutant(
    "pre-vote-hides-the-term",
    undefined,
    "A server whose pre-vote is refused does not adopt the higher term in the answer, so servers with longer logs and servers with higher terms refuse each other for ever (openraft issue 1796, etcd issue 8243).",
    PreVoteHidesTheTerm,
  ),
  defineMutant(
    "old-votes-counted",
    undefined,
    "A candidate counts a late vote of an earlier term, although the voter may have chosen another server in this one (little-raft issue 44).",
    OldVotesCounted,
  ),
  defineMutant(
    "own-vote-not-recorded",
    undefined,
    "A candidate counts its own vote without recording it, so it can also vote for a rival in the same term (nebula pull request 3415).",
    OwnVoteNotRecorded,
  ),
  defineMutant(
    "transfer-outlives-the-term",
    undefined,
    "A leader that steps down while its chosen successor catches up never ends that transfer. When it leads again, it accepts no writes (hashicorp/raft issue 696).",
    TransferOutlivesTheTerm,
    handsOver,
  ),
  defineMutant(
    "transfer-never-given-up",
    undefined,
    "A transfer of leadership has no time limit, so a leader whose successor does not take over goes on leading without accepting writes (openraft issue 1747, hashicorp/raft pull request 493).",
    TransferNeverGivenUp,
    handsOver,
  ),
  defineMutant(
    "refusals-outlive-the-election",
    undefined,
    "A candidate keeps the refusals of its last election when it starts a pre-vote, so after a split vote a bare majority never elects a leader (etcd pull request 8346).",
    RefusalsOutliveTheElection,
  ),
  defineMutant(
    "pre-vote-deletes-the-vote",
    undefined,
    "A server deletes its vote when it starts a pre-vote, although its term stays the same, so it can vote twice in that term (canonical/raft issue 196).",
    PreVoteDeletesTheVote,
  ),
  defineMutant(
    "older-leader-not-told",
    undefined,
    "With pre-vote but without check-quorum, a server drops messages of a leader with a lower term unanswered, so it can neither follow that leader nor replace it (etcd-io/raft commit 3c7359d).",
    OlderLeaderNotTold,
  ),
  defineMutant(
    "requests-put-off-the-election",
    undefined,
    "Every client request restarts a follower's election timeout, so a dead leader is not replaced while clients keep asking (hashicorp/raft commit bfc1fc9).",
    RequestsPutOffTheElection,
  ),
  defineMutant(
    "logs-compared-as-vectors",
    undefined,
    "A voter requires both the last term and the last index of a candidate to reach its own, so a server with a later log and one with a longer log refuse each other for ever (openraft commit a48a3282).",
    LogsComparedAsVectors,
  ),
  defineMutant(
    "only-member-never-wins",
    undefined,
    "A candidate looks for a majority only when a response arrives, so the only member of a cluster is never elected (etcd-io/raft commit 797b167, openraft commit 86e2ccd0).",
    OnlyMemberNeverWins,
  ),
  defineMutant(
    "candidate-carries-on-in-a-higher-term",
    undefined,
    "A candidate that is refused by a server with a higher term but no better log adopts that term and stays a candidate, so the votes of its own term make it the leader of another (openraft commit 4015cc38).",
    CandidateCarriesOn,
    {
      scenario: "mutants/raft-rival-candidates.yaml",
      why: "a rival must be two terms ahead without the voters knowing it, and its refusal must arrive before their votes",
    },
  ),
];
