/** The history of a server: its transactions in order, on disk with a copy in memory. */

import type { Disk, Log, Torn } from "../../harness/protocol.ts";
import type { Entry, Origin } from "./messages.ts";
import type { Txn } from "./tree.ts";
import { noZxid, type Zxid } from "./zxid.ts";

const FILE = "history";

/**
 * Returns what can be trusted after a crash: the entries up to the first gap or torn one. Later ones were never synced, so they were never
 * acknowledged.
 */
export function recoverable(found: readonly (Entry | Torn)[]): readonly Entry[] {
  const entries: Entry[] = [];
  for (const entry of found) {
    if ("torn" in entry || entry.index !== entries.length + 1) break;
    entries.push(entry);
  }
  return entries;
}

export class History {
  private readonly disk: Disk;
  protected entries: Entry[] = [];

  constructor(disk: Disk) {
    this.disk = disk;
  }

  recover(): void {
    const found = this.file.entries();
    this.entries = [...recoverable(found)];
    if (this.entries.length < found.length) this.truncate(this.entries.length);
  }

  get length(): number {
    return this.entries.length;
  }

  get lastZxid(): Zxid {
    return this.entries.at(-1)?.zxid ?? noZxid;
  }

  /** The entry after the first `index` ones. */
  at(index: number): Entry | undefined {
    return this.entries[index];
  }

  /** How many transactions have this zxid or a smaller one. */
  lengthUpTo(zxid: Zxid): number {
    let { length } = this.entries;
    while (length > 0 && this.entries[length - 1]!.zxid > zxid) length -= 1;
    return length;
  }

  after(length: number): readonly Entry[] {
    return this.entries.slice(length);
  }

  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      this.file.append(entry);
      this.entries.push(entry);
    }
  }

  next(zxid: Zxid, txn: Txn, origin: Origin | null): Entry {
    return { index: this.entries.length + 1, zxid, txn, origin };
  }

  /**
   * Keeps the first `length` entries. Synced before anything is appended: otherwise, after a crash, a new entry could follow an old
   * one that should be gone.
   */
  truncate(length: number): void {
    this.file.truncate(length);
    this.disk.sync();
    this.entries.length = length;
  }

  protected get file(): Log<Entry> {
    return this.disk.log<Entry>(FILE);
  }
}
