/** Reads the state that a node reports through `inspect()`, under the same guards as a handler and without ctx. */

import { enterHandler, leaveHandler } from "../contract/guards.ts";
import type { SimNode } from "./node.ts";

/** Returns what `read` makes of the node's `inspect()`, and throws what they throw. `read` may run getters of the node's objects. */
export function inspect<T>(node: SimNode, read: (state: unknown) => T): T {
  node.inspecting = true;
  enterHandler();
  try {
    return read(node.driver!.inspect());
  } finally {
    leaveHandler();
    node.inspecting = false;
  }
}
