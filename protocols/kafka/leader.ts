/**
 * The leader of a partition, for one leader epoch: appends what producers send, answers fetches, and decides what is committed.
 *
 * A record is committed when every in-sync replica has it, and the high watermark is the first offset that is not. The leader chooses the
 * in-sync replicas, but the controller must confirm them, because it elects the next leader from them. Until then the leader counts the
 * replicas of both sets (KIP-497).
 */

import type { Context, Ms, NodeId } from "../../harness/protocol.ts";
import type {
  Acks,
  EpochEnd,
  FetchConsumer,
  FetchFollower,
  LogEnd,
  LogRecord,
  Message,
  PartitionState,
  Produce,
  ProduceResponse,
} from "./messages.ts";
import type { Replica } from "./replica.ts";
import type { Settings } from "./settings.ts";

/** The most records in one response. */
const mostRecords = 8;

/** What the leader knows of a follower, from its fetches in this epoch. */
export interface FollowerState {
  /** Everything before this offset is on the follower's disk. */
  endOffset: number;
  /** When the follower last had the whole log. */
  caughtUpMs: Ms;
  /** The log end and the time of its previous fetch. */
  previous: { readonly end: number; readonly atMs: Ms };
  /** A fetch that waits for something new. */
  waiting: { readonly fetch: FetchFollower; readonly sinceMs: Ms } | undefined;
  /** The high watermark in the latest response. */
  sentHighWatermark: number;
}

/** Called when the record is committed, with its offset. */
interface Waiting {
  readonly offset: number;
  readonly committed: () => void;
}

export class Leader {
  protected readonly ctx: Context<Message>;
  protected readonly replica: Replica;
  protected readonly settings: Settings;
  readonly epoch: number;
  /** Where this leader's epoch begins in the log. */
  protected readonly epochStart: number;
  protected state: PartitionState;
  /** Replicas that this leader has proposed as in-sync, and that the controller may have accepted. */
  protected proposed: readonly NodeId[] = [];
  protected readonly followers = new Map<NodeId, FollowerState>();
  private waiting: Waiting[] = [];
  private readonly sinceMs: Ms;

  constructor(ctx: Context<Message>, replica: Replica, state: PartitionState, settings: Settings) {
    this.ctx = ctx;
    this.replica = replica;
    this.state = state;
    this.settings = settings;
    this.epoch = state.leaderEpoch;
    this.epochStart = replica.log.end;
    this.sinceMs = ctx.elapsed();
  }

  begin(): void {
    const { partition } = this.replica;
    this.ctx.fact("leads", { partition, epoch: this.epoch });
    if (this.epoch > 1) this.ctx.sometimes("second leader elected");
    this.stateCommitted();
    this.advance();
  }

  /** Also at the start: the former incarnation may have crashed between its checkpoint and this fact. */
  private stateCommitted(): void {
    const { partition, highWatermark } = this.replica;
    this.ctx.fact("committed", { partition, epoch: this.epoch, end: highWatermark });
  }

  /** The controller has changed the in-sync replicas. */
  update(state: PartitionState): void {
    this.state = state;
    this.proposed = [];
    this.advance();
  }

  // Producers

  onProduce(from: NodeId, { correlationId, acks, value, stamp }: Produce): void {
    const answer = (result: ProduceResponse["result"]): void =>
      this.ctx.send(from, { type: "ProduceResponse", correlationId, result });
    if (acks === "all" && !this.hasEnoughReplicas()) {
      this.ctx.sometimes("too few in-sync replicas");
      answer({ error: "NOT_ENOUGH_REPLICAS" });
      return;
    }
    const standing = stamp === undefined ? { next: true } : this.replica.producers.check(stamp);
    if ("error" in standing) {
      answer(standing);
      return;
    }
    const duplicate = "offset" in standing;
    if (duplicate) this.ctx.sometimes("retried record recognised");
    const offset = duplicate ? standing.offset : this.append(value, stamp);
    if (this.isAcknowledgedAtOnce(acks, duplicate)) answer({ offset });
    else this.whenCommitted(offset, () => answer({ offset }));
  }

  /** A duplicate waits too: its first copy may not be committed yet. */
  protected isAcknowledgedAtOnce(acks: Acks, _duplicate: boolean): boolean {
    return acks === "1";
  }

  protected hasEnoughReplicas(): boolean {
    return this.state.isr.length >= this.settings.minInsyncReplicas;
  }

  /** Returns the record's offset. */
  append(value: LogRecord["value"], stamp?: LogRecord["stamp"]): number {
    const offset = this.replica.log.end;
    this.replica.append([{ offset, epoch: this.epoch, value, ...(stamp !== undefined && { stamp }) }]);
    this.answerFollowers();
    return offset;
  }

  whenCommitted(offset: number, committed: () => void): void {
    this.waiting.push({ offset, committed });
    this.advance();
  }

  // Commitment

  /** Raises the high watermark as far as all in-sync replicas have come, and tells those who wait for it. */
  protected advance(): void {
    const { replica } = this;
    const ends = this.countedReplicas().map((id) => this.endOffsetOf(id));
    if (replica.raiseHighWatermark(Math.min(replica.log.end, ...ends))) {
      this.stateCommitted();
      this.answerFollowers();
    }
    if (!this.hasEnoughReplicas()) return;
    const committed = this.waiting.filter(({ offset }) => offset < replica.highWatermark);
    this.waiting = this.waiting.filter(({ offset }) => offset >= replica.highWatermark);
    for (const { committed: notify } of committed) notify();
  }

