/**
 * Two-phase commit: either all participants commit a transaction or none does.
 *
 * Gray, "Notes on Data Base Operating Systems" (1978); Bernstein, Hadzilacos, Goodman, "Concurrency Control and Recovery in Database Systems"
 * (1987), chapter 7, whose terms and rules AC1 to AC5 are used here. In the first phase the coordinator asks for votes; a participant that
 * votes yes promises to follow the decision. In the second phase it decides: commit if all voted yes, otherwise abort. A commit is logged
 * before it is sent, and sent until every participant has acknowledged it. Aborts are presumed (Mohan, Lindsay, Obermarck, TODS 1986): they
 * are not forced, acknowledged or repeated, because an inquiry about a transaction that has not committed is answered with abort. A
 * participant that has voted yes and receives no decision is in doubt and blocked. It asks the coordinator and the other participants
 * (cooperative termination, 7.4). Any of them that knows the outcome or has not voted can help; if all are in doubt, they wait for the
 * coordinator to return.
 *
 * Additions to the books' model: messages are lost and duplicated, so votes and acknowledgements are counted per node. A retried request is
 * the same transaction, because the start record in the log names its client and serial (the paper needs no such record). The paper's
 * read-only votes are not implemented: a participant may only leave and unlock with its vote if all participants already hold their locks,
 * and here they acquire them when they vote.
 */

import { type Context, type Node, type NodeId, never, type Options, type Request } from "../../harness/protocol.ts";
import type { Balances } from "../../harness/workloads/bank.ts";
import { WriteAheadLog } from "../storage/index.ts";
import {
  type Ack,
  type Inquire,
  type Message,
  type Op,
  type Outcome,
  type Result,
  splitWork,
  type Txn,
  type Vote,
} from "./messages.ts";

export interface Started {
  readonly kind: "started";
  readonly txn: Txn;
  readonly participants: readonly NodeId[];
  readonly client: NodeId;
  readonly serial: number;
}

export type Entry =
  | Started
  | { readonly kind: "committed"; readonly txn: Txn; readonly result: Result }
  | { readonly kind: "aborted"; readonly txn: Txn }
  /** All participants have acknowledged the commit. */
  | { readonly kind: "end"; readonly txn: Txn };

/** A transaction in its first phase. */
export interface Transaction {
  readonly txn: Txn;
  readonly request: Request<Op>;
  readonly participants: readonly NodeId[];
  /** The senders of yes votes. A duplicated message appears twice. */
  readonly yes: NodeId[];
  read: Balances;
}

/** A client's latest request and its result, if known. */
interface Session {
  readonly serial: number;
  readonly txn: Txn;
  result?: Result | "aborted";
}

export class Coordinator implements Node<Message, Op> {
  protected readonly ctx: Context<Message, Result>;
  private readonly voteTimeoutMs: number;
  private readonly resendMs: number;
  protected readonly log: WriteAheadLog<Entry>;
  /** The number of transactions so far, from which each gets its name. */
  private started = 0;
  protected readonly open = new Map<Txn, Transaction>();
  /**
   * Committed transactions with the participants that have not acknowledged yet. A transaction that is neither here nor open was
   * aborted or is forgotten.
   */
  protected readonly committed = new Map<Txn, readonly NodeId[]>();
  private readonly sessions = new Map<NodeId, Session>();

  constructor(ctx: Context<Message, Result>, options: Options) {
    this.ctx = ctx;
    this.voteTimeoutMs = Number(options["vote-timeout"]);
    this.resendMs = Number(options["re-send"]);
    this.log = new WriteAheadLog(ctx.disk);
  }

  /** Sends commits again, and aborts transactions that were started but not decided. */
  onStart(): void {
    const started = new Map<Txn, Started>();
    const outcomes = new Map<Txn, Outcome>();
    for (const entry of this.log.recover()) {
      const { txn } = entry;
      if (entry.kind === "started") {
        this.started += 1;
        started.set(txn, entry);
        this.sessions.set(entry.client, { serial: entry.serial, txn });
      } else if (entry.kind === "end") {
        this.committed.delete(txn);
      } else {
        const { client, participants } = started.get(txn)!;
        const commits = entry.kind === "committed";
        if (commits) this.committed.set(txn, participants);
        outcomes.set(txn, commits ? "commit" : "abort");
        this.setOutcome(client, txn, commits ? entry.result : "aborted");
      }
    }
    const transactionsWith = (outcome: Outcome): Txn[] => [...outcomes.keys()].filter((txn) => outcomes.get(txn) === outcome);
    this.ctx.fact("recovered", { prepared: [], committed: transactionsWith("commit"), aborted: transactionsWith("abort") });
    for (const [txn, { client, participants }] of started) {
      if (outcomes.has(txn)) continue;
      this.ctx.sometimes("aborted at recovery");
      this.logAbort(txn, client);
      this.ctx.broadcast({ type: "abort", txn }, participants);
    }
    this.resend();
  }

  // First phase.

  onRequest(request: Request<Op>): void {
    if (!this.isRetry(request)) this.start(request);
  }

  /** Whether this is a retry of the client's latest request, or an older one for which no client waits. */
  protected isRetry(request: Request<Op>): boolean {
    const session = this.sessions.get(request.client);
    if (session === undefined || request.serial > session.serial) return false;
    if (request.serial === session.serial && session.result !== undefined) {
      this.ctx.sometimes("retried request answered from the session");
      this.answer(request, session.result, "it was aborted");
    }
    return true;
  }

