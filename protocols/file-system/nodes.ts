/** The class for each role. Mutants replace one of them. */

import type { Context, Node, Options } from "../../harness/protocol.ts";
import { Chunkserver } from "./chunkserver.ts";
import { Master } from "./master.ts";
import type { Message } from "./messages.ts";

export interface Parts {
  readonly master?: typeof Master;
  readonly chunkserver?: typeof Chunkserver;
}

export function create(ctx: Context, options: Options, { master = Master, chunkserver = Chunkserver }: Parts = {}): Node {
  return new (ctx.role === "master" ? master : chunkserver)(ctx as Context<Message>, options) as Node;
}
