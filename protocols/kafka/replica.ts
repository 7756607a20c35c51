/** A broker's copy of a partition, whatever its role: the log, the producers in it, and the high watermark. */

import type { Context } from "../../harness/protocol.ts";
import { PartitionLog } from "./log.ts";
import type { LogRecord, Partition } from "./messages.ts";
import { ProducerStates } from "./producer-states.ts";

export class Replica {
  protected readonly ctx: Context;
  readonly partition: Partition;
  readonly log: PartitionLog;
  readonly producers = new ProducerStates();
  /** All records before this offset are committed, as far as this replica knows. Consumers see only these. */
  highWatermark = 0;
  private readonly flushesLater: boolean;

  /** `flushesLater`: the broker syncs from time to time, and only replication protects a record until then. */
  constructor(ctx: Context, partition: Partition, flushesLater = false) {
    this.ctx = ctx;
    this.flushesLater = flushesLater;
    this.partition = partition;
    this.log = new PartitionLog(ctx.disk, partition);
  }

  restore(): void {
    const records = this.log.restore();
    this.producers.restore(records);
    this.highWatermark = Math.min(this.ctx.disk.read<number>(this.checkpoint) ?? 0, this.log.end);
    this.ctx.fact("recovered", { partition: this.partition, records: [...records] });
  }

  /** Flushes the records to disk before anything else happens: a fetch or an acknowledgement promises them. */
  append(records: readonly LogRecord[]): void {
    for (const record of records) {
      this.log.append(record);
      this.producers.add(record);
    }
    this.flush();
    this.ctx.fact("appended", { partition: this.partition, records });
  }

  protected flush(): void {
    if (!this.flushesLater) this.ctx.disk.sync();
  }

  /** Flushed as well, so that no record that is appended later can be taken for the continuation of a removed one. */
  truncate(end: number): void {
    if (end >= this.log.end) return;
    this.producers.restore(this.log.truncate(end));
    this.ctx.disk.sync();
    this.ctx.fact("truncated", { partition: this.partition, end });
    this.highWatermark = Math.min(this.highWatermark, end);
  }

  /** Returns whether it rose. It is checkpointed without a flush: an older value is right too. */
  raiseHighWatermark(offset: number): boolean {
    const next = Math.min(offset, this.log.end);
    if (next <= this.highWatermark) return false;
    this.highWatermark = next;
    this.ctx.disk.write(this.checkpoint, next);
    return true;
  }

  private get checkpoint(): string {
    return `high watermark of ${this.partition}`;
  }
}
