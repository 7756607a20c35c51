/** Keeps a node's messages for each peer until there is a connection to it, so that reliable links lose none at the start. */

import type { Context, NodeId } from "../../protocol.ts";

export class Outbox {
  private readonly ctx: Context;
  private readonly connected = new Set<NodeId>();
  private readonly waiting = new Map<NodeId, unknown[]>();

  constructor(ctx: Context) {
    this.ctx = ctx;
  }

  send(peer: NodeId, message: unknown): void {
    if (peer === this.ctx.id || this.connected.has(peer)) this.ctx.send(peer, message);
    else (this.waiting.get(peer) ?? this.waiting.set(peer, []).get(peer)!).push(message);
  }

  onConnect(peer: NodeId): void {
    this.connected.add(peer);
    for (const message of this.waiting.get(peer)?.splice(0) ?? []) this.ctx.send(peer, message);
  }

  onDisconnect(peer: NodeId): void {
    this.connected.delete(peer);
  }

  /** The process has ended, and its connections with it. */
  clear(): void {
    this.connected.clear();
    this.waiting.clear();
  }
}
