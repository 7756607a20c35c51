/** A register on majorities with async handlers. It has a race across a flush, a correct counter, and a race that does no harm. */

import { faults } from "../../faults/index.ts";
import { type Context, type Node, type NodeId, type Protocol, quorum, type Request } from "../../protocol.ts";
import type { Catalogue } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";

type Cell = { readonly version: number; readonly writer: string; readonly value: number | null };
type Message = { readonly type: "query" } | { readonly type: "store"; readonly cell: Cell };
type Op = { readonly f: "read" } | { readonly f: "write"; readonly value: number };
type ReplicaContext = Context<Message, number | null, { query: Cell; store: true }>;

const isNewer = (a: Cell, b: Cell): boolean => (a.version === b.version ? a.writer > b.writer : a.version > b.version);

class Replica implements Node<Message, Op> {
  private readonly ctx: ReplicaContext;
  private readonly hasRace: boolean;
  private cell: Cell = { version: 0, writer: "", value: null };
  private issued = 0;
  private readonly statistics = { stores: 0 };

  constructor(ctx: ReplicaContext, hasRace: boolean) {
    this.ctx = ctx;
    this.hasRace = hasRace;
  }

  async onRequest(request: Request<Op>): Promise<void> {
    const { ctx, issued } = this;
    const cells = await quorum(ctx.nodes().map((peer) => ctx.rpc(peer, { type: "query" }, { timeoutMs: 200 })));
    let cell = cells.reduce((a, b) => (isNewer(b, a) ? b : a));
    if (request.op.f === "write") {
      // This is correct, because the counter is read again.
      this.issued = Math.max(issued, this.issued, cell.version) + 1;
      cell = { version: this.issued, writer: ctx.id, value: request.op.value };
    }
    await quorum(ctx.nodes().map((peer) => ctx.rpc(peer, { type: "store", cell }, { timeoutMs: 200 })));
    ctx.reply(request, request.op.f === "read" ? cell.value : null);
  }

  async onMessage(_from: NodeId, message: Message): Promise<Cell | true> {
    if (message.type === "query") return this.cell;
    if (!isNewer(message.cell, this.cell)) return true;
    const { stores } = this.statistics;
    await this.ctx.disk.flush();
    this.statistics.stores = stores + 1;
    if (this.hasRace || isNewer(message.cell, this.cell)) this.cell = message.cell;
    return true;
  }
}

/** It has the protocol "register". */
export function registerCatalogue(hasRace: boolean): Catalogue {
  const protocol: Protocol = {
    ...{ name: "register", description: "", transport: "datagram", workloads: ["register"], invariants: [], mutants: [] },
    roles: [{ name: "server", default: 3, min: 3 }],
    client: { target: "any", tryMs: 500, timeoutMs: 500, retry: false },
    tolerates: () => ({ wiped: 0 }),
    create: (ctx) => new Replica(ctx as ReplicaContext, hasRace),
  };
  return { protocols: [protocol], workloads, faults };
}

/** Eight clients, whose final requests race with each other. The plan is too short for that. */
export const racingClients = `
protocol: register
strategy: random
clients: 8
workload: { register: { operations: 6, within: 10s, mix: { read: 1, write: 1 }, final-reads: false } }
`;
