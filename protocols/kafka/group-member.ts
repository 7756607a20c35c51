/** A client's membership in the consumer group: joins, sends heartbeats, and joins again when the group rebalances. */

import type { ClientContext, ClientPolicy } from "../../harness/protocol.ts";
import type { ClusterMetadata } from "./cluster-metadata.ts";
import { OFFSETS } from "./group-state.ts";
import type { HeartbeatResponse, JoinGroupResponse, MemberId, Message, Partition } from "./messages.ts";
import type { Settings } from "./settings.ts";

/** Callbacks to the consumer. */
export interface GroupEvents {
  /** There are new partitions to read. */
  joined(): void;
  /** The consumer should stop reading, and then call join(). */
  rebalances(): void;
}

export class GroupMember {
  protected readonly ctx: ClientContext<Message>;
  private readonly metadata: ClusterMetadata;
  private readonly settings: Settings;
  private readonly policy: ClientPolicy;
  private readonly events: GroupEvents;
  private name: MemberId | undefined;
  generation = 0;
  /** The offset of the next record, for each partition of this member; undefined before it has joined. */
  positions: Map<Partition, number> | undefined;

  constructor(
    ctx: ClientContext<Message>,
    metadata: ClusterMetadata,
    settings: Settings,
    policy: ClientPolicy,
    events: GroupEvents,
  ) {
    this.ctx = ctx;
    this.metadata = metadata;
    this.settings = settings;
    this.policy = policy;
    this.events = events;
  }

  /** Another one after each start of the client: it no longer knows what it has read. */
  get id(): MemberId {
    this.name ??= `${this.ctx.id}-${this.ctx.random.integer(1, 1_000_000)}`;
    return this.name;
  }

  /** Gives its partitions back, and asks for new ones until it gets them. */
  join(): void {
    this.positions = undefined;
    this.ctx.cancelTimer("heartbeat");
    this.ctx.setTimer("join", this.policy.tryMs);
    const coordinator = this.metadata.leaderOf(OFFSETS);
    if (coordinator === undefined) this.metadata.refresh();
    else this.ctx.send(coordinator, { type: "JoinGroup", member: this.id, generation: this.generation });
  }

  onJoined({ member, generation, positions }: JoinGroupResponse): void {
    if (member !== this.id || generation <= this.generation) return;
    this.generation = generation;
    this.positions = this.startAt(positions);
    this.ctx.fact("assigned", { generation, positions: Object.fromEntries(this.positions) });
    this.ctx.cancelTimer("join");
    this.heartbeat();
    this.events.joined();
  }

  protected startAt(positions: JoinGroupResponse["positions"]): Map<Partition, number> {
    return new Map(Object.entries(positions));
  }

  private heartbeat(): void {
    const { id: member, generation } = this;
    const coordinator = this.metadata.leaderOf(OFFSETS);
    if (coordinator !== undefined) this.ctx.send(coordinator, { type: "Heartbeat", member, generation });
    this.ctx.setTimer("heartbeat", this.settings.groupSessionMs / 5);
  }

  onHeartbeatResponse({ member, generation, rebalances }: HeartbeatResponse): void {
    if (rebalances && member === this.id && generation === this.generation && this.positions !== undefined)
      this.events.rebalances();
  }

  /** Returns whether the timer was one of the membership. */
  onTimer(name: string): boolean {
    if (name === "join") {
      this.metadata.refresh();
      this.join();
    } else if (name === "heartbeat") {
      this.metadata.refresh();
      this.heartbeat();
    }
    return name === "join" || name === "heartbeat";
  }
}
