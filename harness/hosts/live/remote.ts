/** The interface through which the cluster's nodes control the real processes of a run. */

import type { NodeId } from "../../protocol.ts";
import type { Cluster } from "../../sim/index.ts";
import type { Versions } from "../../sim/model/fault-target.ts";
import type { MigrationOutcome } from "../../worlds/upgrades/rollouts.ts";
import type { WatchedServer } from "../apps/lifetime/servers.ts";
import type { RunInfo } from "../common/define.ts";
import { withSecretsLearned } from "../common/run-secrets.ts";
import { Channel } from "./channel.ts";
import type { Confinement } from "./isolation/launch.ts";
import type { News, NodeNews, Order, RunSpec } from "./orders.ts";

export class Remote {
  runInfo: RunInfo | undefined;
  onRestart: ((node: NodeId) => void) | undefined;
  versions: Versions | undefined;
  cluster: Cluster | undefined;
  /** The servers of an app. */
  readonly servers = new Map<NodeId, WatchedServer>();
  /** The servers that have ever listened, and whether each has done so since its last start. */
  readonly listening = new Map<NodeId, boolean>();
  readonly migrations = new Map<NodeId, MigrationOutcome>();
  private readonly channel: Channel;
  private readonly orders: Order[] = [];
  private readonly unread = new Map<NodeId, NodeNews[]>();

  constructor(spec: RunSpec, confinement: Confinement) {
    this.channel = new Channel(spec, confinement);
  }

  /** It goes out after the handler, so an operation is in the history before anything of it happens. */
  order(order: Order): void {
    this.orders.push(order);
  }

  /** Starts the node's process with the version that it has now. */
  start(node: NodeId): void {
    this.onRestart?.(node);
    if (this.listening.has(node)) this.listening.set(node, false);
    this.order({ kind: "start", node, version: this.versions?.of(node) });
  }

  /** What has come of this node's process since it last asked. */
  take(node: NodeId): readonly NodeNews[] {
    return this.unread.get(node)?.splice(0) ?? [];
  }

  /** Sends the orders, and waits for news. That of a node is also kept for `take`. */
  exchange(waitMs: number): readonly News[] {
    const all = this.channel.exchange({ orders: this.orders.splice(0), waitMs });
    for (const news of all) {
      if (news.kind === "secrets") withSecretsLearned(news.secrets);
      if (news.kind === "listens") this.listening.set(news.server, true);
      if (news.kind === "migrated") this.migrations.set(news.database, news.outcome);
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
