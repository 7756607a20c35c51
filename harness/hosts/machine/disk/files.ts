/**
 * The files of a machine, on its simulated disk. What a program writes is seen at once by every process of the machine. What survives a
 * power cut depends on what was synced, and on the disk model (models.ts).
 *
 * Their names are in namespace.ts. A file is a log of changes (changes.ts), of which a power cut may lose or tear any that
 * were not synced (power-cut.ts). A kill loses nothing that the process has written. Faults may also fill the disk, fail or slow down its calls,
 * and damage synced bytes (damage.ts).
 *
 * Callers reject the offsets and lengths that the real system rejects. Those that arrive here are whole numbers and not negative.
 */

import { crc32 } from "node:zlib";
import type { Disk } from "../../../protocol.ts";
import { assertInvariant } from "../../../sim/core/assert.ts";
import type { AddedFiles } from "./added.ts";
import { type Allocation, type Change, hasValidRange, isWrite } from "./changes.ts";
import { Contents, isZero } from "./contents.ts";
import type { Names } from "./directories.ts";
import type { SyncOptions } from "./disk-model.ts";
import { blockEnd, type Range } from "./extents.ts";
import { FileError } from "./file-error.ts";
import type { Entry, Image, SparseFile } from "./image.ts";
import { Namespace, root } from "./namespace.ts";
import type { Overlay } from "./overlay.ts";
import type { SlowSync } from "./syncs.ts";
import type { Times } from "./times.ts";

/** A larger write reaches the disk in pieces of this size, and a kill may fall between two. */
const pieceBytes = 512 * 1024;
/** A larger write enters the digest as its checksum. */
const maxHashedBytes = 1_024;
/** The size that a disk reports. Only a fault fills it. */
export const diskBytes = 2 ** 40;

export class Files extends Namespace {
  private readonly contents = new Map<string, Contents>();
  /** The version of each file in `contents`, if the image has `divergence`. */
  private readonly versions = new Map<string, number>();
  /** Files that were truncated to zero, and not closed since. */
  private readonly emptied = new Set<string>();
  /** Files whose cached contents a failed sync has kept from the disk. */
  readonly unwritten: Set<string> = this.syncs.unwritten;
  /** Hears of each read and each change of a file. */
  onAccess: ((id: string, how: "reads" | "writes") => void) | undefined;
  /** How many writes a full disk has cut short. */
  shortWrites = 0;
  /** Hears of each sync for which only the caller waits. */
  onSyncBegin: (() => void) | undefined;

  protected override isCached(id: string): boolean {
    return this.contents.has(id);
  }

  /** These files as they are on `disk`, for a reader outside of the run. `hasCache`: with the data that only the page cache holds. */
  viewOn(disk: Disk, hasCache: boolean): Files {
    const view = new Files(disk, "/", this.now, this.image, { guest: "viewer" });
    view.directories.overlay = this.directories.overlay;
    for (const id of hasCache ? this.unwritten : []) {
      view.unwritten.add(id);
      if (this.contents.has(id)) view.contents.set(id, this.contents.get(id)!);
      if (this.versions.has(id)) view.versions.set(id, this.versions.get(id)!);
    }
    return view;
  }

  /** Shows the files of another version in the place of the image's. A file that a program has changed stays as it is. */
  deploy(overlay: Overlay | undefined): void {
    if (overlay === this.directories.overlay) return;
    this.directories.overlay = overlay;
    this.named = undefined;
    this.forget();
  }

  /** Shows further files, as if the image had them. They cannot be removed. */
  add(files: AddedFiles): void {
    if (this.directories.added.has(files)) return;
    this.directories.added.add(files);
    this.named = undefined;
  }

  private addedContents({ id, ms }: Entry): Buffer | undefined {
    for (const files of ms === undefined ? this.directories.added : []) {
      const bytes = files.read(id);
      if (bytes !== undefined) return bytes;
    }
    return undefined;
  }

