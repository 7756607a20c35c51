/** Mutants of a lock in a replicated log. Each changes one decision. Ids such as L02 are rows of a catalogue of known bugs. */

import type { Ms, Mutant, NodeId, Request } from "../../harness/protocol.ts";
import { type CurrentOperation, mutantOf, type Stored, type Terms } from "../locking/index.ts";
import { ConsensusLockClient } from "./client.ts";
import { type Grant, type Rules, rules } from "./machine.ts";
import type { Acquire, Ask, LockOp } from "./messages.ts";
import { correctParts } from "./nodes.ts";
import { FencedResource } from "./resource.ts";
import { LockServer } from "./server.ts";

class ReplicasExpireByTheirClocks extends LockServer {
  private untilMs: Ms = 0;

  protected override rules(): Rules {
    return { ...rules, isFree: (state) => state.held === null || this.ctx.elapsed() >= this.untilMs };
  }
  protected override startLease(grant: Grant, op?: LockOp): void {
    this.untilMs = this.ctx.elapsed() + grant.leaseMs;
    super.startLease(grant, op);
  }
}

/** Puts a deadline, by the clock of the server that received the command, into the command. */
class ComparesTwoClocks extends LockServer {
  protected override onAsk(from: NodeId, ask: Ask): void {
    const op: LockOp & { readonly askedMs: Ms } = { ...ask.op, askedMs: this.ctx.elapsed() };
    super.onAsk(from, { ...ask, op });
  }
  protected override startLease({ leaseMs }: Grant, op?: LockOp & { readonly askedMs?: Ms }): void {
    const nowMs = this.ctx.elapsed();
    this.ctx.setTimer("lease", Math.max(0, (op?.askedMs ?? nowMs) + leaseMs - nowMs));
  }
}

class LeaseNotRestored extends LockServer {
  private started = false;

  override onStart(): void {
    super.onStart();
    this.started = true;
  }
  protected override startLease(grant: Grant, op?: LockOp): void {
    if (op !== undefined || !this.started) super.startLease(grant, op);
  }
}

class ExpiresWhoeverHolds extends LockServer {
  protected override rules(): Rules {
    return { ...rules, isOver: () => true };
  }
}

class ExpiresExtendedLeases extends LockServer {
  protected override rules(): Rules {
    return { ...rules, isOver: (held, { token }) => held.token === token };
  }
}

class CountsTokensInMemory extends LockServer {
  private tokens = 0;

  protected override rules(): Rules {
    return { ...rules, token: (_state, op) => (op as Acquire & { readonly token: number }).token };
  }
  protected override onAsk(from: NodeId, ask: Ask): void {
    if (ask.op.f !== "acquire") super.onAsk(from, ask);
    else super.onAsk(from, { ...ask, op: { ...ask.op, token: ++this.tokens } as Acquire });
  }
}

class TokenDiesWithTheLock extends LockServer {
  protected override rules(): Rules {
    return { ...rules, freed: () => ({ grants: 0, held: null }) };
  }
}

class SnapshotWithoutTheCount extends LockServer {
  protected override rules(): Rules {
    return { ...rules, saved: ({ held }) => ({ grants: held?.token ?? 0, held }) };
  }
}

class ReleasesWhoseverLock extends LockServer {
  protected override rules(): Rules {
    return { ...rules, mayRelease: () => true };
  }
}

class AnswersBeforeCommit extends LockServer {
  private sentAway = false;

  protected override onAsk(from: NodeId, ask: Ask): void {
    this.sentAway = false;
    super.onAsk(from, ask);
    if (this.sentAway || ask.op.f !== "acquire" || this.state.held !== null) return;
    this.ctx.send(from, { type: "answer", id: ask.id, result: { granted: this.state.grants + 1 } });
  }
  protected override onRedirected(request: Request<LockOp>, to: NodeId | undefined): void {
    this.sentAway = true;
    super.onRedirected(request, to);
  }
}

/** Treats every attempt as a new client with one request. */
class NoSessions extends LockServer {
  private tries = 0;

  protected override onAsk(from: NodeId, { id, op }: Ask): void {
    this.tries += 1;
    this.raft.onRequest({
      id: `${id} by ${from} at ${this.ctx.id}, ${this.tries}`,
      client: `${this.ctx.id} ${id} ${this.tries}`,
      serial: 1,
      op,
    });
  }
  protected override onAnswered(request: Request<LockOp>, result: unknown): void {
    super.onAnswered(this.originalRequest(request), result);
  }
  protected override onRedirected(request: Request<LockOp>, to: NodeId | undefined): void {
    super.onRedirected(this.originalRequest(request), to);
  }
  private originalRequest(request: Request<LockOp>): Request<LockOp> {
    const [id, rest] = request.id.split(" by ");
    return rest === undefined ? request : { ...request, id: id!, client: rest.slice(0, rest.indexOf(" ")) };
  }
}

