/** The system around the job, such as Kafka: a partitioned input that can be read again, and an output with transactions. */

import { type Context, type Node, type NodeId, never, type Options, type Request } from "../../harness/protocol.ts";
import { hash } from "../load-balancer/index.ts";
import { Sessions, type StateMachine } from "../raft/index.ts";
import { WriteAheadLog } from "../storage/index.ts";
import type { Event, Message, Row, ToBroker } from "./messages.ts";

type Op = (Event & { readonly f: "emit" }) | { readonly f: "read" };

export type Entry =
  { readonly emit: Request<Op> } | { readonly preCommit: string; readonly rows: readonly Row[] } | { readonly commit: string };

const input: StateMachine<readonly Event[], Event> = {
  init: [],
  apply: (events, { key, value }) => [[...events, { key, value }], null],
  isRead: () => false,
};

export class Broker implements Node<ToBroker, Op> {
  private readonly ctx: Context<Message>;
  private readonly partitions: number;
  private readonly log: WriteAheadLog<Entry>;
  /** The events of all partitions. Sessions keep a client's retry from adding one twice. */
  private readonly input = new Sessions(input);
  private readonly transactions = new Map<string, readonly Row[]>();
  private readonly committed = new Set<string>();
  private readonly output: Row[] = [];

  constructor(ctx: Context<Message>, options: Options) {
    this.ctx = ctx;
    this.partitions = options["parallelism"] as number;
    this.log = new WriteAheadLog(ctx.disk);
  }

  onStart(): void {
    for (const entry of this.log.recover()) this.apply(entry);
  }

  onRequest(request: Request<Op>): void {
    if (request.op.f === "read") this.ctx.reply(request, [...this.output]);
    else {
      if (this.input.standing(request) === "new") this.record({ emit: request });
      if (this.input.standing(request) === "answered") this.ctx.reply(request, null);
    }
  }

  onMessage(from: NodeId, message: ToBroker): void {
    const { attempt, subtask } = message;
    switch (message.type) {
      case "Fetch": {
        // Producers partition differently from the job, so that events have to cross between subtasks.
        const events = this.input.state
          .filter(({ key }) => hash(`partition ${key}`) % this.partitions === subtask)
          .slice(message.offset);
        if (events.length > 0) this.ctx.send(from, { type: "Fetched", attempt, subtask, offset: message.offset, events });
        break;
      }
      case "PreCommit":
        if (!this.transactions.has(message.txn)) this.record({ preCommit: message.txn, rows: message.rows });
        this.ctx.send(from, { type: "PreCommitted", attempt, subtask, txn: message.txn });
        break;
      case "Commit":
        for (const txn of message.txns) if (!this.isCommitted(txn)) this.record({ commit: txn });
        this.ctx.send(from, { type: "Committed", attempt, subtask, txns: message.txns });
        break;
      default:
        never(message);
    }
  }

  /** A commit must be idempotent, as a restarted job cannot know whether it was made. */
  protected isCommitted(txn: string): boolean {
    return this.committed.has(txn);
  }

  private record(entry: Entry): void {
    this.log.force(entry);
    this.apply(entry);
  }

  private apply(entry: Entry): void {
    if ("emit" in entry) this.input.apply(entry.emit);
    else if ("preCommit" in entry) this.transactions.set(entry.preCommit, entry.rows);
    else {
      this.committed.add(entry.commit);
      this.output.push(...(this.transactions.get(entry.commit) ?? []));
    }
  }

  inspect(): unknown {
    return { events: this.input.state.length, rows: this.output.length };
  }
}
