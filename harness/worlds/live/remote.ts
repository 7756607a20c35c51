/** The real processes of a run, as the nodes that stand for them in the cluster see them. */

import type { NodeId } from "../../protocol.ts";
import { Channel } from "./channel.ts";
import type { Cast, News, NodeNews, Order } from "./orders.ts";

export class Remote {
  private readonly channel: Channel;
  private readonly orders: Order[] = [];
  private readonly unread = new Map<NodeId, NodeNews[]>();

  constructor(cast: Cast) {
    this.channel = new Channel(cast);
  }

  /** It goes out after the handler, so an operation is in the history before anything of it happens. */
  order(order: Order): void {
    this.orders.push(order);
  }

  /** What has come of this node's process since it last asked. */
  take(node: NodeId): readonly NodeNews[] {
    return this.unread.get(node)?.splice(0) ?? [];
  }

  /** Sends the orders, and waits for news. That of a node is also kept for `take`. */
  exchange(waitMs: number): readonly News[] {
    const all = this.channel.exchange({ orders: this.orders.splice(0), waitMs });
    for (const news of all) {
      if (!("node" in news)) continue;
      if (!this.unread.has(news.node)) this.unread.set(news.node, []);
      this.unread.get(news.node)!.push(news);
    }
    return all;
  }

  close(): void {
    this.channel.close();
  }
}