  private start(request: Request<Op>): void {
    this.started += 1;
    const txn = `t${this.started}`;
    const work = splitWork(request.op, this.ctx.nodes("participant"));
    const participants = [...work.keys()];
    const { client, serial } = request;
    this.open.set(txn, { txn, request, participants, yes: [], read: {} });
    this.sessions.set(client, { serial, txn });
    this.logStart({ kind: "started", txn, participants, client, serial });
    this.ctx.setTimer(`votes ${txn}`, this.voteTimeoutMs, txn);
    for (const [participant, part] of work) this.ctx.send(participant, { type: "prepare", txn, work: part, participants });
  }

  /** From now on, a retry of this request refers to this transaction. */
  protected logStart(started: Started): void {
    this.log.force(started);
  }

  onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case "vote":
        this.onVote(from, message);
        break;
      case "ack":
        this.onAck(from, message);
        break;
      case "inquire":
        this.onInquire(from, message);
        break;
      case "prepare":
      case "commit":
      case "abort":
        throw new Error(`${from} sent the coordinator a ${message.type}, which only participants are told`);
      default:
        never(message);
    }
  }

  private onVote(from: NodeId, { txn, yes, read }: Vote): void {
    const transaction = this.open.get(txn);
    if (transaction === undefined) return;
    if (!yes) {
      this.abort(transaction, `${from} voted no`);
      return;
    }
    transaction.yes.push(from);
    transaction.read = { ...transaction.read, ...read };
    if (this.isUnanimous(transaction)) this.commit(transaction);
  }

  protected isUnanimous({ participants, yes }: Transaction): boolean {
    return participants.every((participant) => yes.includes(participant));
  }

  /** A missing vote counts as no: until the decision, every node may abort. */
  private onVotesMissing(txn: Txn): void {
    const transaction = this.open.get(txn);
    if (transaction === undefined) return;
    this.ctx.sometimes("aborted by time-out");
    this.abort(transaction, "not everybody voted in time");
  }

  // Second phase.

  protected commit(transaction: Transaction): void {
    this.close(transaction);
    this.logCommit(transaction);
    this.sendCommit(transaction);
  }

  /** The commit point. */
  protected logCommit({ txn, request, participants, read }: Transaction): void {
    const result = request.op.f === "read" ? read : true;
    this.log.force({ kind: "committed", txn, result });
    this.ctx.fact("decided", { txn, outcome: "commit", participants });
    this.setOutcome(request.client, txn, result);
  }

  protected sendCommit({ txn, request, participants, read }: Transaction): void {
    if (this.committed.size === 0) this.ctx.setTimer("re-send", this.resendMs);
    this.committed.set(txn, participants);
    this.ctx.broadcast({ type: "commit", txn }, participants);
    this.answer(request, request.op.f === "read" ? read : true);
  }

  private abort(transaction: Transaction, reason: string): void {
    const { txn, request, participants } = transaction;
    this.close(transaction);
    this.logAbort(txn, request.client);
    this.ctx.broadcast({ type: "abort", txn }, participants);
    this.answer(request, "aborted", reason);
  }

  /** Not forced: a start record without a commit means the same. */
  private logAbort(txn: Txn, client: NodeId): void {
    this.log.append({ kind: "aborted", txn });
    this.ctx.fact("decided", { txn, outcome: "abort", participants: [] });
    this.setOutcome(client, txn, "aborted");
  }

  /** A transfer that was aborted returns false. A read that was aborted has no result, so it fails. */
  private answer(request: Request<Op>, result: Result | "aborted", reason = ""): void {
    if (result !== "aborted") this.ctx.reply(request, result);
    else if (request.op.f === "transfer") this.ctx.reply(request, false);
    else this.ctx.fail(request, reason);
  }

  protected close({ txn }: Transaction): void {
    this.open.delete(txn);
    this.ctx.cancelTimer(`votes ${txn}`);
  }

  /** If the client has sent another request since, this result is not needed. */
  private setOutcome(client: NodeId, txn: Txn, result: Result | "aborted"): void {
    const session = this.sessions.get(client);
    if (session?.txn === txn) session.result = result;
  }

  private onAck(from: NodeId, { txn }: Ack): void {
    const waiting = this.committed.get(txn)?.filter((participant) => participant !== from);
    if (waiting === undefined) return;
    this.committed.set(txn, waiting);
    if (waiting.length === 0) this.forget(txn);
  }

  /** Not forced: if the record is lost, the commit is sent and acknowledged again. */
  protected forget(txn: Txn): void {
    this.committed.delete(txn);
    this.log.append({ kind: "end", txn });
  }

  onTimer(name: string, data?: unknown): void {
    if (name === "re-send") this.resend();
    else this.onVotesMissing(data as Txn);
  }

  private resend(): void {
    for (const [txn, waiting] of this.committed) {
      this.ctx.sometimes("decision re-sent");
      this.ctx.broadcast({ type: "commit", txn }, waiting);
    }
    if (this.committed.size > 0) this.ctx.setTimer("re-send", this.resendMs);
  }

  // Termination and recovery.

  /** While votes are outstanding there is no answer yet; the participant will receive the decision. */
  protected onInquire(from: NodeId, { txn }: Inquire): void {
    if (this.open.has(txn)) return;
    const known = this.committed.has(txn);
    if (!known) this.ctx.sometimes("abort presumed");
    this.ctx.send(from, { type: known ? "commit" : "abort", txn });
  }

  inspect(): unknown {
    return {
      started: this.started,
      open: [...this.open.values()].map(({ txn, request, yes }) => ({ txn, request: request.id, yes: [...yes] })),
      committed: Object.fromEntries(this.committed),
    };
  }
}
