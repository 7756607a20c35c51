/** Mutants of client requests and reads. */

import type { Ms, Mutant, NodeId, Request } from "../../../harness/protocol.ts";
import type { AppendEntriesResponse } from "../messages.ts";
import { reachedBy } from "../quorum.ts";
import type { Standing } from "../sessions.ts";
import { defineMutant, MutantBase } from "./wrong.ts";

const leases = {
  scenario: "mutants/raft-leases.yaml",
  why: "a new leader must be elected and answer a write while the old one still serves reads: the old one must be unable to send, or be cut off from one server but not from the other",
};
const promises = {
  scenario: "mutants/raft-lease-promises.yaml",
  why: "the only server that can reach both the leader and a candidate must vote during the lease, and the candidate's log must be up to date",
};

class LocalReads extends MutantBase {
  protected override onRead(request: Request): void {
    this.ctx.reply(request, this.sessions.read(request.op));
  }
}

class ReadsBeforeNoOp extends MutantBase {
  protected override readIndex(): number {
    return this.commitIndex;
  }
}

class ReadsCountLateAnswers extends MutantBase {
  protected override roundReached(): number {
    return this.reached(({ id, round }) => (id === this.ctx.id || round > 0 ? Number.POSITIVE_INFINITY : 0));
  }
}

class NoSessions extends MutantBase {
  protected override standing(): Standing {
    return "new";
  }
}

class LeaseFromTheAnswer extends MutantBase {
  protected override holdsLease(): boolean {
    const now = this.ctx.elapsed();
    const lastContactAt = this.reached((server) =>
      server.id === this.ctx.id ? now : server.round > 0 ? server.lastContactAt : 0,
    );
    return !this.leaseVoid && now < lastContactAt + this.settings.lease;
  }
}

class LeaseOnTheWallClock extends MutantBase {
  private readonly began = new Map<Ms, Ms>();

  protected override nextRound(): void {
    super.nextRound();
    this.began.set(this.round, this.ctx.now());
  }
  protected override holdsLease(): boolean {
    const began = this.began.get(this.roundReached());
    return !this.leaseVoid && began !== undefined && this.ctx.now() < began + this.settings.lease;
  }
}

class LeaseKeptInTransfer extends MutantBase {
  protected override giveUpLease(): void {
    // Trusts the clock.
  }
}

class LeaseWithoutPromise extends MutantBase {
  protected override disregards(): boolean {
    return false;
  }
}

class PromiseForgotten extends MutantBase {
  protected override renewPromise(): void {
    // Does not wait after a restart.
  }
}

class RetriedReadTakesOldAnswers extends MutantBase {
  /** As in etcd, a round stands for the id of the last read that waited when it began. */
  private readonly contexts = new Map<Ms, string>();
  private readonly acks = new WeakMap<object, Set<NodeId>>();

  protected override nextRound(): void {
    super.nextRound();
    const last = this.reads.at(-1);
    if (last !== undefined) this.contexts.set(this.round, last.request.id);
  }
  protected override onAppendEntriesResponse(from: NodeId, response: AppendEntriesResponse): void {
    const at = this.reads.findIndex(({ request }) => request.id === this.contexts.get(response.round));
    const read = this.reads[at];
    if (read !== undefined && response.term === this.currentTerm) {
      const acks = this.acks.get(read) ?? new Set([this.ctx.id]);
      this.acks.set(read, acks.add(from));
      const isConfirmed = this.reached(({ id }) => Number(acks.has(id))) > 0;
      if (isConfirmed) this.reads = this.reads.map((each, i) => (i <= at ? { ...each, after: 0 } : each));
    }
    super.onAppendEntriesResponse(from, response);
  }
}

