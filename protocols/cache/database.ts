/** The database. Like the paper's mcsqueal (§4.1), it derives deletes from its log, and repeats them until the cache has answered. */

import { type Context, type Node, type NodeId, never, type Options } from "../../harness/protocol.ts";
import { type Call, keyOf, type Message, type Row, type ToDatabase } from "./messages.ts";
import { execute, Journal } from "./rows.ts";
import { placement, tickMs } from "./settings.ts";

export class Database implements Node<ToDatabase> {
  private readonly ctx: Context<Message>;
  private readonly invalidates: boolean;
  private readonly journal: Journal;
  /** The version of each key whose delete the cache has not confirmed. */
  protected readonly undeleted = new Map<string, number>();
  private cacheOf: (key: string) => NodeId = () => "";

  constructor(ctx: Context<Message>, options: Options) {
    this.ctx = ctx;
    this.invalidates = options["writes"] === "around";
    this.journal = new Journal(ctx.disk);
  }

  onStart(): void {
    this.cacheOf = placement(this.ctx);
    this.journal.recover();
    if (!this.invalidates) return;
    for (const row of this.journal.rows.values()) this.queueDelete(row);
    this.onTimer();
  }

  onTimer(): void {
    for (const [key, version] of this.undeleted) this.ctx.send(this.cacheOf(key), { type: "Delete", key, version });
    this.ctx.setTimer("deletes", tickMs);
  }

  onMessage(from: NodeId, message: ToDatabase): void {
    switch (message.type) {
      case "Select":
        this.ctx.count("database reads");
        this.ctx.send(from, { ...message, type: "Selected", row: this.rowOf(keyOf(message.call)) });
        break;
      case "Update":
        this.onUpdate(from, message.call);
        break;
      case "Deleted":
        if (this.undeleted.get(message.key) === message.version) this.undeleted.delete(message.key);
        break;
      case "Flush":
        for (const row of message.rows) if (this.isNewer(row)) this.journal.append({ row });
        this.ctx.disk.sync();
        this.ctx.send(from, { type: "Flushed", rows: message.rows });
        break;
      default:
        never(message);
    }
  }

  private onUpdate(web: NodeId, call: Call): void {
    const { sessions } = this.journal;
    const key = keyOf(call);
    if (sessions.standing(call) === "new") {
      const before = this.rowOf(key);
      const change = execute(call, before);
      this.journal.append(change);
      this.ctx.disk.sync();
      if (change.row !== before) this.queueDelete(change.row);
    }
    if (sessions.standing(call) === "answered")
      this.ctx.send(web, { type: "Updated", call, result: sessions.result(call.client), row: this.rowOf(key) });
  }

  protected queueDelete({ key, version }: Row): void {
    this.undeleted.set(key, version);
  }

  /** Flushes may overtake each other. */
  protected isNewer({ key, version }: Row): boolean {
    return version > this.rowOf(key).version;
  }

  private rowOf(key: string): Row {
    return this.journal.rows.get(key) ?? { key, value: null, version: 0 };
  }

  inspect(): unknown {
    return [...this.journal.rows.values()];
  }
}
