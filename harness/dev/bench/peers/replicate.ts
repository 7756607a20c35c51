/** A small replicated store with clients, timers and faults, as peers/replicate has it for madsim: a fixed leader commits what three of five nodes have. */

import type { Context, Node, NodeId, Protocol, Request } from "../../../protocol.ts";

type Op = { f: "read" | "write" | "cas"; key?: string; value?: number; from?: number | null; to?: number };
type Entry = { client: NodeId; serial: number; op: Op };
type Message =
  | { type: "beat"; commit: number }
  | { type: "append"; index: number; entries: readonly Entry[] }
  | { type: "ack"; length: number; beat: boolean };

class Leader implements Node<Message, Op> {
  private readonly ctx: Context<Message>;
  private readonly log: Entry[] = [];
  private readonly waiting = new Map<number, Request<Op>>();
  private readonly results: unknown[] = [];
  private readonly lengths = new Map<NodeId, number>();
  private readonly store = new Map<string, number>();
  private commit = 0;

  constructor(ctx: Context<Message>) {
    this.ctx = ctx;
  }

  onStart(): void {
    for (const peer of this.ctx.peers) this.lengths.set(peer, 0);
    this.beat();
  }

  onTimer(): void {
    this.beat();
  }

  private beat(): void {
    this.ctx.broadcast({ type: "beat", commit: this.commit });
    this.ctx.setTimer("beat", 50);
  }

  onRequest(request: Request<Op>): void {
    const { client, serial, op } = request;
    const at = this.log.findLastIndex((entry) => entry.client === client && entry.serial === serial);
    if (at >= 0) {
      if (at < this.commit) this.ctx.reply(request, this.results[at]);
      return;
    }
    const entry = { client, serial, op };
    this.log.push(entry);
    this.waiting.set(this.log.length - 1, request);
    this.ctx.broadcast({ type: "append", index: this.log.length - 1, entries: [entry] });
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.type !== "ack") return;
    this.lengths.set(from, message.length);
    if (message.beat && message.length < this.log.length)
      this.ctx.send(from, { type: "append", index: message.length, entries: this.log.slice(message.length) });
    const safe = [...this.lengths.values()].sort((a, b) => a - b)[this.lengths.size - 2]!;
    while (this.commit < safe) {
      const result = this.apply(this.log[this.commit]!.op);
      this.results.push(result);
      this.ctx.reply(this.waiting.get(this.commit)!, result);
      this.waiting.delete(this.commit++);
    }
  }

  private apply(op: Op): unknown {
    const key = op.key ?? "";
    const now = this.store.get(key) ?? null;
    if (op.f === "read") return now;
    if (op.f === "cas" && now !== op.from) return false;
    this.store.set(key, op.f === "cas" ? op.to! : op.value!);
    return op.f === "cas" ? true : null;
  }
}

class Follower implements Node<Message> {
  private readonly ctx: Context<Message>;
  private readonly log: Entry[] = [];
  private commit = 0;

  constructor(ctx: Context<Message>) {
    this.ctx = ctx;
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.type === "beat") {
      this.commit = Math.max(this.commit, message.commit);
      this.ctx.send(from, { type: "ack", length: this.log.length, beat: true });
    } else if (message.type === "append") {
      const have = this.log.length;
      if (message.index <= have) this.log.push(...message.entries.slice(have - message.index));
      this.ctx.send(from, { type: "ack", length: this.log.length, beat: false });
    }
  }
}

export const protocol: Protocol = {
  name: "replicate",
  description: "one leader that replicates writes to four followers",
  paper: "none",
  transport: "datagram",
  roles: [
    { name: "leader", default: 1, min: 1, max: 1 },
    { name: "follower", default: 4, min: 2 },
  ],
  workloads: ["key-value"],
  client: { target: "leader", tryMs: 300, timeoutMs: 5_000, retry: true, role: "leader" },
  tolerates: () => ({ wiped: 4 }),
  // A scenario must check something, and this costs nothing.
  invariants: [{ name: "nothing", states: "Nothing.", monitor: () => ({}) }],
  mutants: [],
  create: (ctx) => (ctx.role === "leader" ? new Leader(ctx as Context<Message>) : new Follower(ctx as Context<Message>)),
};

/** `judged`: with reads and compare-and-set too, and a check of linearizability. madsim only writes, and judges nothing. */
export const scenarioText = (judged: boolean): string => `
description: one leader replicates 60 operations in 10 s
protocol: replicate
strategy: random
clients: 4
workload:
  key-value: { operations: 60, within: 10s, keys: 3, mix: ${judged ? "{ read: 5, write: 3, cas: 2 }" : "{ write: 1 }"} }
network: { latency: 1ms..5ms, loss: 1% }
faults:
  - { partition: follower1, at: 1s..3s, for: 1s..2s }
  - { crash: follower2, at: 4s..6s, for: 200ms..1s }
check: [${judged ? "linearizable, invariants" : "nothing"}]
`;
