/**
 * Ends a run in which a replica never comes to rest after an edit, as when a client and its server keep replying to each other.
 * Two minutes of such an exchange can take a real library hours, because each message often costs more than the one before.
 * The replicas might still agree in the end, so the run has no verdict.
 */

import type { NodeId } from "../../protocol.ts";
import type { Cluster } from "../../sim/index.ts";
import { formatUs } from "../../text/units.ts";

/** Polling stays well below this. An exchange over the default network has about 170 round trips in a second. */
const minMessagesPerSecond = 120;
const maxBusySeconds = 20;
const secondUs = 1_000_000;

/** Times are whole seconds of the run. The replica has been busy in each second from `since` to the one before `second`. */
interface Activity {
  since: number;
  second: number;
  messages: number;
}

export class BusyReplicas {
  private readonly cluster: Cluster;
  private readonly activities: ReadonlyMap<NodeId, Activity>;
  private countsFromUs = 0;

  constructor(cluster: Cluster, replicas: readonly NodeId[]) {
    this.cluster = cluster;
    this.activities = new Map(replicas.map((id) => [id, { since: 0, second: 0, messages: 0 }]));
    cluster.watchMessages((node) => this.count(node));
  }

  /** The time before this does not count: a dense workload may keep a replica busy, and replicas that agree may be as busy as they like. */
  countFrom(atUs: number): void {
    this.countsFromUs = Math.max(this.countsFromUs, atUs);
  }

  private count(node: NodeId): void {
    const activity = this.activities.get(node);
    if (activity === undefined) return;
    const second = Math.floor(this.cluster.nowUs / secondUs);
    if (second !== activity.second) {
      if (second > activity.second + 1 || activity.messages < minMessagesPerSecond) activity.since = second;
      activity.second = second;
      activity.messages = 0;
      if (second - Math.max(activity.since, Math.ceil(this.countsFromUs / secondUs)) >= maxBusySeconds) this.halt(node, activity);
    }
    activity.messages++;
  }

  private halt(node: NodeId, { since, second }: Activity): void {
    const sentence =
      `${node} has received at least ${minMessagesPerSecond} messages in every second from ${formatUs(since * secondUs)} to ${formatUs(second * secondUs)}, ` +
      "long after the last edit. It and another node may be replying to each other without end; `seedquake replay` with this seed shows their messages. " +
      "If that much traffic is intended, set `settle` above its default, and the run goes on";
    this.cluster.halt({ check: "events", sentence }, "budget");
  }
}