class LooksAtItsOwnCopy extends LockServer {
  protected override onAsk(from: NodeId, ask: Ask): void {
    if (ask.op.f !== "holder") super.onAsk(from, ask);
    else this.ctx.send(from, { type: "answer", id: ask.id, result: this.state.held?.token ?? null });
  }
}

class CountsFromTheAnswer extends ConsensusLockClient {
  protected override handleGranted(current: CurrentOperation, terms: Terms): void {
    current.asked[terms.nth ?? 0] = this.ctx.elapsed();
    super.handleGranted(current, terms);
  }
  protected override handleExtended(current: CurrentOperation, nth: number): void {
    current.asked[nth] = this.ctx.elapsed();
    super.handleExtended(current, nth);
  }
}

class ComparesTokensAsText extends FencedResource {
  protected override isStale(token: number, newest: number): boolean {
    return String(token) < String(newest);
  }
}

class RefusesItsEqual extends FencedResource {
  protected override isStale(token: number, newest: number): boolean {
    return token <= newest;
  }
}

class ForgetsItsToken extends FencedResource {
  protected override recall(): Stored | undefined {
    const stored = super.recall();
    return stored && { ...stored, token: 0 };
  }
}

/** As in etcd, only the leader measures a lease, from when it has applied the entries of its predecessors. */
class OldLeaderExtends extends LockServer {
  /** While this server leads: the end of its log at its election. */
  private firstIndex: number | undefined;
  private isPromoted = false;
  private isExpired = false;

  override onMessage(from: NodeId, message: unknown): void {
    super.onMessage(from, message);
    this.lookAtTheRole();
  }
  override onTimer(name: string): void {
    if (name === "lease") this.isExpired = true;
    if (name !== "lease" || this.isPromoted) super.onTimer(name);
    this.lookAtTheRole();
  }
  private lookAtTheRole(): void {
    const { lastLogIndex, lastApplied } = this.raft.inspect() as { lastLogIndex: number; lastApplied: number };
    const wasPromoted = this.isPromoted;
    this.firstIndex = this.raft.leader === this.ctx.id ? (this.firstIndex ?? lastLogIndex) : undefined;
    this.isPromoted = this.firstIndex !== undefined && lastApplied >= this.firstIndex;
    if (this.isPromoted && !wasPromoted && this.state.held !== null) this.startLease(this.state.held);
  }
  protected override startLease(grant: Grant, op?: LockOp): void {
    this.isExpired = false;
    super.startLease(grant, op);
  }
  protected override onAsk(from: NodeId, ask: Ask): void {
    const { held } = this.state;
    if (this.isPromoted && !this.isExpired && ask.op.f === "extend" && held?.owner === ask.op.owner) {
      this.startLease(held);
      this.ctx.send(from, { type: "answer", id: ask.id, result: true });
    }
    super.onAsk(from, ask);
  }
}

/** As in etcd, a proposal fails during a transfer of leadership, and an election or an extension queues the lease again. */
class FailedExpiryNotRepeated extends LockServer {
  private failedInTerm: number | undefined;

  override onTimer(name: string): void {
    const { held } = this.state;
    if (name === "lease" && held !== null && this.hasFailed()) super.startLease(held);
    else super.onTimer(name);
  }
  private hasFailed(): boolean {
    const { currentTerm } = this.raft.inspect() as { currentTerm: number };
    if (this.raft.isTransferring) this.failedInTerm = currentTerm;
    return this.failedInTerm === currentTerm;
  }
  protected override startLease(grant: Grant, op?: LockOp): void {
    this.failedInTerm = undefined;
    super.startLease(grant, op);
  }
}

const mutant = mutantOf(correctParts);

const history = "mutants/lock-consensus-history.yaml";

