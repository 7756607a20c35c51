/** Calls the handlers of a node, one for each kind of event, and reports those that it needs and lacks. */

import type { NodeId, Request } from "../../protocol.ts";
import type { MachineNode, MachineOrder } from "./machine.ts";

/** The handlers without which a node cannot handle an event that arrives for them. JavaScript may lack onMessage too, or misspell it. */
export type MissingHandler = "onRequest" | "onMessage" | "onTimer" | "onOrder";

/** Each method returns what the handler returned, which must be undefined. */
export class Driver {
  private readonly node: MachineNode;
  private readonly missing: (handler: MissingHandler) => never;

  /** `missing` is called when an event arrives for which the node has no handler. */
  constructor(node: MachineNode, missing: (handler: MissingHandler) => never) {
    this.node = node;
    this.missing = missing;
  }

  start(): unknown {
    return this.node.onStart?.();
  }

  request(request: Request): unknown {
    return this.node.onRequest === undefined ? this.missing("onRequest") : this.node.onRequest(request);
  }

  message(from: NodeId, message: unknown): unknown {
    return this.node.onMessage === undefined ? this.missing("onMessage") : this.node.onMessage(from, message);
  }

  timer(name: string, data: unknown): unknown {
    return this.node.onTimer === undefined ? this.missing("onTimer") : this.node.onTimer(name, data);
  }

  order(order: string, meaning?: MachineOrder): unknown {
    return this.node.onOrder === undefined ? this.missing("onOrder") : this.node.onOrder(order, meaning);
  }

  connect(peer: NodeId): unknown {
    return this.node.onConnect?.(peer);
  }

  disconnect(peer: NodeId): unknown {
    return this.node.onDisconnect?.(peer);
  }

  inspect(): unknown {
    return this.node.inspect?.() ?? fieldsOf(this.node);
  }
}

/** The default of inspect(): the node's fields without ctx. */
function fieldsOf(node: object): Record<string, unknown> {
  return Object.fromEntries(Object.entries(node).filter(([name, value]) => name !== "ctx" && typeof value !== "function"));
}
