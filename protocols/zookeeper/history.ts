/** The history of a server: a snapshot and the transactions after it, on disk with a copy in memory. */

import type { Disk, Log, Torn } from "../../harness/protocol.ts";
import type { Entry, Origin, Snapshot } from "./messages.ts";
import { emptyTree, type Txn } from "./tree.ts";
import { noZxid, type Zxid } from "./zxid.ts";

/** Two files hold the log in turn. The snapshot on disk names the one that counts. */
type File = "history" | "history-2";

const SNAPSHOT = "snapshot";

/**
 * Returns what can be trusted after a crash: the entries up to the first gap or torn one. Later ones were never synced, so they were never
 * acknowledged.
 */
export function recoverable(found: readonly (Entry | Torn)[], base = 0): readonly Entry[] {
  const entries: Entry[] = [];
  for (const entry of found) {
    if ("torn" in entry || entry.index !== base + entries.length + 1) break;
    entries.push(entry);
  }
  return entries;
}

export class History {
  private readonly disk: Disk;
  /** Holds committed transactions only, so no leader truncates them. */
  snapshot: Snapshot = { index: 0, zxid: noZxid, tree: emptyTree };
  protected entries: Entry[] = [];
  private name: File = "history";

  constructor(disk: Disk) {
    this.disk = disk;
  }

  recover(): void {
    const saved = this.disk.read<{ readonly snapshot: Snapshot; readonly file: File }>(SNAPSHOT);
    this.snapshot = saved?.snapshot ?? this.snapshot;
    this.name = saved?.file ?? this.name;
    const found = this.file.entries();
    this.entries = [...recoverable(found, this.snapshot.index)];
    if (this.entries.length < found.length) this.truncate(this.length);
  }

  /** With the transactions in the snapshot, like all lengths and indexes here. */
  get length(): number {
    return this.snapshot.index + this.entries.length;
  }

  get lastZxid(): Zxid {
    return this.entries.at(-1)?.zxid ?? this.snapshot.zxid;
  }

  /** The entry after the first `index` ones, unless it is in the snapshot. */
  at(index: number): Entry | undefined {
    return this.entries[index - this.snapshot.index];
  }

  /** How many transactions have this zxid or a smaller one; at least those of the snapshot. */
  lengthUpTo(zxid: Zxid): number {
    let { length } = this.entries;
    while (length > 0 && this.entries[length - 1]!.zxid > zxid) length -= 1;
    return this.snapshot.index + length;
  }

  after(length: number): readonly Entry[] {
    return this.entries.slice(Math.max(0, length - this.snapshot.index));
  }

  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      this.file.append(entry);
      this.entries.push(entry);
    }
  }

  next(zxid: Zxid, txn: Txn, origin: Origin | null): Entry {
    return { index: this.length + 1, zxid, txn, origin };
  }

  /**
   * Keeps the first `length` entries. Synced before anything is appended: otherwise, after a crash, a new entry could follow an old
   * one that should be gone.
   */
  truncate(length: number): void {
    this.file.truncate(length - this.snapshot.index);
    this.disk.sync();
    this.entries.length = length - this.snapshot.index;
  }

  /** Makes the history this snapshot and these entries. They go to the other file first, so a crash leaves the old history or the new. */
  replace(snapshot: Snapshot, entries: readonly Entry[]): void {
    this.name = this.name === "history" ? "history-2" : "history";
    this.snapshot = snapshot;
    this.truncate(snapshot.index);
    this.append(entries);
    this.disk.sync();
    this.save({ snapshot, file: this.name });
  }

  protected save(saved: object): void {
    this.disk.write(SNAPSHOT, saved);
    this.disk.sync();
  }

  protected get file(): Log<Entry> {
    return this.disk.log<Entry>(this.name);
  }
}
