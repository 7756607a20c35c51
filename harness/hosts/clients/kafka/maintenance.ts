/** What an administrator of Kafka does routinely. */

import type { CopyEvidence } from "../../../workloads/servers/maintenance.ts";
import { NotDone, type Operation } from "../../common/define.ts";
import { type MaintenanceContext, type MaintenanceTable, onlyForOutages, UnavailableError } from "../maintenance.ts";
import { scoped, sleep } from "../primaries.ts";
import type { Target } from "../target.ts";
import { changeSettings, electPreferredLeader } from "./admin-requests.ts";
import { Cluster } from "./cluster.ts";
import { Connections, type Drivers, driverTimeoutMs, firstPartition, type Metadata, topicOf, typeOf } from "./connections.ts";

const topicResource = 2;
/** The least that a topic must retain, so that small segments do not let it drop a record of the test. */
const minRetention = { "retention.ms": 86_400_000, "retention.bytes": 16 * 2 ** 20 };
const smallSegments = { "segment.ms": "1000", "segment.index.bytes": "65536" };
const bulk = { records: 16, bytes: 64 * 1024 } as const;
const polls = { count: 40, pauseMs: 250 } as const;

const bulkTopicOf = (target: Target): string => `${topicOf(target)}-bulk`;

/** `what`: the name of the request. @throws UnavailableError */
async function administer<T>(what: string, request: Promise<T>): Promise<T> {
  try {
    return await request;
  } catch (cause) {
    // The error of DeleteRecords has one for each partition.
    const type = typeOf(Object(cause).partitions?.[0]?.error ?? cause);
    if (type.endsWith("AUTHORIZATION_FAILED")) throw new UnavailableError(`the user has no right to ${what}`);
    if (type === "UNSUPPORTED_VERSION" || Object(cause).name === "KafkaJSServerDoesNotSupportApiKey")
      throw new UnavailableError(`the server does not offer ${what}`);
    if (type === "INVALID_CONFIG" || type === "POLICY_VIOLATION")
      throw new UnavailableError(`the server refuses ${what} with ${type}`);
    throw type === "PREFERRED_LEADER_NOT_AVAILABLE" ? new NotDone("the next leader is not in sync") : cause;
  }
}

/** Every operation has connections of its own. */
function onCluster<T>(work: (cluster: Cluster, target: Target, op: Operation) => Promise<T>) {
  return ({ drivers, target, server, signal }: MaintenanceContext<Drivers, unknown>, op: Operation): Promise<T> =>
    scoped(signal, async (until) => {
      const address = { host: server, port: target.portOf(server) };
      return work(await Cluster.open(new Connections(drivers, target, until), address), target, op);
    });
}

/** During a reassignment, the metadata lists the old replicas and the new ones. @throws UnavailableError */
async function placementOf(cluster: Cluster, topic: string) {
  const metadata = await cluster.metadata(topic);
  const { leader, replicas, isr } = firstPartition(metadata)!;
  if (replicas.length < 2) throw new UnavailableError("the topic has only one replica");
  const controller = await cluster.controller(metadata);
  const list = controller.listPartitionReassignments({ topics: [{ topic, partitions: [0] }], timeout: driverTimeoutMs });
  if ((await administer("ListPartitionReassignments", list)).topics.some(({ partitions }) => partitions.length > 0))
    throw new NotDone("a reassignment is in progress");
  async function assign(next: number[]): Promise<void> {
    const topics = [{ topic, partitionAssignment: [{ partition: 0, replicas: next }] }];
    await administer("AlterPartitionReassignments", controller.alterPartitionReassignments({ topics, timeout: driverTimeoutMs }));
  }
  const spare = metadata.brokers.find(({ nodeId }) => !replicas.includes(nodeId))?.nodeId;
  return { leader, replicas, isr, spare, controller, assign };
}

/** Kafka elects only the preferred replica cleanly, so a follower that is in sync becomes that first. Returns its ID. */
async function switchOver(cluster: Cluster, target: Target): Promise<number> {
  const { leader, replicas, isr, controller, assign } = await placementOf(cluster, topicOf(target));
  const next = replicas.find((id) => id !== leader && isr.includes(id));
  if (next === undefined) throw new NotDone("no follower is in sync");
  await assign([next, ...replicas.filter((id) => id !== next)]);
  await administer("ElectLeaders", electPreferredLeader(controller, topicOf(target)));
  return next;
}

/** Moves a follower to a broker without a replica, or else rotates the list. The old replica stays until the new one is in sync. */
async function reassign(cluster: Cluster, target: Target): Promise<string> {
  const { leader, replicas, isr, spare, assign } = await placementOf(cluster, topicOf(target));
  if (isr.length < replicas.length) throw new NotDone("a replica is not in sync");
  const follower = replicas.findLastIndex((id) => id !== leader);
  const next = spare === undefined ? [...replicas.slice(1), replicas[0]!] : replicas.with(follower, spare);
  await assign(next);
  return next.join(",");
}

