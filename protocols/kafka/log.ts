/** A partition's log: a copy in memory for reading, the original on disk, and where its leader epochs end. */

import type { Disk, Torn } from "../../harness/protocol.ts";
import type { EpochEnd, LogEnd, LogRecord, Partition } from "./messages.ts";

export class PartitionLog {
  private readonly disk: Disk;
  private readonly partition: Partition;
  private records: LogRecord[] = [];

  constructor(disk: Disk, partition: Partition) {
    this.disk = disk;
    this.partition = partition;
  }

  /** Reads the log from disk. Keeps the records up to the first that is torn or missing; later ones were never flushed. */
  restore(): readonly LogRecord[] {
    const found = this.disk.log<LogRecord>(this.partition).entries();
    this.records = [];
    for (const record of found) {
      if (isTorn(record) || record.offset !== this.records.length || record.epoch < this.lastEpoch) break;
      this.records.push(record);
    }
    if (this.records.length < found.length) {
      this.disk.log(this.partition).truncate(this.records.length);
      this.disk.sync();
    }
    return this.records;
  }

  /** The offset of the next record: Kafka's log end offset. */
  get end(): number {
    return this.records.length;
  }

  /** The epoch of the last record; 0 if there is none. */
  get lastEpoch(): number {
    return this.records.at(-1)?.epoch ?? 0;
  }

  /** At most `limit` records, from this offset to the one before `end`. */
  read(offset: number, end: number, limit: number): readonly LogRecord[] {
    return this.records.slice(offset, Math.max(offset, Math.min(end, offset + limit)));
  }

  append(record: LogRecord): void {
    this.disk.log<LogRecord>(this.partition).append(record);
    this.records.push(record);
  }

  /** Keeps the records before this offset, and returns them. */
  truncate(end: number): readonly LogRecord[] {
    this.disk.log(this.partition).truncate(end);
    this.records.length = end;
    return this.records;
  }

  /** Whether a log with this end is a prefix of this one: a leader gives an offset of its epoch to one record only. */
  startsWith({ offset, lastEpoch }: LogEnd): boolean {
    return offset === 0 || this.records[offset - 1]?.epoch === lastEpoch;
  }

  /** The last epoch in this log that is not after `epoch`, and its end (the OffsetsForLeaderEpoch request of KIP-101 and KIP-279). */
  endOfEpoch(epoch: number): EpochEnd {
    let endOffset = this.end;
    while (endOffset > 0 && this.records[endOffset - 1]!.epoch > epoch) endOffset -= 1;
    return { epoch: this.records[endOffset - 1]?.epoch ?? 0, endOffset };
  }
}

function isTorn(record: object): record is Torn {
  return "torn" in record;
}