  /** The in-sync replicas, and those that may be by now. */
  protected countedReplicas(): readonly NodeId[] {
    return [...new Set([...this.state.isr, ...this.proposed])];
  }

  private endOffsetOf(id: NodeId): number {
    return id === this.ctx.id ? this.replica.log.end : (this.followers.get(id)?.endOffset ?? 0);
  }

  // Followers

  onFetchFollower(from: NodeId, fetch: FetchFollower): void {
    if (fetch.leaderEpoch !== this.epoch) return;
    const { end } = fetch;
    const { log } = this.replica;
    if (!this.isShared(end)) {
      this.ctx.sometimes("follower diverged");
      this.respond(from, fetch, { diverging: log.endOfEpoch(end.lastEpoch) });
      return;
    }
    const nowMs = this.ctx.elapsed();
    const follower = this.followers.get(from) ?? {
      endOffset: 0,
      caughtUpMs: nowMs,
      previous: { end: log.end, atMs: nowMs },
      waiting: undefined,
      sentHighWatermark: 0,
    };
    this.followers.set(from, follower);
    if (end.offset >= log.end) follower.caughtUpMs = nowMs;
    else if (end.offset >= follower.previous.end) follower.caughtUpMs = Math.max(follower.caughtUpMs, follower.previous.atMs);
    follower.previous = { end: log.end, atMs: nowMs };
    follower.endOffset = Math.max(follower.endOffset, end.offset);
    follower.waiting = { fetch, sinceMs: nowMs };
    if (this.proposed.length === 0) this.reviewReplicas();
    this.advance();
    this.answerFollower(from, follower);
  }

  /** Whether a log with this end is a prefix of the leader's. */
  protected isShared(end: LogEnd): boolean {
    return this.replica.log.startsWith(end);
  }

  private answerFollowers(): void {
    for (const [id, follower] of this.followers) this.answerFollower(id, follower);
  }

  /** Answers at once if there is something new, otherwise when the wait is over. */
  private answerFollower(id: NodeId, follower: FollowerState): void {
    if (follower.waiting === undefined) return;
    const { fetch, sinceMs } = follower.waiting;
    const { log, highWatermark } = this.replica;
    const isNews = log.end > fetch.end.offset || highWatermark > follower.sentHighWatermark;
    if (!isNews && this.ctx.elapsed() - sinceMs < this.settings.fetchWaitMs) return;
    follower.waiting = undefined;
    follower.sentHighWatermark = highWatermark;
    this.respond(id, fetch, {});
  }

  private respond(to: NodeId, { partition, leaderEpoch, end }: FetchFollower, more: { readonly diverging?: EpochEnd }): void {
    const { log, highWatermark } = this.replica;
    const records = more.diverging === undefined ? log.read(end.offset, log.end, mostRecords) : [];
    this.ctx.send(to, { type: "FetchFollowerResponse", partition, leaderEpoch, end, highWatermark, records, ...more });
  }

  // In-sync replicas

  tick(): void {
    this.answerFollowers();
    this.reviewReplicas();
  }

  /** Proposes the replicas that are in sync. Repeated until the controller has answered with another partition epoch. */
  protected reviewReplicas(): void {
    const { partition } = this.replica;
    const { isr, leaderEpoch, partitionEpoch } = this.state;
    const wanted = this.ctx.nodes("broker").filter((id) => id === this.ctx.id || this.isInSync(id));
    const same = wanted.length === isr.length && wanted.every((id) => isr.includes(id));
    if (same && this.proposed.length === 0) return;
    this.proposed = [...new Set([...this.proposed, ...wanted])];
    this.ctx.send(this.ctx.nodes("controller")[0]!, {
      type: "AlterPartition",
      partition,
      leaderEpoch,
      partitionEpoch,
      isr: wanted,
    });
  }

  protected isInSync(id: NodeId): boolean {
    const follower = this.followers.get(id);
    if (this.state.isr.includes(id)) return this.keepsUp(follower);
    return follower !== undefined && this.keepsUp(follower) && follower.endOffset >= this.joinOffset();
  }

  /** A follower without a fetch in this epoch gets as long as one that has fallen behind. */
  private keepsUp(follower: FollowerState | undefined): boolean {
    const { log } = this.replica;
    if (follower?.endOffset === log.end) return true;
    return this.ctx.elapsed() - (follower?.caughtUpMs ?? this.sinceMs) <= this.settings.lagMs;
  }

  /**
   * A follower joins when it has every record that may be committed. The high watermark is not enough: right after an election the new
   * leader may not know yet how far its predecessor had committed, but all of it lies before its own epoch (KAFKA-7128).
   */
  protected joinOffset(): number {
    return Math.max(this.replica.highWatermark, this.epochStart);
  }

  // Consumers

  onFetchConsumer(from: NodeId, { correlationId, partition, offset }: FetchConsumer): void {
    const records = this.replica.log.read(offset, this.visibleEnd(), mostRecords);
    this.ctx.send(from, { type: "FetchConsumerResponse", correlationId, partition, result: { records } });
  }

  protected visibleEnd(): number {
    return this.replica.highWatermark;
  }
}
