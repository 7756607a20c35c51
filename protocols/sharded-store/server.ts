/**
 * A server of the sharded store, as the coordinator of its clients' transactions. James Corbett and others, "Spanner: Google's
 * Globally-Distributed Database", 2012.
 *
 * The coordinator asks each group that has one of the keys to lock and read them. If all vote yes, it writes the decision to its own
 * group's log, and only then tells anybody. It keeps nothing else: a transaction without a decision is aborted when somebody asks about it
 * (presumed abort). Locks are held from the vote to the decision, which makes transactions strictly serializable.
 *
 *     group.ts    what a group replicates: shards, locks, decisions
 *     member.ts   a server in its group: Raft, inquiries, moving shards
 */

import type { Node, NodeId, Request } from "../../harness/protocol.ts";
import { type Command, type Decide, execute } from "./group.ts";
import { Member } from "./member.ts";
import type { Directory, Inquiry, Lists, Message, Outcome, Transaction, Vote } from "./messages.ts";

/** An attempt whose votes take longer is aborted. */
const voteMs = 400;

export interface Attempt {
  readonly txn: string;
  readonly request: Request<Transaction>;
  readonly participants: readonly number[];
  readonly votes: Map<number, Lists>;
  phase: "voting" | "deciding" | "backing off";
}

export class Server extends Member implements Node<Message, Transaction> {
  /** By client. */
  private readonly attempts = new Map<NodeId, Attempt>();
  /** A cache, which the votes of groups that no longer have a shard correct. */
  private directory: Directory = this.layout.directory;
  private count = 0;

  onRequest(request: Request<Transaction>): void {
    const home = this.layout.homeOf(request.client);
    if (home !== this.group) this.ctx.redirect(request, this.ctx.random.pick(this.membersOf(home)));
    else if (this.term === undefined) this.ctx.redirect(request, this.raft.node.leader);
    else if (request.serial > (this.attempts.get(request.client)?.request.serial ?? 0)) this.begin(request);
  }

  onMessage(from: NodeId, message: Message): void {
    if (this.raft.handleMessage(from, message) || this.term === undefined) return;
    if (message.type === "Vote") this.onVote(message);
    else if (message.type === "Inquiry") this.onInquiry(message);
    else this.propose(message);
  }

  /** Each attempt has a timer with the name of its client. */
  override onTimer(name: string, data?: unknown): void {
    const attempt = this.attempts.get(name);
    if (attempt === undefined) super.onTimer(name, data);
    else if (attempt.phase === "backing off" && this.term !== undefined) this.begin(attempt.request);
    else this.abandon(attempt);
  }

  private begin(request: Request<Transaction>): void {
    const earlier = this.attempts.get(request.client);
    if (earlier !== undefined) this.abandon(earlier);
    const txn = `${request.id} in term ${this.term}, attempt ${++this.count}`;
    const groupOf = (key: string): number => this.directory[this.layout.shardOf(key)]!.group;
    const participants = [...new Set(request.op.value.map(([, key]) => groupOf(key)))];
    this.attempts.set(request.client, { txn, request, participants, votes: new Map(), phase: "voting" });
    for (const group of participants) {
      const steps = request.op.value.filter(([, key]) => groupOf(key) === group);
      this.tell(group, { type: "Prepare", txn, coordinator: this.group, steps });
    }
    this.ctx.setTimer(request.client, voteMs);
  }

  private onVote(vote: Vote): void {
    const attempt = this.attemptOf(vote.txn);
    if (attempt?.phase !== "voting") return;
    if ("directory" in vote) {
      this.directory = this.directory.map((known, i) =>
        vote.directory[i]!.version > known.version ? vote.directory[i]! : known,
      );
      this.ctx.sometimes("transaction tried again");
      this.announce(attempt, "abort");
      attempt.phase = "backing off";
      this.ctx.setTimer(attempt.request.client, this.ctx.random.integer(5, 80));
      return;
    }
    attempt.votes.set(vote.group, vote.lists);
    if (attempt.votes.size < attempt.participants.length) return;
    if (attempt.participants.length > 1) this.ctx.sometimes("transaction across groups");
    attempt.phase = "deciding";
    const { answer } = execute(attempt.request.op.value, Object.assign({}, ...attempt.votes.values()) as Lists);
    this.decide(attempt, { type: "Decide", txn: attempt.txn, outcome: "commit", answer });
  }

  /** The decision goes through the client's Raft session, so at most one attempt at a request is ever decided. */
  protected decide({ request }: Attempt, op: Decide): void {
    const entry: Request<Command> = { ...request, op };
    this.raft.node.onRequest(entry);
  }

  /** `decided` is of another attempt if the session had an answer already. */
  protected override onDecided({ txn, asker }: Decide, decided: Decide): void {
    if (asker !== undefined) this.tell(asker, { type: "Decision", txn, outcome: decided.outcome });
    const attempt = asker === undefined ? this.attemptOf(txn) : undefined;
    if (attempt === undefined) return;
    this.announce(attempt, decided.txn === txn ? decided.outcome : "abort");
    this.ctx.reply(attempt.request, decided.outcome === "commit" ? decided.answer : false);
    this.abandon(attempt);
  }

  /** The abort goes through the log, because a commit of this or an earlier leader may be on its way there. */
  private onInquiry({ txn, group }: Inquiry): void {
    if (this.attemptOf(txn)?.phase === "voting") return;
    this.ctx.sometimes("participant inquired");
    this.propose({ type: "Decide", txn, outcome: "abort", asker: group });
  }

  /** Only an attempt whose commit was never proposed can be aborted without the log. */
  private abandon(attempt: Attempt): void {
    if (attempt.phase === "voting") this.announce(attempt, "abort");
    this.attempts.delete(attempt.request.client);
    this.ctx.cancelTimer(attempt.request.client);
  }

  private announce({ txn, participants }: Attempt, outcome: Outcome): void {
    for (const group of participants) this.tell(group, { type: "Decision", txn, outcome });
  }

  private attemptOf(txn: string): Attempt | undefined {
    return [...this.attempts.values()].find((attempt) => attempt.txn === txn);
  }
}
