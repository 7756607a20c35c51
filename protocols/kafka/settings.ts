/** The protocol's options, as brokers and clients use them. Kafka's names are noted where they differ. */

import type { Ms, OptionSpec, Options } from "../../harness/protocol.ts";
import { OFFSETS } from "./group-state.ts";
import type { Acks, Partition } from "./messages.ts";

export const options: Readonly<Record<string, OptionSpec>> = {
  partitions: { default: 2, min: 1, doc: "How many partitions the topic has.", vary: [1, 3] },
  acks: {
    default: "all",
    choices: ["all", "1"],
    doc: "When a record counts as sent: when all in-sync replicas have it, or as soon as the leader has it.",
  },
  "enable-idempotence": { default: true, doc: "Producers number their records, so that brokers recognise retries." },
  "min-insync-replicas": {
    default: 2,
    min: 1,
    doc: "With `acks: all`, a leader refuses records while fewer replicas are in sync.",
    vary: [1],
  },
  "unclean-leader-election": {
    default: false,
    doc: "If no in-sync replica is up, another one may lead, although it may lack committed records.",
  },
  "log-flush-interval": {
    default: "0ms",
    doc: "0: a replica syncs records before it acknowledges them. Otherwise it acknowledges from the page cache, as Kafka does, and syncs this often; the lemmas about disks then do not hold.",
  },
  "replica-lag-time-max": {
    default: "300ms",
    doc: "A follower that has not caught up for this long leaves the in-sync replicas.",
  },
  "replica-fetch-wait-max": {
    default: "50ms",
    doc: "How long a leader keeps a follower's fetch open when there is nothing new.",
  },
  "broker-heartbeat-interval": { default: "100ms", doc: "The time between two heartbeats of a broker to the controller." },
  "broker-session-timeout": {
    default: "450ms",
    doc: "After this silence the controller fences a broker, so that it neither leads nor counts as in sync.",
  },
  "group-session-timeout": {
    default: "600ms",
    doc: "After this silence a consumer loses its partitions. Its group also waits this long for members to rejoin.",
  },
  commit: {
    default: "after-processing",
    choices: ["after-processing", "before-processing"],
    doc: "When a consumer commits the offsets of the records that it has read.",
  },
};

export interface Settings {
  /** Those of the topic. */
  readonly partitions: readonly Partition[];
  /** With the offsets topic. */
  readonly allPartitions: readonly Partition[];
  readonly acks: Acks;
  readonly idempotent: boolean;
  readonly minInsyncReplicas: number;
  readonly unclean: boolean;
  readonly flushMs: Ms;
  readonly lagMs: Ms;
  readonly fetchWaitMs: Ms;
  readonly heartbeatMs: Ms;
  readonly sessionMs: Ms;
  readonly groupSessionMs: Ms;
  readonly commitsFirst: boolean;
}

export function settingsOf(options: Options): Settings {
  const partitions = Array.from({ length: Number(options["partitions"]) }, (_, i) => `orders-${i}`);
  return {
    partitions,
    allPartitions: [...partitions, OFFSETS],
    acks: options["acks"] as Acks,
    idempotent: options["enable-idempotence"] === true,
    minInsyncReplicas: Number(options["min-insync-replicas"]),
    unclean: options["unclean-leader-election"] === true,
    flushMs: Number(options["log-flush-interval"]),
    lagMs: Number(options["replica-lag-time-max"]),
    fetchWaitMs: Number(options["replica-fetch-wait-max"]),
    heartbeatMs: Number(options["broker-heartbeat-interval"]),
    sessionMs: Number(options["broker-session-timeout"]),
    groupSessionMs: Number(options["group-session-timeout"]),
    commitsFirst: options["commit"] === "before-processing",
  };
}
