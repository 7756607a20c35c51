/** Reads the state that a node reports through `inspect()`, under the same guards as a handler and without ctx. */

import type { Node } from "../../protocol.ts";
import { enterHandler, leaveHandler } from "../contract/guards.ts";
import type { SimNode } from "./node.ts";

/** Returns what `read` makes of the node's `inspect()`, and throws what they throw. `read` may run getters of the node's objects. */
export function inspect<T>(node: SimNode, read: (state: unknown) => T): T {
  node.inspecting = true;
  enterHandler();
  try {
    return read(stateOf(node.code!));
  } finally {
    leaveHandler();
    node.inspecting = false;
  }
}

/** By default a node's state is its fields without ctx. */
export function stateOf(node: Node): unknown {
  return (
    node.inspect?.() ??
    Object.fromEntries(Object.entries(node).filter(([name, value]) => name !== "ctx" && typeof value !== "function"))
  );
}
