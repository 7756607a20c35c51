/**
 * A participant of two-phase commit: holds accounts, votes, and executes the decision.
 *
 * Only two kinds of records are forced to disk: yes votes and commits. A no vote or a received abort need not be, because a participant that
 * loses it is in the same state as before and gets the same answer again. An abort must be forced if another participant learned it from this
 * one.
 */

import { type Context, type Node, type NodeId, never, type Options } from "../../harness/protocol.ts";
import type { Balances } from "../../harness/workloads/bank.ts";
import { WriteAheadLog } from "../storage/index.ts";
import type { Decision, Inquire, Message, Outcome, Prepare, Txn, Work } from "./messages.ts";

/** The initial balance of every account, as the workload assumes. */
const initialBalance = 100;

/** A transaction for which this participant voted yes. Its accounts stay locked until the outcome is known. */
export interface Prepared extends Work {
  readonly participants: readonly NodeId[];
}

/** A commit record contains its changes, so the balances can be rebuilt from the commits. */
export type Entry =
  | ({ readonly kind: "prepared"; readonly txn: Txn } & Prepared)
  | { readonly kind: "committed"; readonly txn: Txn; readonly changes: Balances }
  | { readonly kind: "aborted"; readonly txn: Txn };

export class Participant implements Node<Message> {
  protected readonly ctx: Context<Message>;
  private readonly inDoubtMs: number;
  private readonly limitMs: number;
  private readonly cooperative: boolean;
  protected readonly log: WriteAheadLog<Entry>;
  /** The balances of all accounts that have changed. */
  private readonly balances = new Map<string, number>();
  protected readonly prepared = new Map<Txn, Prepared>();
  /**
   * Never discarded: a message about a transaction can arrive at any time, and a participant that forgot the outcome would vote
   * again.
   */
  protected readonly outcomes = new Map<Txn, Outcome>();

  constructor(ctx: Context<Message>, options: Options) {
    this.ctx = ctx;
    this.inDoubtMs = Number(options["in-doubt"]);
    this.limitMs = Number(options["in-doubt-limit"]);
    this.cooperative = options["cooperative"] === true;
    this.log = new WriteAheadLog(ctx.disk);
  }

  /** Locks the accounts of prepared transactions before anything else can happen, and asks for their outcomes. */
  onStart(): void {
    for (const entry of this.log.recover()) {
      if (entry.kind === "prepared") this.prepared.set(entry.txn, entry);
      else this.setOutcome(entry.txn, entry.kind === "committed" ? "commit" : "abort");
      if (entry.kind === "committed") this.apply(entry.changes);
    }
    const transactionsWith = (outcome: Outcome): Txn[] =>
      [...this.outcomes.keys()].filter((txn) => this.outcomes.get(txn) === outcome);
    const prepared = [...this.prepared.keys()];
    this.ctx.fact("recovered", { prepared, committed: transactionsWith("commit"), aborted: transactionsWith("abort") });
    for (const txn of prepared) this.onInDoubt(txn);
  }

  onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case "prepare":
        this.onPrepare(from, message);
        break;
      case "commit":
        this.onCommit(from, message);
        break;
      case "abort":
        this.onAbort(from, message);
        break;
      case "inquire":
        this.onInquire(from, message);
        break;
      case "vote":
      case "ack":
        throw new Error(`${from} sent a participant a ${message.type}, which only the coordinator is told`);
      default:
        never(message);
    }
  }

  // First phase.

  private onPrepare(from: NodeId, { txn, work, participants }: Prepare): void {
    if (this.outcomes.get(txn) === "commit") return;
    if (!this.prepared.has(txn) && !this.outcomes.has(txn)) {
      if (this.accepts(work)) this.prepare(txn, { ...work, participants });
      else this.refuse(txn);
    }
    this.vote(from, txn);
  }

  /** A transaction that cannot get its locks at once is refused. Nothing waits for a lock, so there are no deadlocks. */
  private accepts({ changes, reads }: Work): boolean {
    for (const holder of this.prepared.values()) if (this.conflicts(holder, { changes, reads })) return false;
    return Object.entries(changes).every(([account, change]) => this.balance(account) + change >= 0);
  }

  /** Shared locks for reads, exclusive ones for changes. */
  protected conflicts(holder: Work, other: Work): boolean {
    const writesAccount = (work: Work, account: string): boolean => Object.hasOwn(work.changes, account);
    return (
      [...Object.keys(other.changes), ...other.reads].some((account) => writesAccount(holder, account)) ||
      holder.reads.some((account) => writesAccount(other, account))
    );
  }

  /** The record is on disk before the vote is sent. */
  private prepare(txn: Txn, prepared: Prepared): void {
    this.prepared.set(txn, prepared);
    this.logPrepared(txn, prepared);
    this.ctx.fact("prepared", { txn, changes: prepared.changes, ...(this.limitMs > 0 && { limitMs: this.limitMs }) });
    this.setInDoubtTimer(txn);
  }

  protected logPrepared(txn: Txn, prepared: Prepared): void {
    this.log.force({ kind: "prepared", txn, ...prepared });
  }

  /** Not forced: only the coordinator learns of this abort, and it does not forget a no vote that it has received. */
  private refuse(txn: Txn): void {
    this.log.append({ kind: "aborted", txn });
    this.setOutcome(txn, "abort");
  }

  private vote(coordinator: NodeId, txn: Txn): void {
    const prepared = this.prepared.get(txn);
    if (prepared === undefined) this.ctx.sometimes("vote no");
    const read = Object.fromEntries((prepared?.reads ?? []).map((account) => [account, this.balance(account)]));
    this.ctx.send(coordinator, { type: "vote", txn, yes: prepared !== undefined, read });
  }

  // Second phase.

  /** If the transaction is no longer prepared, it was committed before and the acknowledgement was lost. */
  protected onCommit(from: NodeId, { txn }: Decision): void {
    this.markLearnedFromPeer(from, txn);
    this.commit(txn);
    this.acknowledge(txn);
  }

  protected commit(txn: Txn): void {
    const prepared = this.prepared.get(txn);
    if (prepared === undefined) return;
    const { changes } = prepared;
    this.log.force({ kind: "committed", txn, changes });
    this.apply(changes);
    this.setOutcome(txn, "commit");
    this.ctx.fact("committed", { txn });
  }

  /** Allows the coordinator to forget the transaction. */
  protected acknowledge(txn: Txn): void {
    this.ctx.send(this.coordinator(), { type: "ack", txn });
  }

  /** Not forced: if the record is lost, the participant is in doubt again, asks, and gets the same answer. */
  private onAbort(from: NodeId, { txn }: Decision): void {
    if (this.outcomes.has(txn)) return;
    this.markLearnedFromPeer(from, txn);
    this.abort(txn);
  }

  protected abort(txn: Txn): void {
    this.log.append({ kind: "aborted", txn });
    this.setOutcome(txn, "abort");
    this.ctx.fact("aborted", { txn });
  }

  // Termination.

  onTimer(_name: string, txn: unknown): void {
    if (this.prepared.has(txn as Txn)) this.onInDoubt(txn as Txn);
  }

  /** A yes vote cannot be withdrawn, so the participant asks the coordinator and every other participant for the outcome. */
  protected onInDoubt(txn: Txn): void {
    this.ctx.sometimes("in-doubt participant");
    const { participants } = this.prepared.get(txn)!;
    const others = this.cooperative ? participants.filter((participant) => participant !== this.ctx.id) : [];
    this.ctx.broadcast({ type: "inquire", txn }, [this.coordinator(), ...others]);
    this.setInDoubtTimer(txn);
  }

  /** Cooperative termination: a participant that knows the outcome reports it; one that has not voted yes aborts. */
  protected onInquire(from: NodeId, { txn }: Inquire): void {
    if (this.prepared.has(txn)) return;
    if (!this.outcomes.has(txn)) this.ctx.sometimes("aborted on being asked");
    if (this.outcomes.get(txn) !== "commit") this.abortDurably(txn);
    this.ctx.send(from, { type: this.outcomes.get(txn)!, txn });
  }

  /** The abort must be on disk before another participant acts on it, so that this one can never vote yes later. */
  protected abortDurably(txn: Txn): void {
    if (!this.outcomes.has(txn)) {
      this.log.append({ kind: "aborted", txn });
      this.setOutcome(txn, "abort");
    }
    this.log.force();
    this.ctx.fact("aborted", { txn });
  }

  private setInDoubtTimer(txn: Txn): void {
    this.ctx.setTimer(`in doubt ${txn}`, this.inDoubtMs, txn);
  }

  private setOutcome(txn: Txn, outcome: Outcome): void {
    this.prepared.delete(txn);
    this.outcomes.set(txn, outcome);
  }

  private apply(changes: Balances): void {
    for (const [account, change] of Object.entries(changes)) this.balances.set(account, this.balance(account) + change);
  }

  private balance(account: string): number {
    return this.balances.get(account) ?? initialBalance;
  }

  private coordinator(): NodeId {
    return this.ctx.nodes("coordinator")[0]!;
  }

  private markLearnedFromPeer(from: NodeId, txn: Txn): void {
    if (from !== this.coordinator() && this.prepared.has(txn)) this.ctx.sometimes("outcome learned from another participant");
  }

  inspect(): unknown {
    return { balances: Object.fromEntries(this.balances), inDoubt: [...this.prepared.keys()], decided: this.outcomes.size };
  }
}