  private load(file: Entry): Contents {
    let contents = this.contents.get(file.id);
    const { divergence } = this.image;
    if (contents !== undefined && this.versions.get(file.id) === divergence?.versionOf(file.id)) return contents;
    if (divergence !== undefined) this.versions.set(file.id, divergence.versionOf(file.id));
    const stored = divergence?.copies.get(file.id) ?? this.storedOf(file);
    const deployed = file.ms === undefined ? this.directories.overlay?.contents.get(file.id) : undefined;
    const original = this.image.contents.get(file.id) ?? this.image.sparse?.get(file.id);
    const first = deployed && this.disk.log(file.id).length === 0 ? deployed : (original ?? deployed);
    contents = new Contents(first ?? stored?.readAt(0, stored.size) ?? this.addedContents(file), file.ms ?? stored?.ms ?? 0);
    for (const change of this.disk.log<Change>(file.id).entries()) {
      // An entry that the simulator tore has lost its length too, so it is ignored.
      if (!("torn" in change)) contents.apply(change);
    }
    this.contents.set(file.id, contents);
    return contents;
  }

  size(file: Entry): number {
    return (this.storedOf(file) ?? this.load(file)).size;
  }

  changedMs(file: Entry): number {
    return this.times.changed.get(file.id) ?? this.writtenMs(file);
  }

  private writtenMs(file: Entry): number {
    return this.storedOf(file)?.ms ?? (file.kind === "file" ? this.load(file).changedMs : (file.ms ?? 0));
  }

  /** As with the mount option `noatime`, reading a file does not change the time of access. */
  timesOf(file: Entry): Times {
    const { times, image } = this;
    const changedMs = this.changedMs(file);
    const firstMs = file.ms ?? (image.divergence?.copies.get(file.id) ?? this.storedOf(file))?.ms ?? 0;
    return {
      accessedMs: times.accessed.get(file.id) ?? firstMs,
      changedMs,
      statusChangedMs: times.statusChanged.get(file.id) ?? this.writtenMs(file),
    };
  }

  /** Sets the given times. Unless it is among them, the time of the last change of status becomes the present. */
  setTimes({ id }: Entry, given: { readonly [time in keyof Times]?: number | undefined } = {}): void {
    const { accessedMs, changedMs, statusChangedMs = this.now() } = given;
    if (accessedMs !== undefined) this.times.accessed.set(id, accessedMs);
    if (changedMs !== undefined) this.times.changed.set(id, changedMs);
    this.times.statusChanged.set(id, statusChangedMs);
  }

  /** All bytes. They must not be changed. */
  read(file: Entry): Buffer {
    return this.readAt(file, 0, Number.POSITIVE_INFINITY);
  }

  /** Like `read`, for at most `length` bytes from `at` on. */
  readAt(file: Entry, at: number, length: number): Buffer {
    this.onAccess?.(file.id, "reads");
    return this.storedOf(file)?.readAt(at, length) ?? this.load(file).read(at, length);
  }

  /** From here on the file has only zeroes. */
  writtenSize(file: Entry): number {
    return this.load(file).dataEnd;
  }

  /** The parts of a range outside of which it has only zeroes. */
  dataRanges(file: Entry, range: Range): Range[] {
    return this.load(file).dataRanges(range);
  }

  /** SEEK_DATA: the first offset from `at` on in a block that was written. @throws FileError ENXIO if there is none */
  seekData(file: Entry, at: number): number {
    const { size, written } = this.load(file);
    const found = written.nextCovered(at) ?? size;
    if (at < 0 || found >= size) throw new FileError("ENXIO");
    return found;
  }

  /** SEEK_HOLE: the first offset from `at` on in a hole, or the end. @throws FileError ENXIO if `at` is not within the file */
  seekHole(file: Entry, at: number): number {
    const { size, written } = this.load(file);
    if (at < 0 || at >= size) throw new FileError("ENXIO");
    return Math.min(size, written.nextGap(at));
  }

  /** The bytes of the blocks that a file occupies. */
  allocatedSize(file: Entry): number {
    const stored = this.storedOf(file);
    return stored === undefined ? this.load(file).allocatedBytes : blockEnd(stored.size);
  }

