/** The class for each role. Mutants replace one of them. */

import type { Context, Node, Options } from "../../harness/protocol.ts";
import { Master } from "./master.ts";
import { Server } from "./server.ts";

export interface Parts {
  readonly server?: typeof Server;
  readonly master?: typeof Master;
}

export function create(ctx: Context, options: Options, { server = Server, master = Master }: Parts = {}): Node {
  return new (ctx.role === "master" ? master : server)(ctx, options) as Node;
}
