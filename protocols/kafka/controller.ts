/**
 * The controller: fences brokers that fall silent, and elects the leader of each partition from its in-sync replicas.
 *
 * Kafka's controllers are a group of servers on Raft (KRaft, KIP-500). Here there is one, with its decisions on disk: while it is down the
 * partitions keep their leaders, and what is tested is the replication of the partitions. Raft itself is tested in protocols/raft.
 */

import type { Context, Ms, Node, NodeId } from "../../harness/protocol.ts";
import type {
  AlterPartition,
  BrokerHeartbeat,
  LeaderAndIsr,
  Message,
  Partition,
  PartitionState,
  Partitions,
} from "./messages.ts";
import type { Settings } from "./settings.ts";

const METADATA = "metadata";

/** What the controller has on disk. */
interface Metadata {
  readonly partitions: Partitions;
  readonly brokers: Readonly<Record<NodeId, Broker>>;
}

interface Broker {
  /** The latest incarnation that has registered; 0: none. */
  readonly epoch: number;
  /** A fenced broker neither leads nor joins the in-sync replicas. */
  readonly fenced: boolean;
}

export class Controller implements Node<Message> {
  protected readonly ctx: Context<LeaderAndIsr>;
  protected readonly settings: Settings;
  protected readonly partitions = new Map<Partition, PartitionState>();
  private readonly brokers = new Map<NodeId, Broker>();
  private readonly heardMs = new Map<NodeId, Ms>();

  constructor(ctx: Context<LeaderAndIsr>, settings: Settings) {
    this.ctx = ctx;
    this.settings = settings;
  }

