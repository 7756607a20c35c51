/**
 * The coordinator of the consumer group: the broker that leads the offsets topic. It divides the partitions among the members, notices members
 * that are gone, and records how far each partition is processed.
 *
 * When a member comes or goes, the group rebalances: each member stops, commits, and joins again; then the next generation begins. Offsets
 * are accepted only from members of the current generation, so a consumer that was considered dead cannot overwrite those of its successor.
 *
 * Kafka's members get their assignment by SyncGroup from one of them, and their offsets by OffsetFetch. Here the coordinator assigns (as since
 * KIP-848), and one answer has it all.
 */

import type { Context, Ms, NodeId } from "../../harness/protocol.ts";
import { applyRecord, assign, type GroupState, noGroup } from "./group-state.ts";
import type { Leader } from "./leader.ts";
import type {
  Assignment,
  GroupRecord,
  Heartbeat,
  JoinGroup,
  MemberId,
  Message,
  OffsetCommit,
  OffsetCommitResponse,
} from "./messages.ts";
import type { Replica } from "./replica.ts";
import type { Settings } from "./settings.ts";

interface Member {
  readonly client: NodeId;
  heardMs: Ms;
  /** Waits for the next generation. */
  joins: boolean;
}

export class GroupCoordinator {
  protected readonly ctx: Context<Message>;
  private readonly leader: Leader;
  protected readonly replica: Replica;
  protected readonly settings: Settings;
  /** With everything that this coordinator has appended. Members learn of it only once it is committed. */
  protected state: GroupState = noGroup;
  /** The newest generation that may be announced to members. */
  private begun = 0;
  private readonly members = new Map<MemberId, Member>();
  private rebalanceSinceMs: Ms | undefined;
  private loaded = false;

  constructor(ctx: Context<Message>, leader: Leader, replica: Replica, settings: Settings) {
    this.ctx = ctx;
    this.leader = leader;
    this.replica = replica;
    this.settings = settings;
  }

  /** Reads the topic to its end, and serves when all of that is committed. */
  begin(): void {
    const { log } = this.replica;
    this.state = this.load();
    for (const member of Object.keys(this.state.assignment))
      this.members.set(member, { client: clientOf(member), heardMs: this.ctx.elapsed(), joins: false });
    if (this.state.generation > 0) this.ctx.sometimes("group loaded by a new coordinator");
    const serve = (): void => {
      this.loaded = true;
      this.begun = this.state.generation;
    };
    if (log.end === 0) serve();
    else this.leader.whenCommitted(log.end - 1, serve);
  }

  protected load(): GroupState {
    const { log } = this.replica;
    return log.read(0, log.end, log.end).reduce((state, { value }) => applyRecord(state, value as GroupRecord), noGroup);
  }

  private append(record: GroupRecord): number {
    this.state = applyRecord(this.state, record);
    return this.leader.append(record);
  }

  // Members

  /** From a new member, from one that rebalances, or again from one whose answer was lost. */
  onJoinGroup(from: NodeId, { member, generation }: JoinGroup): void {
    if (!this.loaded) return;
    const isMember = this.state.assignment[member] !== undefined;
    const known = this.members.get(member) ?? { client: from, heardMs: 0, joins: false };
    known.heardMs = this.ctx.elapsed();
    this.members.set(member, known);
    if (this.rebalanceSinceMs === undefined && isMember && generation < this.state.generation) {
      if (this.begun === this.state.generation) this.sendAssignment(member);
      return;
    }
    known.joins = true;
    this.rebalance();
  }

  onHeartbeat(from: NodeId, { member, generation }: Heartbeat): void {
    if (!this.loaded) return;
    const known = this.members.get(member);
    if (known !== undefined) known.heardMs = this.ctx.elapsed();
    const isCurrent = known !== undefined && generation === this.state.generation;
    const rebalances = !isCurrent || this.rebalanceSinceMs !== undefined;
    this.ctx.send(from, { type: "HeartbeatResponse", member, generation, rebalances });
  }

  /** Removes members that are silent, and ends a rebalance for which some member lets the others wait. */
  tick(): void {
    if (!this.loaded) return;
    const nowMs = this.ctx.elapsed();
    for (const [member, { heardMs }] of this.members) {
      if (nowMs - heardMs <= this.settings.groupSessionMs) continue;
      this.members.delete(member);
      this.ctx.sometimes("member expired");
      if (this.state.assignment[member] !== undefined) this.rebalanceSinceMs ??= nowMs;
    }
    if (this.rebalanceSinceMs !== undefined) this.rebalance();
  }

  private rebalance(): void {
    const nowMs = this.ctx.elapsed();
    this.rebalanceSinceMs ??= nowMs;
    const missing = [...this.members].filter(([, { joins }]) => !joins);
    if (missing.length > 0 && nowMs - this.rebalanceSinceMs <= this.settings.groupSessionMs) return;
    for (const [member] of missing) this.members.delete(member);
    this.rebalanceSinceMs = undefined;
    for (const member of this.members.values()) member.joins = false;
    this.beginGeneration();
  }

  private beginGeneration(): void {
    const generation = this.state.generation + 1;
    if (generation > 1) this.ctx.sometimes("group rebalanced");
    const assignment = this.divide([...this.members.keys()]);
    const offset = this.append({ generation, assignment });
    this.leader.whenCommitted(offset, () => {
      if (generation !== this.state.generation) return;
      this.begun = generation;
      this.ctx.fact("generation-committed", { generation, at: offset });
      for (const member of this.members.keys()) this.sendAssignment(member);
    });
  }

  protected divide(members: readonly MemberId[]): Assignment {
    return assign(this.settings.partitions, members);
  }

  /** All offsets of earlier generations lie before this one in the log, so they are committed as well. */
  private sendAssignment(member: MemberId): void {
    const { generation, assignment, offsets } = this.state;
    const positions = Object.fromEntries((assignment[member] ?? []).map((partition) => [partition, offsets[partition] ?? 0]));
    this.ctx.send(clientOf(member), { type: "JoinGroupResponse", member, generation, positions });
  }

  // Offsets

  onOffsetCommit(from: NodeId, { correlationId, member, generation, offsets }: OffsetCommit): void {
    if (!this.loaded) return;
    const answer = (result: OffsetCommitResponse["result"]): void =>
      this.ctx.send(from, { type: "OffsetCommitResponse", correlationId, result });
    if (!this.isOfGroup(member, generation)) {
      this.ctx.sometimes("commit of an earlier generation refused");
      answer("ILLEGAL_GENERATION");
      return;
    }
    const newest = Object.entries(offsets).map(([partition, offset]) => [
      partition,
      this.isNewer(partition, offset) ? offset : this.state.offsets[partition],
    ]);
    // Also what is known already: a coordinator that has been replaced without noticing cannot get anything committed.
    const last = this.append({ generation, offsets: Object.fromEntries(newest) });
    this.whenRecorded(last, () => {
      this.ctx.fact("offsets-committed", { generation, offsets: Object.fromEntries(newest), at: last });
      answer("ok");
    });
  }

  protected whenRecorded(offset: number, respond: () => void): void {
    this.leader.whenCommitted(offset, respond);
  }

  protected isOfGroup(member: MemberId, generation: number): boolean {
    return generation === this.state.generation && this.state.assignment[member] !== undefined;
  }

  /** A commit may arrive late or again, after a later one. Kafka's do not, as TCP keeps them in order. */
  protected isNewer(partition: string, offset: number): boolean {
    return offset > (this.state.offsets[partition] ?? 0);
  }
}

function clientOf(member: MemberId): NodeId {
  return member.slice(0, member.lastIndexOf("-"));
}
