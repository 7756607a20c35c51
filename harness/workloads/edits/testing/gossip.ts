/** A small sync engine as a protocol, with switches for its bugs. Each replica keeps a log of edits on its disk, and sends it to all others. */

import { faults } from "../../../faults/index.ts";
import type { Context, CustomEdits, EditOperation, Node, Protocol, Request } from "../../../protocol.ts";
import { edits } from "../index.ts";

export type Bug =
  | "sends-once"
  | "forgets-removals"
  | "shows-twice"
  | "invents"
  | "never-sends"
  | "n2-is-silent"
  | "all-are-silent"
  | "n2-falls-silent"
  | "n2-hangs-in-an-edit"
  | "n2-reads-slowly"
  | "keeps-order-of-arrival"
  | "reads-a-constant"
  | "n2-refuses"
  | "n2-goes-deaf"
  | "n2-goes-deaf-late"
  | "finds-nothing";

export interface Traits {
  readonly bug?: Bug;
  /** It writes an edit to its disk this long after its response, and sends only what it has written. */
  readonly savesAfterMs?: number;
  /** It has custom edits, which append to a text, and a read returns that text. */
  readonly hasText?: boolean;
}

/** "+amberFox" or "-amberFox". */
type Entry = string;

class Replica implements Node<{ readonly entries: readonly Entry[] }, EditOperation> {
  private entries: Entry[] = [];
  readonly #ctx: Context;
  #editsAsked = 0;
  readonly #traits: Traits;

  constructor(ctx: Context, traits: Traits) {
    this.#ctx = ctx;
    this.#traits = traits;
  }

  get customEdits(): CustomEdits {
    const append = (word: string): string => {
      this.edit(`+${word}`);
      return `append ${word}`;
    };
    if (this.#traits.hasText !== true) return {};
    return {
      never: { weight: 0, make: () => "never" },
      ...(this.#traits.bug === "finds-nothing" && { erase: { make: () => undefined } }),
      append: { make: (choose) => append(`${choose.word}${choose.integer(0, 9)}`) },
    };
  }

  onStart(): void {
    this.entries = [...(this.#ctx.disk.read<Entry[]>("entries") ?? [])];
    this.#ctx.setTimer("send", 500);
  }

  onRequest(request: Request<EditOperation>): void {
    const { op } = request;
    const { bug } = this.#traits;
    if (bug === "all-are-silent" || (bug === "n2-is-silent" && this.#ctx.id === "n2")) return;
    if (bug === "n2-falls-silent" && this.#ctx.id === "n2" && this.#ctx.elapsed() > 8_000) return;
    if (bug === "n2-hangs-in-an-edit" && this.#ctx.id === "n2") {
      if (op.f !== "read") this.#editsAsked++;
      if (this.#editsAsked > 1) return;
    }
    if (bug === "n2-reads-slowly" && this.#ctx.id === "n2" && op.f === "read")
      return void this.#ctx.setTimer(`read ${request.id}`, 30_000, request);
    if (bug === "n2-refuses" && this.#ctx.id === "n2" && op.f !== "read") return void this.#ctx.fail(request, "no");
    if (bug === "finds-nothing" && op.f === "remove") return void this.#ctx.reply(request, false);
    if (op.f !== "read") this.edit(`${op.f === "add" ? "+" : "-"}${op.item}`);
    this.#ctx.reply(request, op.f === "read" ? this.read() : null);
  }

  onMessage(_from: string, { entries }: { readonly entries: readonly Entry[] }): void {
    const deafFromMs = { "n2-goes-deaf": 9_000, "n2-goes-deaf-late": 100_000 }[this.#traits.bug as string];
    if (this.#ctx.id === "n2" && this.#ctx.elapsed() >= (deafFromMs ?? Number.POSITIVE_INFINITY)) return;
    const news = entries.filter((entry) => !this.entries.includes(entry));
    this.entries.push(...news);
    if (news.length > 0) this.save();
  }

  onTimer(name: string, data: unknown): void {
    const ctx = this.#ctx;
    const { bug } = this.#traits;
    if (name.startsWith("read ")) return void ctx.reply(data as Request, this.read());
    if (name !== "send") {
      this.save();
      return;
    }
    if (bug !== "sends-once" && bug !== "never-sends") ctx.broadcast({ entries: ctx.disk.read("entries") ?? [] });
    ctx.setTimer("send", 2_000);
  }

  private edit(entry: Entry): void {
    const { bug, savesAfterMs } = this.#traits;
    if (bug === "forgets-removals" && entry.startsWith("-"))
      this.entries = this.entries.filter((one) => one !== `+${entry.slice(1)}`);
    else this.entries.push(entry);
    if (savesAfterMs === undefined) this.save();
    else this.#ctx.setTimer(`save ${entry}`, savesAfterMs);
    if (bug === "sends-once") this.#ctx.broadcast({ entries: [entry] });
  }

  private save(): void {
    this.#ctx.disk.write("entries", [...this.entries]);
    this.#ctx.disk.sync();
  }

  private read(): unknown {
    const { bug, hasText } = this.#traits;
    const items = this.entries.flatMap((one) =>
      one[0] === "+" && !this.entries.includes(`-${one.slice(1)}`) ? one.slice(1) : [],
    );
    if (bug === "reads-a-constant") return "";
    if (hasText === true) return (bug === "keeps-order-of-arrival" ? items : items.sort()).join(" ");
    return [...items, ...(bug === "shows-twice" ? items.slice(0, 1) : []), ...(bug === "invents" ? ["welcome"] : [])];
  }
}

export function gossipCatalogue(traits: Traits = {}) {
  const protocol: Protocol = {
    name: "gossip",
    description: "Replicas send each other all their edits.",
    transport: "datagram",
    roles: [{ name: "replica", default: 3, min: 1 }],
    workloads: ["edits"],
    client: { target: "any", tryMs: 100, timeoutMs: 300, retry: true },
    tolerates: () => ({ wiped: 0 }),
    invariants: [],
    mutants: [],
    create: (ctx) => new Replica(ctx, traits) as Node,
  };
  return { protocols: [protocol], workloads: [edits], faults };
}
