/**
 * ext4 with its default options: `data=ordered`, `delalloc` and `auto_da_alloc`. The names in comments are those of Linux 6.12, and the
 * reference lists each rule with its source.
 */

import { type Cover, type DiskWrite, isJournaled, journal } from "../../../sim/contract/write-order.ts";
import type { DiskCrash, Remains } from "../../../sim/servers/machine.ts";
import { type Change, endOf, isAppend, isWrite, rangeOf } from "./changes.ts";
import type { Contents } from "./contents.ts";
import { changeOf, withDependencies, writesTo } from "./dependencies.ts";
import type { DiskModel, SyncRequest } from "./disk-model.ts";
import { blockEnd, blocksOf, Extents, type Range, wholeFile } from "./extents.ts";
import { remainsOf } from "./power-cut.ts";

/** The mount option `commit`. */
const commitUs = 5_000_000;
/** `dirty_expire_centisecs`, plus `dirty_writeback_centisecs` until the flusher wakes. */
const writeBackUs = 35_000_000;

/** What a change found in its file. */
interface Circumstances {
  readonly oldSize: number;
  /** The blocks of a write that held no data. They become part of the file by a commit after their data is written. */
  readonly newBlocks: readonly Range[];
  /** Whether a write grows the file within a last block that holds data. */
  readonly growsInBlock: boolean;
}

const sequenceOf = (write: DiskWrite): number => write.stamp?.sequence ?? 0;

export class Ext4 implements DiskModel {
  readonly metadataOrder = [journal];
  readonly flushesReplacements = true;
  /** By file: the last write whose transaction fsync waits for (`i_sync_tid`), and fdatasync (`i_datasync_tid`). */
  private readonly syncSequences = new Map<string, number>();
  private readonly datasyncSequences = new Map<string, number>();
  private readonly circumstances = new Map<Change, Circumstances>();
  /** The journal is known to be committed up to this write. */
  private committed = 0;
  /** During a power cut: the appends whose size the journal has committed. */
  private readonly sized = new Set<Change>();

  onNameChange(id: string, sequence: number, isNew: boolean): void {
    this.syncSequences.set(id, sequence);
    if (isNew) this.datasyncSequences.set(id, sequence);
  }

  onChange(id: string, sequence: number, change: Change, { size, written }: Contents): void {
    const newBlocks = isWrite(change) ? written.gaps(blocksOf(rangeOf(change))) : [];
    const growsInBlock = isAppend(change) && change.at < blockEnd(size) && written.overlaps([size, blockEnd(size)]);
    this.circumstances.set(change, { oldSize: size, newBlocks, growsInBlock });
    // Every change sets the modification time.
    this.syncSequences.set(id, sequence);
    if (!isWrite(change) || isAppend(change)) this.datasyncSequences.set(id, sequence);
  }

  /** `ext4_sync_file`: writes the pages of the range, and waits for the transaction that last changed the inode. */
  coverOf({ id, isDirectory, isDataOnly, range = wholeFile, sequence }: SyncRequest): Cover {
    const lastChange = (isDataOnly === true ? this.datasyncSequences : this.syncSequences).get(id) ?? 0;
    const isFlushed = (write: DiskWrite): boolean =>
      write.name === id && sequenceOf(write) <= sequence && writesTo(changeOf(write), range);
    return (own, related) => {
      // Delayed allocation changes the inode only now. The sync of a directory is `ext4_force_commit`.
      const commitsAll = isDirectory || own.some((write) => isFlushed(write) && this.allocates(changeOf(write)!));
      const last = commitsAll ? sequence : lastChange;
      const writes = last > this.committed ? related() : own;
      this.committed = Math.max(this.committed, last);
      return withDependencies(writes, (write) => isFlushed(write) || (isJournaled(write) && sequenceOf(write) <= last));
    };
  }

  readonly writtenBack = (unsynced: readonly DiskWrite[], nowUs: number): ReadonlySet<DiskWrite> => {
    const ageOf = (write: DiskWrite): number => nowUs - (write.stamp?.appliedUs ?? nowUs);
    const lastCommitted = unsynced.findLast((write) => ageOf(write) >= commitUs);
    if (lastCommitted !== undefined) this.committed = Math.max(this.committed, sequenceOf(lastCommitted));
    return withDependencies(unsynced, (write) => ageOf(write) >= (isJournaled(write) ? commitUs : writeBackUs));
  };

  /** The journal survives up to some point. */
  readonly crash: DiskCrash = (unsynced, nextRandom, tearsNext) => {
    const commits = unsynced.flatMap((write, i) => (isJournaled(write) ? [i] : []));
    const firstLost = (tearsNext ? undefined : commits[nextRandom(0) % (commits.length + 1)]) ?? unsynced.length;
    const kept = withDependencies(unsynced, (write, i) => i < firstLost && isJournaled(write));
    for (const write of kept) this.committed = Math.max(this.committed, sequenceOf(write));
    for (const write of unsynced) {
      const change = changeOf(write);
      if (change !== undefined && sequenceOf(write) <= this.committed) this.sized.add(change);
    }
    return { kept, lost: this.lostWithJournal(unsynced.slice(firstLost)) };
  };

  /** Of the writes after the last commit, only overwrites of blocks that the file had by then can survive. */
  private lostWithJournal(writes: readonly DiskWrite[]): Set<DiskWrite> {
    const lost = new Set<DiskWrite>();
    const lostPages = new Map<string, Extents>();
    for (const write of writes) {
      const change = changeOf(write);
      if (change === undefined) {
        if (isJournaled(write)) lost.add(write);
        continue;
      }
      const pages = lostPages.get(write.name) ?? new Extents();
      lostPages.set(write.name, pages);
      const own = blocksOf(rangeOf(change));
      if (isWrite(change) && !isAppend(change) && !this.allocates(change) && !pages.overlaps(own)) continue;
      lost.add(write);
      pages.set(own);
      if (!isWrite(change)) pages.set([this.circumstances.get(change)!.oldSize, Number.POSITIVE_INFINITY]);
    }
    return lost;
  }

  readonly remainsOf: DiskModel["remainsOf"] = (unsynced, nextRandom, tearsLast, more) => {
    const changes = unsynced as readonly Change[];
    const newBlocks = new Extents();
    for (const change of changes) for (const range of this.circumstances.get(change)?.newBlocks ?? []) newBlocks.set(range);
    return this.withCommittedSize(changes, remainsOf(changes, nextRandom, tearsLast, { ...more, growsLast: true, newBlocks }));
  };

  /**
   * `ext4_da_do_write_end`: an append within an allocated block puts the new size into the journal at once, and nothing orders its data
   * before that. So after a commit, the file can end in zeroes up to the end of that block.
   */
  private withCommittedSize(changes: readonly Change[], remains: Remains): Remains {
    const appends = changes.filter(isAppend);
    const [first] = appends;
    const last = appends.findLast((append) => this.sized.has(append));
    if (first === undefined || last === undefined || this.circumstances.get(first)?.growsInBlock !== true) return remains;
    const size = Math.min(endOf(last), blockEnd(first.oldSize));
    const entries = remains.entries as readonly Change[];
    if (entries.some((entry) => isWrite(entry) && endOf(entry) >= size)) return remains;
    const growth = { at: size, bytes: "", oldSize: first.oldSize, ms: last.ms };
    return { entries: [...entries, growth], lost: Math.max(0, remains.lost - 1), torn: remains.torn + Math.min(1, remains.lost) };
  }

  private allocates(change: Change): boolean {
    return (this.circumstances.get(change)?.newBlocks.length ?? 0) > 0;
  }
}