export const mutants: readonly Mutant[] = [
  mutant(
    "replicas-expire-by-their-clocks",
    { server: ReplicasExpireByTheirClocks },
    "Each server checks its own clock when it applies an acquire, so the replicas disagree about the holder (a state machine that reads the time; Schneider 1990 forbids it).",
  ),
  mutant(
    "compares-two-clocks",
    { server: ComparesTwoClocks },
    "The deadline of a lease is computed by the server that received the command, and the next leader compares it with its own clock, so after a fail-over the lease ends too early (etcd's new leader renews all leases and stores the remaining time instead of a deadline).",
  ),
  mutant(
    "expires-whoever-holds",
    { server: ExpiresWhoeverHolds },
    "The command that ends a lease does not name the grant, so one that was proposed for an earlier lease or holder takes the lock from the current one.",
  ),
  mutant(
    "expires-extended-leases",
    { server: ExpiresExtendedLeases },
    "The command that ends a lease names the grant but not its extensions, so a former leader that did not see the latest one takes the lock from its holder (etcd issues 12528, 15247).",
  ),
  mutant(
    "tokens-in-memory",
    { server: CountsTokensInMemory },
    "The leader counts fencing tokens in its memory instead of in the log, so after a restart or under another leader, old tokens are issued again.",
  ),
  mutant(
    "token-dies-with-the-lock",
    { server: TokenDiesWithTheLock },
    "The grant counter is deleted when the lock becomes free, so the next holder gets the first token again (as with the version of a deleted key in etcd and ZooKeeper, used as a token).",
  ),
  mutant(
    "snapshot-without-the-count",
    { server: SnapshotWithoutTheCount },
    "A snapshot contains the holder but not the grant counter, so a server that starts from a snapshot without a holder issues old tokens again.",
  ),
  mutant(
    "release-by-anybody",
    { server: ReleasesWhoseverLock },
    "Any client can release the lock, so one that was paused beyond its lease releases that of the next holder (similar to zk-ruby #34).",
    "L02",
  ),
  mutant(
    "answers-before-commit",
    { server: AnswersBeforeCommit },
    "The lock is granted when the leader receives the command, not when it is committed. A leader that is cut off grants a lock that the others give to another client.",
  ),
  {
    ...mutant(
      "no-sessions",
      { server: NoSessions },
      "A retried command is executed again, so a client whose answer was lost in a fail-over finds the lock taken by itself (the example in Ongaro's thesis §6.3).",
      "R23",
    ),
    needs: {
      scenario: history,
      why: "a client that uses the lock waits until its own old lease has expired, and violates nothing; only the history of single commands shows the wrong holder",
    },
  },
  {
    ...mutant(
      "looks-at-its-own-copy",
      { server: LooksAtItsOwnCopy },
      "Any server answers queries for the holder from its own copy, which may be outdated (even a leader's, Xline #870).",
      "R12",
    ),
    needs: { scenario: history, why: "clients that use the lock never query the holder" },
  },
  mutant(
    "lease-from-the-answer",
    { client: CountsFromTheAnswer },
    "The client counts its lease from the arrival of the answer instead of from its request, so it still relies on the lock after another client has got it (Redlock's validity time; in Jepsen's test of etcd 3.4.3 a waiter acquired with an expired lease).",
    "L04",
  ),
  mutant(
    "tokens-compared-as-text",
    { resource: ComparesTokensAsText },
    "The resource compares tokens as text, where 10 sorts before 9.",
  ),
  mutant(
    "refuses-its-equal",
    { resource: RefusesItsEqual },
    "The resource requires a greater token for every write, so a holder whose answer was lost cannot retry.",
  ),
  mutant(
    "token-forgotten",
    { resource: ForgetsItsToken },
    "The resource keeps the newest token in memory only, so after a restart it accepts writes of old holders.",
  ),
  mutant(
    "lease-not-restored",
    { server: LeaseNotRestored },
    "A server that is sent a snapshot does not measure the lease in it, so while that server leads, the lock of a dead holder never expires (etcd pull request 4747).",
  ),
  mutant(
    "old-leader-extends",
    { server: OldLeaderExtends },
    "A leader confirms an extension without a majority, and its successor waits only one lease from its election, so a client that still reaches the old leader relies on a lock that another one gets (etcd pull request 4778; issue 15247, second part).",
  ),
  {
    ...mutant(
      "failed-expiry-not-repeated",
      { server: FailedExpiryNotRepeated },
      "A leader proposes the end of a lease only once, so if that proposal fails, the lock of a dead holder stays for as long as this server leads (etcd issue 10686).",
    ),
    needs: {
      scenario: "mutants/lock-consensus-failed-transfer.yaml",
      why: "a lease must end during a transfer that fails, and the same server must lead until the end",
    },
  },
];