class ReadQuorumTooSmall extends MutantBase {
  protected override roundReached(): Ms {
    const roundOf = (server: NodeId): Ms =>
      server === this.ctx.id ? this.round : (this.followers.find(({ id }) => id === server)?.round ?? 0);
    const rounds = this.electorates().map((servers) => {
      const needed = Math.ceil(servers.length / 2) - 1;
      return needed === 0 ? this.round : reachedBy(needed, servers.map(roundOf));
    });
    return Math.min(...rounds);
  }
  /** Leases keep their majority. */
  protected override holdsLease(): boolean {
    const round = super.roundReached();
    return !this.leaseVoid && round > 0 && this.ctx.elapsed() < round + this.settings.lease;
  }
  /** The leader's own confirmation may be enough. */
  protected override onRead(request: Request): void {
    super.onRead(request);
    this.serveReads();
  }
}

class OnlyMemberNeverReads extends MutantBase {
  protected override serveReads(): void {
    if (!this.isOnlyVoter) super.serveReads();
  }
}

export const readsMutants: readonly Mutant[] = [
  defineMutant(
    "local-reads",
    "R12",
    "A leader answers reads from its own state without asking a majority, so one that was replaced without noticing returns stale values (Raft §8; Xline issue 870).",
    LocalReads,
  ),
  defineMutant(
    "reads-before-no-op",
    "R13",
    "A new leader uses its commitIndex as read index before its no-op is committed, and misses what its predecessor had already answered (thesis §6.4 step 1; TiKV issues 9239, 9351).",
    ReadsBeforeNoOp,
  ),
  defineMutant(
    "reads-count-late-answers",
    undefined,
    "Any response of the current term confirms a read, even one to a message that was sent before the read arrived (thesis §6.4 step 3).",
    ReadsCountLateAnswers,
    {
      scenario: "mutants/raft-late-answers.yaml",
      why: "a leader must receive nothing for longer than an election takes, still lead, and then get old responses first: this needs messages to it held back, and a leader that does not step down",
    },
  ),
  defineMutant(
    "no-sessions",
    "R23",
    "A retried request is applied again, so a client whose compare-and-set succeeded is told that it failed (Raft §8, thesis §6.3).",
    NoSessions,
  ),
  defineMutant(
    "lease-from-the-answer",
    "R14",
    "A lease is counted from when the responses arrived instead of when the requests were sent, so late responses make it too long (thesis §6.4.1; TiKV issue 964).",
    LeaseFromTheAnswer,
    leases,
  ),
  defineMutant(
    "lease-on-the-wall-clock",
    undefined,
    "A lease is measured on the wall clock. If that is set back, the lease lasts longer by as much (thesis §6.4.1 assumes bounded drift, which excludes jumps).",
    LeaseOnTheWallClock,
    {
      scenario: "mutants/raft-lease-on-the-wall-clock.yaml",
      why: "a wall clock must jump, which happens in only some runs of the general scenario",
    },
  ),
  defineMutant(
    "lease-kept-in-transfer",
    "R15",
    "A leader that has sent TimeoutNow still trusts its lease, but voters do not keep the promise in that election (openraft issue 1749, TiKV issue 4680).",
    LeaseKeptInTransfer,
    leases,
  ),
  defineMutant(
    "lease-without-promise",
    undefined,
    "The leader relies on a lease, but servers that follow it still vote for other candidates (thesis §6.4.1 depends on §4.2.3).",
    LeaseWithoutPromise,
    promises,
  ),
  defineMutant(
    "promise-forgotten",
    undefined,
    "A server votes right after a restart, although it may have promised the leader not to (thesis §6.4.1; the promise is in memory only).",
    PromiseForgotten,
    promises,
  ),
  defineMutant(
    "retried-read-takes-old-answers",
    undefined,
    "Responses name the read that they confirm by its id, which a retry uses again, so late responses to the first try confirm the retry and all reads queued before it (etcd issue 20418, etcd-io/raft pull request 397).",
    RetriedReadTakesOldAnswers,
  ),
  defineMutant(
    "read-quorum-too-small",
    undefined,
    "A leader leaves itself out of the number of confirmations that a read needs but counts its own, so a replaced leader in a minority returns stale values (openraft commit d60f1e85).",
    ReadQuorumTooSmall,
  ),
  defineMutant(
    "only-member-never-reads",
    undefined,
    "A leader counts the confirmations of a read only when another member responds, so the only member of a cluster answers no read (openraft commit 3e2446f7).",
    OnlyMemberNeverReads,
  ),
];
