/** Kafka: the partitions of a topic, replicated by leaders and their in-sync replicas. */

import type { Protocol } from "../../harness/protocol.ts";
import { caughtUp } from "./caught-up.ts";
import { invariants } from "./invariants.ts";
import { mutants } from "./mutants.ts";
import { client, server } from "./nodes.ts";
import { selectors } from "./selectors.ts";
import { options } from "./settings.ts";

export const kafka: Protocol = {
  name: "kafka",
  description:
    "The partitions of a topic, each replicated by a leader and its in-sync replicas; idempotent producers; a consumer group with committed offsets and rebalancing.",
  paper:
    "Kreps, Narkhede, Rao, Kafka: a Distributed Messaging System for Log Processing (NetDB 2011); Wang et al., Building a Replicated Logging System with Apache Kafka (VLDB 2015); KIP-98, KIP-101, KIP-279, KIP-497, KIP-595",
  assumes:
    "Messages may be lost, duplicated, delayed and reordered, although Kafka runs on TCP. Brokers and the controller crash and restart with everything that they had flushed to disk. With acks=all no acknowledged record is lost while one in-sync replica keeps its disk; a partition without an in-sync replica waits for one.",
  leavesOut:
    "Transactions, compaction and retention, reassignment of partitions, and eligible leader replicas (KIP-966). There is one topic, one consumer group and one controller, and every broker has every partition.",
  transport: "datagram",
  roles: [
    { name: "broker", default: 3, min: 2 },
    { name: "controller", default: 1, min: 1, max: 1 },
  ],
  workloads: ["topic"],
  client: { target: "leader", tryMs: 200, timeoutMs: 3_000, retry: false },
  options,
  ignoresWallClock: true,
  /** The last in-sync replica may be the only one with a committed record. */
  tolerates: () => ({ wiped: 0 }),
  create: (ctx, options) => server(ctx, options),
  createClient: (ctx, options, _settings, policy) => client(ctx, options, policy),
  invariants: [...invariants, caughtUp],
  selectors,
  goals: [
    "second leader elected",
    "too few in-sync replicas",
    "retried record recognised",
    "follower diverged",
    "log truncated",
    "partition offline",
    "in-sync replicas shrank",
    "in-sync replicas grew",
    "group rebalanced",
    "member expired",
    "group loaded by a new coordinator",
    "commit of an earlier generation refused",
    "consumer without a partition",
  ],
  mutants,
};
