/** Reads the state that a node reports through `inspect()`, under the same guards as a handler and with only the methods of ctx that read. */

import type { Node } from "../../protocol.ts";
import { enterHandler, leaveHandler } from "../contract/guards.ts";
import type { SimNode } from "./node.ts";

/**
 * Calls `read` with the result of the node's `inspect()` at the true time `atUs`, and returns what `read` returns. Errors of both
 * functions propagate. `read` may run getters of the node's objects.
 */
export function inspect<T>(node: SimNode, atUs: number, read: (state: unknown) => T): T {
  node.inspectingAtUs = atUs;
  node.inspectReadClock = false;
  enterHandler(node.context);
  try {
    return read(stateOf(node.code!));
  } finally {
    leaveHandler();
    node.inspectingAtUs = undefined;
  }
}

/** By default a node's state is its fields without ctx. */
function stateOf(node: Node): unknown {
  return (
    node.inspect?.() ??
    Object.fromEntries(Object.entries(node).filter(([name, value]) => name !== "ctx" && typeof value !== "function"))
  );
}
