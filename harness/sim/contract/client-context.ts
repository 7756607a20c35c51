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

/** The servers that a client knows. */
export interface Hosts {
  /**
   * Servers that stay unavailable permanently are removed from this list at the heal, just as operators remove them from a
   * service's addresses.
   */
  readonly asked: readonly NodeId[];
  /** These servers get requests only after a redirect. */
  readonly spares: readonly NodeId[];
  /** Whether the members have changed, and this server should no longer get requests. */
  readonly isOutdated?: (server: NodeId) => boolean;
}
