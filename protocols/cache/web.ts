/**
 * A web server that uses a look-aside cache. Rajesh Nishtala and others, "Scaling Memcache at Facebook", 2013.
 *
 * A read asks the cache, and after a miss asks the database and fills the cache. A write goes to the database and then deletes the cached
 * value (§2). The two race: a reader may fill the cache with what it loaded before the delete. Leases prevent that (§3.2.1).
 *
 *     cache.ts      values, leases, expiry, and write-behind
 *     database.ts   rows, and the deletes that follow from its log
 */

import { type Context, type Node, type NodeId, never, type Options } from "../../harness/protocol.ts";
import { type Call, keyOf, type Message, type Row, type ToWeb } from "./messages.ts";
import { placement } from "./settings.ts";

/** How long it waits before it asks the cache again. */
const waitMs = 20;

export class Web implements Node<ToWeb, Call["op"]> {
  protected readonly ctx: Context<Message>;
  private readonly writesBehind: boolean;
  protected cacheOf: (key: string) => NodeId = () => "";
  protected database: NodeId = "";

  constructor(ctx: Context<Message>, options: Options) {
    this.ctx = ctx;
    this.writesBehind = options["writes"] === "behind";
  }

  onStart(): void {
    this.cacheOf = placement(this.ctx);
    this.database = this.ctx.nodes("database")[0]!;
  }

  onRequest(call: Call): void {
    if (this.asksTheCache(call)) this.ctx.send(this.cacheOf(keyOf(call)), { type: "Get", call });
    else this.ctx.send(this.database, { type: "Update", call });
  }

  /** A compare-and-set must see the value that counts, which a look-aside cache does not have. */
  protected asksTheCache({ op }: Call): boolean {
    return op.f === "read" || this.writesBehind;
  }

  onTimer(_name: string, call: unknown): void {
    this.onRequest(call as Call);
  }

  onMessage(_from: NodeId, message: ToWeb): void {
    const { ctx } = this;
    const { call } = message;
    switch (message.type) {
      case "Hit":
        ctx.reply(call, message.result);
        break;
      case "Miss":
        ctx.fact("loading", { key: keyOf(call), token: message.token });
        ctx.send(this.database, { type: "Select", call, token: message.token });
        break;
      case "Wait":
        ctx.setTimer(call.id, waitMs, call);
        break;
      case "Selected":
        ctx.send(this.cacheOf(keyOf(call)), { type: "Set", row: message.row, token: message.token });
        if (call.op.f === "read") ctx.reply(call, message.row.value);
        else ctx.setTimer(call.id, waitMs, call);
        break;
      case "Updated":
        this.invalidate(message.row);
        ctx.reply(call, message.result);
        break;
      default:
        never(message);
    }
  }

  /** Only for speed: the database sends a delete too, in case this server dies first. */
  protected invalidate({ key, version }: Row): void {
    this.ctx.send(this.cacheOf(key), { type: "Delete", key, version });
  }

  inspect(): unknown {
    return {};
  }
}