  /** At first all replicas are empty, so all of them are in sync. */
  onStart(): void {
    const isr = this.ctx.nodes("broker");
    const saved = this.ctx.disk.read<Metadata>(METADATA);
    for (const id of isr) {
      this.brokers.set(id, saved?.brokers[id] ?? { epoch: 0, fenced: false });
      this.heardMs.set(id, this.ctx.elapsed());
    }
    const unknown: PartitionState = { leader: null, leaderEpoch: 0, isr, partitionEpoch: 0 };
    for (const partition of this.settings.allPartitions) this.partitions.set(partition, saved?.partitions[partition] ?? unknown);
    if (saved === undefined) this.elect();
    this.publish();
    this.ctx.setTimer("sessions", this.settings.heartbeatMs);
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.type === "BrokerHeartbeat") this.onHeartbeat(from, message);
    else if (message.type === "AlterPartition") this.onAlterPartition(from, message);
    else throw new Error(`${from} sent the controller a ${message.type}, which is for brokers`);
  }

  // Brokers

  /** A new incarnation of a broker has lost what its former one knew in memory, so it cannot go on as the same leader. */
  private onHeartbeat(from: NodeId, { brokerEpoch }: BrokerHeartbeat): void {
    const broker = this.brokers.get(from)!;
    if (brokerEpoch < broker.epoch) return;
    this.heardMs.set(from, this.ctx.elapsed());
    if (brokerEpoch > broker.epoch && broker.epoch > 0 && !broker.fenced) this.fence(from);
    if (brokerEpoch > broker.epoch || broker.fenced) {
      this.brokers.set(from, { epoch: brokerEpoch, fenced: false });
      this.elect();
      this.publish();
    } else this.sendLeaderAndIsr(from);
  }

  onTimer(): void {
    const nowMs = this.ctx.elapsed();
    const silent = [...this.brokers].filter(
      ([id, { fenced }]) => !fenced && nowMs - (this.heardMs.get(id) ?? 0) > this.settings.sessionMs,
    );
    for (const [id] of silent) this.fence(id);
    if (silent.length > 0) this.publish();
    this.ctx.setTimer("sessions", this.settings.heartbeatMs);
  }

  private fence(id: NodeId): void {
    this.brokers.set(id, { ...this.brokers.get(id)!, fenced: true });
    this.elect();
  }

  protected isUp(id: NodeId): boolean {
    return this.brokers.get(id)?.fenced === false;
  }

  // Partitions

  /** Removes fenced brokers from the in-sync replicas, and replaces leaders that are fenced. */
  private elect(): void {
    for (const [partition, state] of this.partitions) {
      const isr = this.remainingIsr(state.isr);
      const leader = state.leader !== null && this.isUp(state.leader) ? state.leader : this.chooseLeader(partition, isr);
      if (leader !== state.leader || isr.length !== state.isr.length) this.change(partition, leader, isr);
    }
  }

  /**
   * The last in-sync replicas stay when they are down, as no other has all committed records. An unclean election takes another one all the
   * same.
   */
  protected remainingIsr(isr: readonly NodeId[]): readonly NodeId[] {
    const up = isr.filter((id) => this.isUp(id));
    if (up.length > 0) return up;
    const other = this.settings.unclean ? this.ctx.nodes("broker").find((id) => this.isUp(id)) : undefined;
    return other === undefined ? isr : [other];
  }

  /** The first in-sync replica that is up. Each partition begins with another one. */
  protected chooseLeader(partition: Partition, isr: readonly NodeId[]): NodeId | null {
    const first = this.settings.allPartitions.indexOf(partition) % isr.length;
    const leader = [...isr.slice(first), ...isr.slice(0, first)].find((id) => this.isUp(id));
    if (leader === undefined) this.ctx.sometimes("partition offline");
    return leader ?? null;
  }

  /** Refuses what was decided without knowing the current state, and replicas that are fenced (KIP-841). */
  private onAlterPartition(from: NodeId, proposal: AlterPartition): void {
    const { partition, isr } = proposal;
    const state = this.partitions.get(partition)!;
    if (this.isCurrent(proposal, state) && isr.every((id) => this.isUp(id))) {
      this.change(partition, state.leader, isr);
      this.publish();
    } else this.sendLeaderAndIsr(from);
  }

  protected isCurrent({ leaderEpoch, partitionEpoch }: AlterPartition, state: PartitionState): boolean {
    return leaderEpoch === state.leaderEpoch && partitionEpoch === state.partitionEpoch;
  }

  private change(partition: Partition, leader: NodeId | null, isr: readonly NodeId[]): void {
    const { leader: before, leaderEpoch, isr: isrBefore, partitionEpoch } = this.partitions.get(partition)!;
    if (isr.length < isrBefore.length) this.ctx.sometimes("in-sync replicas shrank");
    if (isr.length > isrBefore.length) this.ctx.sometimes("in-sync replicas grew");
    this.partitions.set(partition, {
      leader,
      leaderEpoch: leader === before ? leaderEpoch : leaderEpoch + 1,
      isr,
      partitionEpoch: partitionEpoch + 1,
    });
  }

  /** On disk first: brokers act on it at once. */
  private publish(): void {
    this.ctx.disk.write(METADATA, {
      partitions: Object.fromEntries(this.partitions),
      brokers: Object.fromEntries(this.brokers),
    } satisfies Metadata);
    this.ctx.disk.sync();
    for (const partition of this.partitions.keys()) this.stateFact(partition);
    for (const id of this.brokers.keys()) this.sendLeaderAndIsr(id);
  }

  private stateFact(partition: Partition): void {
    this.ctx.fact("partition", { partition, ...this.partitions.get(partition)! });
  }

  private sendLeaderAndIsr(broker: NodeId): void {
    const brokerEpoch = this.brokers.get(broker)!.epoch;
    this.ctx.send(broker, { type: "LeaderAndIsr", brokerEpoch, partitions: Object.fromEntries(this.partitions) });
  }

  inspect(): unknown {
    const partitions = [...this.partitions].map(([partition, { leader, leaderEpoch, isr }]) => [
      partition,
      `${leader ?? "no broker"} leads in epoch ${leaderEpoch}, in sync: ${isr.join(" ")}`,
    ]);
    const fenced = [...this.brokers].filter(([, broker]) => broker.fenced).map(([id]) => id);
    return { ...Object.fromEntries(partitions), fenced };
  }
}
