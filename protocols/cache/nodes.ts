/** The class for each role. Mutants replace one of them. */

import type { Context, Node, Options } from "../../harness/protocol.ts";
import { Cache } from "./cache.ts";
import { Database } from "./database.ts";
import type { Message } from "./messages.ts";
import { Web } from "./web.ts";

export interface Parts {
  readonly web?: typeof Web;
  readonly cache?: typeof Cache;
  readonly database?: typeof Database;
}

export function create(ctx: Context, options: Options, { web = Web, cache = Cache, database = Database }: Parts = {}): Node {
  return new (ctx.role === "web" ? web : ctx.role === "cache" ? cache : database)(ctx as Context<Message>, options) as Node;
}
