/** A broker: a replica of every partition, each of which leads or follows as the controller says. */

import { type Context, type Node, type NodeId, never } from "../../harness/protocol.ts";
import { Follower } from "./follower.ts";
import { GroupCoordinator } from "./group-coordinator.ts";
import { OFFSETS } from "./group-state.ts";
import { Leader } from "./leader.ts";
import type { LeaderAndIsr, Message, Partition, PartitionState, Partitions } from "./messages.ts";
import { Replica } from "./replica.ts";
import type { Settings } from "./settings.ts";

const BOOT = "broker epoch";

export class Broker implements Node<Message> {
  protected readonly ctx: Context<Message>;
  protected readonly settings: Settings;
  private brokerEpoch = 0;
  /** How many producer ids this incarnation has given. */
  private producers = 0;
  private partitions: Partitions = {};
  private readonly replicas = new Map<Partition, Replica>();
  private readonly leaders = new Map<Partition, Leader>();
  private readonly followers = new Map<Partition, Follower>();
  /** Exists while this broker leads the offsets topic. */
  private coordinator: GroupCoordinator | undefined;

  constructor(ctx: Context<Message>, settings: Settings) {
    this.ctx = ctx;
    this.settings = settings;
  }

  onStart(): void {
    this.brokerEpoch = (this.ctx.disk.read<number>(BOOT) ?? 0) + 1;
    this.ctx.disk.write(BOOT, this.brokerEpoch);
    this.ctx.disk.sync();
    for (const partition of this.settings.allPartitions) {
      const replica = this.newReplica(partition);
      replica.restore();
      this.replicas.set(partition, replica);
    }
    this.heartbeat();
    this.tick();
    if (this.settings.flushMs > 0) this.flush();
  }

  protected newReplica(partition: Partition): Replica {
    return new Replica(this.ctx, partition, this.settings.flushMs > 0);
  }

  protected newLeader(replica: Replica, state: PartitionState): Leader {
    return new Leader(this.ctx, replica, state, this.settings);
  }

  protected newFollower(replica: Replica, state: PartitionState): Follower {
    return new Follower(this.ctx, replica, state, this.settings);
  }

  protected newCoordinator(leader: Leader, replica: Replica): GroupCoordinator {
    return new GroupCoordinator(this.ctx, leader, replica, this.settings);
  }

  onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case "LeaderAndIsr":
        this.onLeaderAndIsr(message);
        break;
      case "FetchFollower":
        this.leaders.get(message.partition)?.onFetchFollower(from, message);
        break;
      case "FetchFollowerResponse":
        this.followers.get(message.partition)?.onResponse(message);
        break;
      case "Metadata":
        this.ctx.send(from, { type: "MetadataResponse", partitions: this.partitions });
        break;
      case "InitProducerId":
        this.ctx.send(from, { type: "InitProducerIdResponse", producerId: this.newProducerId() });
        break;
      case "Produce": {
        const { correlationId, partition } = message;
        const leader = this.leaders.get(partition);
        if (leader !== undefined) leader.onProduce(from, message);
        else this.ctx.send(from, { type: "ProduceResponse", correlationId, result: { error: "NOT_LEADER_OR_FOLLOWER" } });
        break;
      }
      case "FetchConsumer": {
        const { correlationId, partition } = message;
        const leader = this.leaders.get(partition);
        const result = { error: "NOT_LEADER_OR_FOLLOWER" } as const;
        if (leader !== undefined) leader.onFetchConsumer(from, message);
        else this.ctx.send(from, { type: "FetchConsumerResponse", correlationId, partition, result });
        break;
      }
      // Other brokers do not answer, so the client looks for the coordinator again.
      case "JoinGroup":
        this.coordinator?.onJoinGroup(from, message);
        break;
      case "Heartbeat":
        this.coordinator?.onHeartbeat(from, message);
        break;
      case "OffsetCommit":
        this.coordinator?.onOffsetCommit(from, message);
        break;
      case "BrokerHeartbeat":
      case "AlterPartition":
      case "MetadataResponse":
      case "InitProducerIdResponse":
      case "ProduceResponse":
      case "FetchConsumerResponse":
      case "JoinGroupResponse":
      case "HeartbeatResponse":
      case "OffsetCommitResponse":
        throw new Error(`${from} sent a broker a ${message.type}, which is not for brokers`);
      default:
        never(message);
    }
  }

  /** Kafka's brokers get blocks of ids from the controller. A broker epoch is used once, so it makes ids as unique. */
  private newProducerId(): string {
    this.producers += 1;
    return `${this.ctx.id}-${this.brokerEpoch}-${this.producers}`;
  }

  // Roles

  /** What was meant for an earlier incarnation is ignored: the controller does not know yet that its leader has started again. */
  private onLeaderAndIsr({ brokerEpoch, partitions }: LeaderAndIsr): void {
    if (brokerEpoch !== this.brokerEpoch) return;
    const changed = Object.entries(partitions).filter(
      ([partition, { partitionEpoch }]) => partitionEpoch > (this.partitions[partition]?.partitionEpoch ?? 0),
    );
    const before = this.partitions;
    this.partitions = { ...before, ...Object.fromEntries(changed) };
    for (const [partition, state] of changed) this.apply(partition, state, before[partition]?.leaderEpoch ?? 0);
  }

  private apply(partition: Partition, state: PartitionState, epochBefore: number): void {
    if (state.leaderEpoch === epochBefore) {
      this.leaders.get(partition)?.update(state);
      return;
    }
    this.leaders.delete(partition);
    this.followers.delete(partition);
    if (partition === OFFSETS) this.coordinator = undefined;
    const replica = this.replicas.get(partition)!;
    if (state.leader === this.ctx.id) {
      const leader = this.newLeader(replica, state);
      this.leaders.set(partition, leader);
      leader.begin();
      if (partition === OFFSETS) {
        this.coordinator = this.newCoordinator(leader, replica);
        this.coordinator.begin();
      }
    } else if (state.leader !== null) {
      const follower = this.newFollower(replica, state);
      this.followers.set(partition, follower);
      follower.begin();
    }
  }

  // Timers

  onTimer(name: string): void {
    if (name === "heartbeat") this.heartbeat();
    else if (name === "flush") this.flush();
    else this.tick();
  }

  private flush(): void {
    this.ctx.disk.sync();
    this.ctx.setTimer("flush", this.settings.flushMs);
  }

  private heartbeat(): void {
    this.ctx.send(this.ctx.nodes("controller")[0]!, { type: "BrokerHeartbeat", brokerEpoch: this.brokerEpoch });
    this.ctx.setTimer("heartbeat", this.settings.heartbeatMs);
  }

  private tick(): void {
    for (const leader of this.leaders.values()) leader.tick();
    for (const follower of this.followers.values()) follower.tick();
    this.coordinator?.tick();
    this.ctx.setTimer("tick", this.settings.fetchWaitMs);
  }

  inspect(): unknown {
    return Object.fromEntries(
      [...this.replicas].map(([partition, { log, highWatermark }]) => {
        const epoch = this.partitions[partition]?.leaderEpoch ?? 0;
        const role = this.leaders.has(partition) ? "leads" : this.followers.has(partition) ? "follows" : "is offline";
        return [partition, `${role} in epoch ${epoch}, log end ${log.end}, high watermark ${highWatermark}`];
      }),
    );
  }
}
