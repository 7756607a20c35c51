/**
 * What brokers, their clients and the controller send each other, under the names of Kafka's protocol, and what a partition's log holds.
 *
 * Kafka's fetch request is two messages here, as in its metrics: FetchFollower is a replica's promise, FetchConsumer is a read.
 */

import type { NodeId } from "../../harness/protocol.ts";

/** "orders-0": the first partition of the topic. */
export type Partition = string;

/** Names a record of an idempotent producer (KIP-98). Each partition has its own sequence, which starts again in each producer epoch. */
export interface Stamp {
  readonly producerId: string;
  readonly producerEpoch: number;
  readonly sequence: number;
}

/** Kafka stores batches; here every batch has one record. */
export interface LogRecord {
  readonly offset: number;
  /** The epoch of the leader that appended it. */
  readonly epoch: number;
  readonly value: number | GroupRecord;
  /** Missing if the producer is not idempotent. */
  readonly stamp?: Stamp;
}

/** A consumer in the group, named after its client: "c1-4711". */
export type MemberId = string;

/** The offset of the next record to process, for each partition. */
export type Offsets = Readonly<Record<Partition, number>>;

export type Assignment = Readonly<Record<MemberId, readonly Partition[]>>;

/** A record of the offsets topic: a new generation of the consumer group, or offsets that one of its members has committed. */
export type GroupRecord =
  { readonly generation: number; readonly assignment: Assignment } | { readonly generation: number; readonly offsets: Offsets };

/** What the controller decides about a partition. */
export interface PartitionState {
  /** null: no in-sync replica is up, so the partition is offline. */
  readonly leader: NodeId | null;
  /** Counts the leaders. */
  readonly leaderEpoch: number;
  /** The in-sync replicas: each has every committed record, so each may become the leader. */
  readonly isr: readonly NodeId[];
  /** Counts all changes. */
  readonly partitionEpoch: number;
}

export type Partitions = Readonly<Record<Partition, PartitionState>>;

// Brokers and the controller

/** Also registers the broker: a greater broker epoch is a new incarnation. */
export interface BrokerHeartbeat {
  readonly type: "BrokerHeartbeat";
  /** Counts the starts of the broker. */
  readonly brokerEpoch: number;
}

/** Sent after every change, and as the answer to every heartbeat. */
export interface LeaderAndIsr {
  readonly type: "LeaderAndIsr";
  /** The incarnation of the broker that this is meant for. */
  readonly brokerEpoch: number;
  readonly partitions: Partitions;
}

/** The leader asks for other in-sync replicas (KIP-497). Valid only for the state that it names. */
export interface AlterPartition {
  readonly type: "AlterPartition";
  readonly partition: Partition;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly isr: readonly NodeId[];
}

// Replicas

/** Where a replica's log ends. With the epoch of the last record, this says what the whole log holds. */
export interface LogEnd {
  readonly offset: number;
  readonly lastEpoch: number;
}

/** Promises that the sender holds its log up to this end on disk. */
export interface FetchFollower {
  readonly type: "FetchFollower";
  readonly partition: Partition;
  readonly leaderEpoch: number;
  readonly end: LogEnd;
}

/** The last offset of an epoch in the leader's log, plus one. */
export interface EpochEnd {
  readonly epoch: number;
  readonly endOffset: number;
}

export interface FetchFollowerResponse {
  readonly type: "FetchFollowerResponse";
  readonly partition: Partition;
  readonly leaderEpoch: number;
  /** From the request. A follower whose log ends elsewhere by now ignores the response. */
  readonly end: LogEnd;
  readonly highWatermark: number;
  readonly records: readonly LogRecord[];
  /** The follower's log differs from the leader's: the last epoch that they may share, and its end (KIP-101, KIP-279, KIP-595). */
  readonly diverging?: EpochEnd;
}

// Clients

interface Metadata {
  readonly type: "Metadata";
}

interface MetadataResponse {
  readonly type: "MetadataResponse";
  readonly partitions: Partitions;
}

interface InitProducerId {
  readonly type: "InitProducerId";
}

interface InitProducerIdResponse {
  readonly type: "InitProducerIdResponse";
  readonly producerId: string;
}

/** all: answer when every in-sync replica has the record. 1: answer when the leader has it. */
export type Acks = "all" | "1";

export interface Produce {
  readonly type: "Produce";
  /** Names this attempt. A retry has another one, so that an answer to an earlier attempt is recognised. */
  readonly correlationId: string;
  readonly partition: Partition;
  readonly acks: Acks;
  readonly value: number;
  readonly stamp?: Stamp;
}

export type ProduceError =
  | "NOT_LEADER_OR_FOLLOWER"
  | "NOT_ENOUGH_REPLICAS"
  | "OUT_OF_ORDER_SEQUENCE_NUMBER"
  | "DUPLICATE_SEQUENCE_NUMBER"
  | "INVALID_PRODUCER_EPOCH";

export interface ProduceResponse {
  readonly type: "ProduceResponse";
  readonly correlationId: string;
  readonly result: { readonly offset: number } | { readonly error: ProduceError };
}

export interface FetchConsumer {
  readonly type: "FetchConsumer";
  readonly correlationId: string;
  readonly partition: Partition;
  readonly offset: number;
}

export interface FetchConsumerResponse {
  readonly type: "FetchConsumerResponse";
  readonly correlationId: string;
  readonly partition: Partition;
  readonly result: { readonly records: readonly LogRecord[] } | { readonly error: "NOT_LEADER_OR_FOLLOWER" };
}

// The consumer group and its coordinator

/** The sender has stopped reading, and wants partitions of the next generation. */
export interface JoinGroup {
  readonly type: "JoinGroup";
  readonly member: MemberId;
  /** The latest generation of which the member has heard; 0: none. */
  readonly generation: number;
}

export interface JoinGroupResponse {
  readonly type: "JoinGroupResponse";
  readonly member: MemberId;
  readonly generation: number;
  /** The member's partitions, and where it begins to read. */
  readonly positions: Offsets;
}

export interface Heartbeat {
  readonly type: "Heartbeat";
  readonly member: MemberId;
  readonly generation: number;
}

export interface HeartbeatResponse {
  readonly type: "HeartbeatResponse";
  readonly member: MemberId;
  readonly generation: number;
  /** The member must join again (Kafka's REBALANCE_IN_PROGRESS, ILLEGAL_GENERATION and UNKNOWN_MEMBER_ID). */
  readonly rebalances: boolean;
}

/** Everything before these offsets is processed. */
export interface OffsetCommit {
  readonly type: "OffsetCommit";
  readonly correlationId: string;
  readonly member: MemberId;
  readonly generation: number;
  readonly offsets: Offsets;
}

export interface OffsetCommitResponse {
  readonly type: "OffsetCommitResponse";
  readonly correlationId: string;
  readonly result: "ok" | "ILLEGAL_GENERATION";
}

type ToController = BrokerHeartbeat | AlterPartition;
type ToBroker =
  | LeaderAndIsr
  | FetchFollower
  | FetchFollowerResponse
  | Metadata
  | InitProducerId
  | Produce
  | FetchConsumer
  | JoinGroup
  | Heartbeat
  | OffsetCommit;
export type ToClient =
  | MetadataResponse
  | InitProducerIdResponse
  | ProduceResponse
  | FetchConsumerResponse
  | JoinGroupResponse
  | HeartbeatResponse
  | OffsetCommitResponse;
export type Message = ToController | ToBroker | ToClient;
