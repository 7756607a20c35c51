/** CASPaxos with synchronous handlers: the same messages, timeouts, retries and state as protocols/caspaxos/, but without promises. */

import { apply } from "../../../../protocols/caspaxos/caspaxos.ts";
import {
  type Accepted,
  emptySlot,
  type Message,
  type Promised,
  type Refused,
  type Result,
  type Slot,
} from "../../../../protocols/caspaxos/messages.ts";
import type { Context, Node, NodeId, Request } from "../../../protocol.ts";
import type { RegisterOp } from "../../../workloads/read-write-cas.ts";

type Response = Promised | Accepted | (Refused & { readonly ballot: number; readonly of: Message["type"] });

interface Round {
  readonly request: Request<RegisterOp>;
  readonly number: number;
  phase: Message["type"];
  readonly granted: Set<NodeId>;
  readonly refused: Set<NodeId>;
  newest?: Promised;
  result?: Result | undefined;
}

export class Twin implements Node<Message | Response, RegisterOp> {
  private readonly ctx: Context<Message | Response, Result>;
  private readonly slots: Record<string, Slot> = {};
  private readonly rounds = new Map<number, Round>();
  private highest = 0;

  constructor(ctx: Context<Message | Response, Result>) {
    this.ctx = ctx;
  }

  inspect(): unknown {
    return this.slots;
  }

  onRequest(request: Request<RegisterOp>, number = 1): void {
    const { ctx } = this;
    const key = request.op.key ?? "register";
    const highest = Math.max(this.highest, this.slots[key]?.promised ?? 0);
    const ballot = (Math.floor(highest / 100) + 1) * 100 + ctx.nodes().indexOf(ctx.id) + 1;
    this.highest = ballot;
    this.rounds.set(ballot, { request, number, phase: "prepare", granted: new Set(), refused: new Set() });
    this.ask({ type: "prepare", key, ballot });
  }

  onTimer(name: string, data: unknown): void {
    if (name.startsWith("round")) this.retry(data as number);
    else {
      const { request, number } = data as Round;
      this.onRequest(request, number);
    }
  }

  onMessage(from: NodeId, message: Message | Response): void {
    if (message.type === "prepare" || message.type === "accept") {
      this.ctx.send(from, this.vote(message));
      return;
    }
    const round = this.rounds.get(message.ballot);
    const phase = message.type === "refused" ? message.of : message.type === "promised" ? "prepare" : "accept";
    if (round?.phase !== phase || round.granted.has(from) || round.refused.has(from)) return;
    const half = this.ctx.nodes().length / 2;
    if (message.type === "refused") {
      this.highest = Math.max(this.highest, message.promised);
      if (round.refused.add(from).size >= half) this.retry(message.ballot);
      return;
    }
    if (message.type === "promised" && message.accepted > (round.newest?.accepted ?? -1)) round.newest = message;
    if (round.granted.add(from).size > half) this.advance(round, message);
  }

  private advance(round: Round, { key, ballot }: Promised | Accepted): void {
    if (round.phase === "accept") {
      this.end(ballot);
      if (round.result !== undefined) this.ctx.reply(round.request, round.result);
      return;
    }
    const { state, result } = apply(round.newest!.state, round.request);
    round.phase = "accept";
    round.result = result;
    round.granted.clear();
    round.refused.clear();
    this.ask({ type: "accept", key, ballot, state });
  }

  private ask(message: Message): void {
    this.ctx.broadcast(message, this.ctx.nodes());
    this.ctx.setTimer(`round ${message.ballot}`, 100, message.ballot);
  }

  private end(ballot: number): void {
    this.rounds.delete(ballot);
    this.ctx.cancelTimer(`round ${ballot}`);
  }

  private retry(ballot: number): void {
    const { request, number } = this.rounds.get(ballot)!;
    this.end(ballot);
    if (number < 6)
      this.ctx.setTimer(`retry ${ballot}`, this.ctx.random.integer(0, 10 * number), { request, number: number + 1 });
  }

  private vote(message: Message): Response {
    const { type, key, ballot } = message;
    const slot = this.slots[key] ?? this.ctx.disk.read<Slot>(key) ?? emptySlot;
    const { promised, accepted, state } = slot;
    if (type === "prepare" ? ballot <= promised : ballot < promised) return { type: "refused", promised, ballot, of: type };
    this.slots[key] =
      type === "prepare" ? { ...slot, promised: ballot } : { promised: ballot, accepted: ballot, state: message.state };
    this.ctx.disk.write(key, this.slots[key]);
    this.ctx.disk.sync();
    return type === "prepare" ? { type: "promised", key, ballot, accepted, state } : { type: "accepted", key, ballot };
  }
}
