/** Edits of a protocol's servers that should neither add nor remove a bug. */

import type { Context, Node, NodeId, Protocol } from "../../../protocol.ts";
import { typeOf } from "../../../sim/trace/moments.ts";

export type Edit = (create: Protocol["create"]) => Protocol["create"];

export const noEdit: Edit = (create) => create;

function scaleTimers(factor: number): Edit {
  return (create) => (ctx, options) => {
    const setTimer = ctx.setTimer.bind(ctx);
    ctx.setTimer = (name, afterMs, data) => setTimer(name, afterMs * factor, data);
    return create(ctx, options);
  };
}

const harmless = "harmless";

/** Adds a statement at the top of `onMessage`. */
function onEachMessage(statement: (ctx: Context, from: NodeId) => void): Edit {
  return (create) => (ctx, options) => {
    const node: Node = create(ctx, options);
    const onMessage = node.onMessage.bind(node);
    node.onMessage = (from, message) => {
      if (typeOf(message) === harmless) return;
      statement(ctx, from);
      onMessage(from, message);
    };
    return node;
  };
}

export const edits: Readonly<Record<string, Edit>> = {
  "timers 10% longer": scaleTimers(1.1),
  "timers 10% shorter": scaleTimers(0.9),
  "a log line": onEachMessage((ctx) => ctx.log("a message has arrived")),
  "a harmless message": onEachMessage((ctx, from) => {
    if (ctx.peers.includes(from)) ctx.send(from, { type: harmless });
  }),
};
