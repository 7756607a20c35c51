/** A write-ahead log: a forced entry is on disk before any later message is sent. Several protocols use it; it is not one itself. */

import type { Disk, Torn } from "../../harness/protocol.ts";

interface Numbered<Entry> {
  readonly number: number;
  readonly entry: Entry;
}

export class WriteAheadLog<Entry> {
  private readonly disk: Disk;
  private readonly name: string;
  private length = 0;

  constructor(disk: Disk, name = "log") {
    this.disk = disk;
    this.name = name;
  }

  /**
   * The longest prefix that is complete and in sequence. What follows (a torn entry, or one after a gap) was never forced and so
   * never mentioned in a message, and is removed.
   */
  recover(): readonly Entry[] {
    const log = this.disk.log<Numbered<Entry>>(this.name);
    const found = log.entries();
    const entries: Entry[] = [];
    for (const one of found) {
      if (isTorn(one) || one.number !== entries.length + 1) break;
      entries.push(one.entry);
    }
    if (entries.length < found.length) {
      log.truncate(entries.length);
      this.disk.sync();
    }
    this.length = entries.length;
    return entries;
  }

  /** The entry can be lost in a crash until something is forced after it. */
  append(entry: Entry): void {
    this.length += 1;
    this.disk.log<Numbered<Entry>>(this.name).append({ number: this.length, entry });
  }

  /** Makes all appended entries durable before the node's next effect. `entry` is appended first, if given. */
  force(entry?: Entry): void {
    if (entry !== undefined) this.append(entry);
    this.disk.sync();
  }

  /** Keeps the first `length` entries. It syncs, as a crash could otherwise undo this and keep a later append. */
  truncate(length: number): void {
    this.length = length;
    this.disk.log(this.name).truncate(length);
    this.disk.sync();
  }
}

function isTorn(entry: object): entry is Torn {
  return "torn" in entry;
}