  /** Like `allocatedSize`, without the blocks that are only reserved. */
  dataSize(file: Entry): number {
    return this.load(file).written.length;
  }

  /** In bytes: 0 while a fault has filled the disk, and otherwise `diskBytes`. */
  freeSpace(): number {
    return this.disk.lackOfSpace("/") === undefined ? diskBytes : 0;
  }

  /** The present files, whether they were synced or not, as the image for another disk. It lacks what is unchanged in `stored`. */
  snapshot(): Image {
    const names = new Map<string, Names>();
    const contents = new Map<string, Buffer>();
    const sparse = new Map<string, SparseFile>();
    const keep = (entry: Entry): void => {
      if (entry.kind === "directory") {
        if (this.isUntouched(entry)) return;
        names.set(entry.id, { ...this.names(entry) });
        for (const inner of Object.values(this.names(entry))) keep(inner);
      } else if (entry.kind === "file" && this.storedOf(entry) === undefined) {
        const file = this.load(entry).snapshot();
        if ("pieces" in file) sparse.set(entry.id, file);
        else contents.set(entry.id, file);
      }
    };
    keep(root);
    return { names, contents, sparse };
  }

  /** Writes all bytes. @throws DiskError on a full disk, where a part of them may have been written */
  write(file: Entry, at: number, bytes: Buffer): void {
    for (let done = 0; done < bytes.length;) done += this.writeSome(file, at + done, bytes.subarray(done));
  }

  /** The system call: returns how many bytes it wrote, which on a full disk may be fewer. @throws DiskError if it can write none */
  writeSome(file: Entry, at: number, bytes: Buffer): number {
    this.step("write", file);
    const count = this.space.roomFor(file.id, this.load(file), at, bytes.length);
    assertInvariant(count <= bytes.length && (count > 0 || bytes.length === 0), "a write takes some or all of its bytes");
    if (count < bytes.length) this.shortWrites++;
    this.putBytes(file, at, bytes.subarray(0, count));
    return count;
  }

  /** Writes without asking for space, as a store into a mapping has no way to fail. */
  store(file: Entry, at: number, bytes: Buffer): void {
    this.step("store", file);
    this.putBytes(file, at, bytes);
  }

  private putBytes(file: Entry, at: number, bytes: Buffer): void {
    for (let from = 0; from < bytes.length; from += pieceBytes) {
      const piece = bytes.subarray(from, from + pieceBytes);
      const [start, oldSize, ms] = [at + from, this.size(file), this.now()];
      const isLarge = piece.length > maxHashedBytes;
      if (isLarge && isZero(piece)) {
        this.change(file, { at: start, bytes: "", zeroes: piece.length, oldSize, ms });
        continue;
      }
      const write = { at: start, bytes: piece.toString("latin1"), oldSize, ms };
      this.change(file, write, { hashed: isLarge ? [start, piece.length, ms, crc32(piece)] : write });
    }
  }

  /** Also frees the blocks that were reserved beyond `size`, unless the file grows. */
  truncate(file: Entry, size: number): void {
    const contents = this.load(file);
    if (contents.size === size && contents.reserved.end <= blockEnd(size)) return;
    this.step("truncate", file);
    if (size === 0 && this.model.flushesReplacements) this.emptied.add(file.id);
    this.change(file, { size, ms: this.now() });
  }

  /** Reserves blocks, so that writes to them succeed on a full disk. @throws DiskError on a full disk, unless the file has them all */
  allocate(file: Entry, at: number, length: number, keepsSize = false): void {
    this.reserve(file, "allocate", at, length, keepsSize);
  }

  /** Like `allocate`, and the range then reads as zeroes. */
  zeroRange(file: Entry, at: number, length: number, keepsSize = false): void {
    this.reserve(file, "zero", at, length, keepsSize);
  }

