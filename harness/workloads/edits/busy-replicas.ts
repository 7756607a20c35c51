/**
 * Ends a run in which a replica never comes to rest after an edit, because it and another node keep replying to each other.
 * Two minutes of such an exchange can take a real library hours, because each message often costs more than the one before.
 * The replicas might still agree in the end, so the run has no verdict.
 *
 * Much traffic alone is no such exchange. So each message that is sent counts as a *reply* if its node was handling a message, and
 * otherwise as *spontaneous*. A spontaneous message causes a few replies for each node, and an exchange consists of nothing but replies.
 *
 * Example: three devices send their cursors 60 times a second, and a server forwards each to the other two. That makes 180 spontaneous
 * messages and 360 replies, which is ordinary. One ping and 340 replies are an exchange.
 */

import type { NodeId } from "../../protocol.ts";
import { handlerKind } from "../../sim/contract/handler-kinds.ts";
import type { Cluster } from "../../sim/index.ts";
import { formatUs } from "../../text/units.ts";

/** Polling stays well below this. An exchange over the default network has about 170 round trips in a second. */
const minMessagesPerSecond = 120;
/** A message may be forwarded to each node and confirmed by it, and TCP may acknowledge both. */
const maxRepliesPerNode = 4;
const maxBusySeconds = 20;
const secondUs = 1_000_000;

/** The messages of one whole second of the run. */
interface Traffic {
  readonly second: number;
  replies: number;
  spontaneous: number;
  readonly received: Map<NodeId, number>;
}

const trafficOf = (second: number): Traffic => ({ second, replies: 0, spontaneous: 0, received: new Map() });

export class BusyReplicas {
  private readonly cluster: Cluster;
  /** For each replica, the second since which it has been busy. */
  private readonly busySince: Map<NodeId, number>;
  private traffic = trafficOf(0);
  /** Whether the previous handler was for a message, and how many messages had been sent before it. */
  private wasMessage = false;
  private sentBefore = 0;
  private countsFromUs = 0;

  constructor(cluster: Cluster, replicas: readonly NodeId[]) {
    this.cluster = cluster;
    this.busySince = new Map(replicas.map((id) => [id, 0]));
    cluster.watchHandlers((node, kind) => this.count(node, kind === handlerKind.message));
  }

  /** The time before this does not count: a dense workload may keep a replica busy, and replicas that agree may be as busy as they like. */
  countFrom(atUs: number): void {
    this.countsFromUs = Math.max(this.countsFromUs, atUs);
  }

  private count(node: NodeId, isMessage: boolean): void {
    const { messages, nowUs } = this.cluster;
    this.traffic[this.wasMessage ? "replies" : "spontaneous"] += messages - this.sentBefore;
    this.sentBefore = messages;
    this.wasMessage = isMessage;
    const second = Math.floor(nowUs / secondUs);
    if (second !== this.traffic.second) this.begin(second);
    if (isMessage) this.traffic.received.set(node, (this.traffic.received.get(node) ?? 0) + 1);
  }

  private begin(second: number): void {
    const { replies, spontaneous, received, second: previous } = this.traffic;
    this.traffic = trafficOf(second);
    const isExchange = second === previous + 1 && replies > spontaneous * maxRepliesPerNode * this.cluster.servers.length;
    for (const [replica, since] of this.busySince) {
      if (!isExchange || (received.get(replica) ?? 0) < minMessagesPerSecond) this.busySince.set(replica, second);
      else if (second - Math.max(since, Math.ceil(this.countsFromUs / secondUs)) >= maxBusySeconds)
        this.halt(replica, since, second);
    }
  }

  private halt(node: NodeId, since: number, second: number): void {
    const sentence =
      `${node} has received at least ${minMessagesPerSecond} messages in every second from ${formatUs(since * secondUs)} to ${formatUs(second * secondUs)}, ` +
      "long after the last edit, and nearly all messages were replies to others. It and another node may be replying to each other without end; " +
      "`seedquake replay` with this seed shows their messages. If that much traffic is intended, set `settle` above its default, and the run goes on";
    this.cluster.halt({ check: "events", sentence }, "budget");
  }
}
