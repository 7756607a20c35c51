/** The client library. It appends by trying until one try succeeds, so a record is in the file at least once (§3.3). */

import {
  type ClientContext,
  type ClientPolicy,
  type Node,
  type NodeId,
  never,
  type Options,
  type Request,
} from "../../harness/protocol.ts";
import type { FileRecord, Location, Message, Records, ToClient } from "./messages.ts";

type Op = { readonly f: "append"; readonly value: unknown } | { readonly f: "read" };

export class Client implements Node<ToClient, Op> {
  private readonly ctx: ClientContext<Message>;
  private readonly options: Options;
  private readonly policy: ClientPolicy;
  private request: Request<Op> | undefined;
  private tries = 0;
  /** The primary of the last chunk, kept until a try fails (§3.1). */
  private cached: { readonly chunk: number; readonly primary: NodeId } | undefined;
  private full = -1;
  // Of a read.
  private locations: readonly Location[] | undefined;
  private readonly data = new Map<number, Records>();

  constructor(ctx: ClientContext<Message>, options: Options, policy: ClientPolicy) {
    this.ctx = ctx;
    this.options = options;
    this.policy = policy;
  }

  onRequest(request: Request<Op>): void {
    this.request = request;
    this.data.clear();
    this.ctx.setTimer("give up", this.policy.timeoutMs);
    this.try();
  }

  onTimer(name: string): void {
    this.cached = undefined;
    if (name === "try") this.try();
    else this.ctx.giveUp(this.end(), `no answer within ${this.policy.timeoutMs} ms`, { timedOut: true });
  }

  private try(): void {
    const { ctx } = this;
    const master = ctx.nodes("master")[0]!;
    this.tries += 1;
    this.locations = undefined;
    ctx.setTimer("try", this.policy.tryMs);
    if (this.request!.op.f === "read") ctx.send(master, { type: "FindChunks", call: this.call });
    else if (this.cached === undefined) ctx.send(master, { type: "FindPrimary", call: this.call, full: this.full });
    else this.append();
  }

  private get call(): string {
    return `${this.request?.id} try ${this.tries}`;
  }

  private append(): void {
    const { id, op } = this.request!;
    const record: FileRecord = { id, value: op.f === "append" ? op.value : null };
    this.ctx.send(this.cached!.primary, { type: "Append", call: this.call, chunk: this.cached!.chunk, record });
  }

  onMessage(_from: NodeId, message: ToClient): void {
    if (message.call !== this.call) return;
    switch (message.type) {
      case "Primary":
        this.cached = message;
        this.append();
        break;
      case "ChunkFull":
        this.full = message.chunk;
        this.cached = undefined;
        this.try();
        break;
      case "Appended":
        this.ctx.reply(this.end(), null);
        break;
      case "Chunks":
        this.locations = message.locations;
        for (const { chunk, version, replicas } of message.locations)
          if (!this.data.has(chunk))
            this.ctx.send(this.ctx.random.pick(replicas), { type: "Read", call: this.call, chunk, version });
        this.answerIfRead();
        break;
      case "Data":
        this.data.set(message.chunk, message.records);
        this.answerIfRead();
        break;
      default:
        never(message);
    }
  }

  /** Readers skip padding, and tell duplicates by their ids (§2.7.2). */
  private answerIfRead(): void {
    if (!this.locations!.every(({ chunk }) => this.data.has(chunk))) return;
    const found = this.locations!.flatMap(({ chunk }) => this.data.get(chunk)!.flatMap((record) => record ?? []));
    const distinct = [...new Map(found.map((record) => [record.id, record])).values()];
    if (distinct.length < found.length) this.ctx.sometimes("record appended twice");
    const records = this.options["readers"] === "filter" ? distinct : found;
    this.ctx.reply(
      this.end(),
      records.map(({ value }) => value),
    );
  }

  private end(): Request<Op> {
    const request = this.request!;
    this.request = undefined;
    this.ctx.cancelTimer("try");
    this.ctx.cancelTimer("give up");
    return request;
  }
}
