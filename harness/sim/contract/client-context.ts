/** The responses of servers to the default client, and the one extra method of that client's context. */

import type { ClientContext, NodeId, Request } from "../../protocol.ts";

/** A server's response to a request. */
export type NodeResponse =
  | { readonly request: string; readonly kind: "ok"; readonly result: unknown }
  | { readonly request: string; readonly kind: "fail"; readonly reason: string }
  | { readonly request: string; readonly kind: "redirect"; readonly to?: NodeId };

export interface AskingContext extends ClientContext {
  /** Sends a request to a server's onRequest. */
  ask(to: NodeId, request: Request): void;
}