  private reserve(file: Entry, how: Allocation["how"], at: number, length: number, keepsSize: boolean): void {
    this.step("allocate", file);
    if (this.load(file).nextUnallocated(at) < at + length) this.space.need(file.id);
    this.change(file, { how, at, length, minSize: keepsSize ? 0 : at + length, ms: this.now() });
  }

  /** Zeroes a range, and frees its whole blocks. The size stays. */
  punchHole(file: Entry, at: number, length: number): void {
    const size = this.size(file);
    if (at >= size) return;
    const end = at + length >= size ? blockEnd(size) : at + length;
    this.change(file, { how: "punch-hole", at, length: end - at, minSize: 0, ms: this.now() });
  }

  /** A descriptor of the file is closed. If the file was emptied, its new size goes into the journal, which orders its data before it. */
  close(file: Entry): void {
    if (!this.emptied.delete(file.id)) return;
    const [size, { changedMs: ms, statusChangedMs }] = [this.size(file), this.timesOf(file)];
    // A truncation would free the blocks that are reserved beyond the end.
    const change: Change = { how: "allocate", at: 0, length: 0, minSize: size, ms };
    this.change(file, change, { orderedWith: [...(this.model.metadataOrder ?? []), file.id] });
    this.setTimes(file, { statusChangedMs });
  }

  /** `hashed` stands for the change in the digest. */
  private change(
    file: Entry,
    change: Change,
    {
      hashed = change,
      orderedWith = isWrite(change) ? undefined : this.model.metadataOrder,
    }: { hashed?: unknown; orderedWith?: readonly string[] | undefined } = {},
  ): void {
    assertInvariant(hasValidRange(change), "the offset and the length of a change are whole numbers, and not negative");
    this.copyUp(file);
    const contents = this.load(file);
    this.onAccess?.(file.id, "writes");
    const sequence = ++this.syncs.sequence;
    const index = this.disk.log(file.id).length;
    const stamp = { sequence, appliedUs: 0, path: this.paths?.pathOf(file.id) };
    this.model.onChange?.(file.id, sequence, change, contents);
    this.disk.put({ kind: "append", name: file.id, index, value: change, orderedWith, stamp }, hashed);
    this.syncs.onChange(file.id);
    this.times.onWrite(file.id);
    contents.apply(change);
    const { divergence } = this.image;
    if (divergence === undefined) return;
    divergence.onWrite(file.id);
    this.versions.set(file.id, divergence.versionOf(file.id));
  }

  /**
   * Makes durable what was written to this file, or the names in this directory.
   * @throws FileError EIO when a fault fails it. As on Linux, the data can still be read for a while, and the next sync succeeds without it.
   */
  sync(entry: Entry, options: SyncOptions = {}): void {
    this.syncs.sync(entry, options);
  }

  /** Whether it has not changed since its last sync began. */
  isClean(entry: Entry): boolean {
    return this.syncs.isClean(entry);
  }

  /** Like `sync`, for a caller that waits while its process goes on. `ms` is what a slow disk adds to its time. @throws FileError EIO */
  beginSync(entry: Entry, options: SyncOptions = {}): SlowSync {
    this.step("sync", entry);
    this.onSyncBegin?.();
    return this.syncs.begin(entry, options);
  }

  /** Like `beginSync`, for every file and directory that has changed. The others become durable even if a fault fails some. */
  beginSyncOfAll(): SlowSync & { readonly hasFailed: boolean } {
    this.step("sync", root);
    this.onSyncBegin?.();
    return this.syncs.beginAll();
  }

  /** See `Syncs.withoutWaiting`. */
  withoutWaiting<T>(call: () => T): { readonly result: T; readonly slow: SlowSync | undefined } {
    return this.syncs.withoutWaiting(call);
  }

  /** Drops from the cache what failed syncs have lost. Linux does so at any time; here it happens when the process ends. */
  evict(): void {
    for (const id of this.unwritten) this.contents.delete(id);
    this.unwritten.clear();
  }

  /** Clears the cache, so that contents are read from the disk again. */
  forget(): void {
    this.contents.clear();
    this.image.divergence?.onLoss();
  }
}