async function shrinkSegments(cluster: Cluster, target: Target): Promise<void> {
  const topic = topicOf(target);
  const controller = await cluster.controller(await cluster.metadata(topic));
  const resources = [{ type: topicResource, name: topic, configNames: Object.keys(minRetention) }];
  const entries = (await administer("DescribeConfigs", controller.describeConfigs({ resources }))).resources[0]!.configEntries;
  for (const [name, min] of Object.entries(minRetention)) {
    const value = Number(entries.find(({ configName }) => configName === name)?.configValue);
    if (value >= 0 && value < min) throw new UnavailableError(`${name} is ${value}, so Kafka might drop the test's records`);
  }
  await administer("IncrementalAlterConfigs", changeSettings(controller, topic, smallSegments));
}

/** Returns the first metadata that satisfies `isDone`, or else the last. A broker learns of a change after a while. */
async function awaitMetadata(cluster: Cluster, topic: string, isDone: (isr: number[]) => boolean): Promise<Metadata> {
  for (let left = polls.count; left > 0; left--) {
    const metadata = await cluster.metadata(topic).catch((error: unknown) => (typeOf(error) ? undefined : Promise.reject(error)));
    if (metadata !== undefined && isDone(firstPartition(metadata)!.isr)) return metadata;
    await sleep(polls.pauseMs);
  }
  return cluster.metadata(topic);
}

/** It has the replicas of the test's topic, with those in sync first. */
async function createBulkTopic(cluster: Cluster, target: Target): Promise<void> {
  const metadata = await cluster.metadata(topicOf(target));
  const { replicas, isr } = firstPartition(metadata)!;
  const replicaAssignment = [{ partition: 0, replicas: [...new Set([...isr, ...replicas])] }];
  const topics = [{ topic: bulkTopicOf(target), numPartitions: -1, replicationFactor: -1, replicaAssignment }];
  const creation = (await cluster.controller(metadata)).createTopics({ topics, timeout: driverTimeoutMs });
  await administer(`create the topic ${bulkTopicOf(target)}`, creation).catch((error: unknown) => {
    if (typeOf(error) !== "TOPIC_ALREADY_EXISTS") throw error;
  });
}

/**
 * The test's topic must keep its records, so a second one loses its beginning. A follower whose log ends before the leader's begins discards
 * its own. Returns the brokers that have missed the records.
 */
async function recycleLog(cluster: Cluster, target: Target): Promise<number[]> {
  const topic = bulkTopicOf(target);
  await createBulkTopic(cluster, target);
  const metadata = await awaitMetadata(cluster, topic, (isr) => isr.length > 0);
  const leader = await cluster.broker(metadata, firstPartition(metadata)!.leader);
  const messages = [{ key: "bulk", value: Buffer.alloc(bulk.bytes) }];
  let offset = 0;
  for (let [left, retries] = [bulk.records as number, polls.count as number]; left > 0;) {
    try {
      const produce = leader.produce({
        topicData: [{ topic, partitions: [{ partition: 0, messages }] }],
        acks: -1,
        timeout: driverTimeoutMs,
      });
      offset = Number((await administer(`write to the topic ${topic}`, produce)).topics[0].partitions[0].baseOffset);
      left--;
    } catch (error) {
      // The leader may not know the topic yet, or may still wait for the replica that is away.
      if (typeOf(error) === "" || retries-- === 0) throw error;
      await sleep(polls.pauseMs);
    }
  }
  const topics = [{ topic, partitions: [{ partition: 0, offset: String(offset) }] }];
  await administer("DeleteRecords", leader.deleteRecords({ topics }));
  const { replicas, isr } = firstPartition(await leader.metadata([topic]))!;
  return replicas.filter((id) => !isr.includes(id));
}

async function checkCopy(cluster: Cluster, target: Target, op: Operation): Promise<CopyEvidence> {
  const [topic, away] = [bulkTopicOf(target), op["before"] as number[]];
  if (away.length === 0) return { isSeen: false, reason: `no replica of the topic ${topic} was away` };
  const hasReturned = (isr: number[]): boolean => away.every((id) => isr.includes(id));
  if (hasReturned(firstPartition(await awaitMetadata(cluster, topic, hasReturned))!.isr)) return { isSeen: true };
  return { isSeen: false, reason: `the replica is not in sync with the topic ${topic} again` };
}

export const maintenance: MaintenanceTable<Drivers, unknown> = {
  switchover: { maxPerRun: 2, needsPeers: true, perform: onCluster(switchOver) },
  reassign: { maxPerRun: 2, needsPeers: true, perform: onCluster(reassign) },
  "shrink-segments": { maxPerRun: 1, perform: onCluster(shrinkSegments) },
  "recycle-log": { ...onlyForOutages, perform: onCluster(recycleLog) },
  "check-copy": { ...onlyForOutages, perform: onCluster(checkCopy) },
};
