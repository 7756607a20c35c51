/**
 * A program that type-checked against 0.12.0: a unit test of an async node, with a hand-written context, disk and source of randomness.
 * It has no cast to one of seedquake's types, so a new required member breaks it. This file must keep compiling; never change it.
 */

import type { NodeContext, NodeHandlers } from "../../../hosts/common/maelstrom/node.ts";
import {
  type ClientContext,
  type Context,
  type Disk,
  type Log,
  type Node,
  type Protocol,
  quorum,
  type Random,
  type Request,
} from "../../../index.ts";

type Message = { type: "vote" };

function logOf<Entry>(entries: Entry[]): Log<Entry> {
  return {
    get length() {
      return entries.length;
    },
    get: (index) => entries[index],
    entries: () => [...entries],
    append: (entry) => void entries.push(entry),
    truncate: (length) => void entries.splice(length),
  };
}

function diskOf(records: Map<string, unknown>): Disk {
  return {
    read: <T>(name: string) => records.get(name) as T | undefined,
    write: (name, value) => void records.set(name, value),
    log: <Entry>() => logOf<Entry>([]),
    sync() {},
    async flush() {},
  };
}

const random: Random = { integer: (min) => min, real: () => 0, pick: (list) => list[0]!, shuffle: (list) => [...list] };

function contextOf(calls: string[]): Context {
  return {
    id: "n1",
    role: "server",
    peers: ["n2", "n3"],
    nodes: () => ["n1", "n2", "n3"],
    spares: [],
    disk: diskOf(new Map()),
    random,
    now: () => 0,
    elapsed: () => 0,
    send() {},
    broadcast() {},
    rpc: async (to) => JSON.parse(`{ "ok": ${to !== "n3"} }`),
    reply: (request, result) => void calls.push(`reply ${result} to ${request.client}`),
    fail() {},
    redirect() {},
    setTimer() {},
    cancelTimer() {},
    async sleep() {},
    log: (message: string, _data?: unknown) => void calls.push(`log ${message}`),
    fact: (name) => void calls.push(`fact ${name}`),
    sometimes() {},
    count() {},
    gauge() {},
    observe() {},
  };
}

export const clientContext: ClientContext = { ...contextOf([]), giveUp() {} };

function programContextOf(calls: string[]): NodeContext {
  const { id, peers, nodes, spares, send, broadcast, sleep, reply, fail, redirect, fact } = contextOf(calls);
  const log = (message: string, _data?: unknown): void => void calls.push(`log ${message}`);
  const rpc = async () => JSON.parse("null");
  return { id, peers, nodes, spares, send, broadcast, rpc, sleep, reply, fail, redirect, fact, log };
}

class Voter implements Node<Message> {
  private readonly ctx: Context;

  constructor(ctx: Context) {
    this.ctx = ctx;
  }

  async onRequest(request: Request): Promise<void> {
    const { ctx } = this;
    const calls = ctx.nodes().map((peer) => ctx.rpc(peer, { type: "vote" }, { timeoutMs: 200 }));
    const votes = await quorum(calls, { accept: (response) => response.ok });
    ctx.disk.write("votes", votes.length);
    await ctx.disk.flush();
    ctx.fact("elected");
    ctx.reply(request, ctx.disk.read<number>("votes"));
  }

  onMessage(): { ok: boolean } {
    return { ok: true };
  }
}

const protocol: Protocol = {
  name: "voters",
  description: "Each request collects a majority of votes.",
  transport: "datagram",
  roles: [{ name: "server", default: 3, min: 1 }],
  workloads: ["counter"],
  client: { target: "any", tryMs: 300, timeoutMs: 1_000, retry: false },
  tolerates: () => ({ wiped: 0 }),
  invariants: [],
  mutants: [],
  create: (ctx) => new Voter(ctx),
};

const echo = (ctx: NodeContext): NodeHandlers => ({
  onRequest(request) {
    ctx.log("echoing", request.op);
    ctx.reply(request, request.op);
  },
});

/** Gives one request to a protocol's node and one to a program's handlers, and returns what they did. */
export async function useHandWrittenContexts(): Promise<string[]> {
  const calls: string[] = [];
  const request: Request = { id: "o1", client: "c1", serial: 1, op: "hello" };
  await protocol.create(contextOf(calls), {}).onRequest?.(request);
  await echo(programContextOf(calls)).onRequest?.(request);
  return calls;
}
