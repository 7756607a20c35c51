/** The glue: it hands the operations of the workload to the library. */

import { runNode } from "seedquake/node";
import type { EditOperation } from "seedquake/protocol";
import { Store } from "./store.ts";

runNode<never, EditOperation>((ctx) => {
  const store = new Store("ws://server:3000", ctx.id);
  return {
    onRequest(request) {
      const { op } = request;
      if (op.f !== "read") store.edit(op.f, op.item);
      ctx.reply(request, op.f === "read" ? store.items : null);
    },
    inspect: () => ({ items: store.items, unconfirmed: store.state.outbox.length }),
  };
});
