/** For invariants: whom each server trusts, beside who is really up. */

import type { ClusterView, NodeId } from "../../harness/protocol.ts";

/** A server whose opinion of another one is wrong. */
export interface Mistake {
  readonly observer: NodeId;
  readonly peer: NodeId;
  /** Whether the peer is really up. */
  readonly up: boolean;
}

export class Views {
  private readonly nodes: readonly NodeId[];
  private readonly down = new Set<NodeId>();
  private readonly distrusted = new Map<NodeId, Set<NodeId>>();

  constructor({ nodes }: ClusterView) {
    this.nodes = nodes;
    for (const node of nodes) this.distrusted.set(node, new Set());
  }

  trustAll(observer: NodeId): void {
    this.distrusted.get(observer)?.clear();
  }

  trust(observer: NodeId, peer: NodeId): void {
    this.distrusted.get(observer)?.delete(peer);
  }

  distrust(observer: NodeId, peer: NodeId): void {
    this.distrusted.get(observer)?.add(peer);
  }

  crash(node: NodeId): void {
    this.down.add(node);
  }

  restart(node: NodeId): void {
    this.down.delete(node);
    this.trustAll(node);
  }

  /** These stay down or cut off for good: no server hears from them, and their views do not matter. */
  giveUp(away: ReadonlySet<NodeId>): void {
    for (const node of away) this.down.add(node);
  }

  /** The first wrong opinion of a server that is up. */
  firstMistake(): Mistake | undefined {
    for (const observer of this.nodes) {
      if (this.down.has(observer)) continue;
      for (const peer of this.nodes) {
        const up = !this.down.has(peer);
        if (peer !== observer && up === this.distrusted.get(observer)!.has(peer)) return { observer, peer, up };
      }
    }
    return undefined;
  }
}
