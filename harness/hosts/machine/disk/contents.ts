/** The current contents of one file: its bytes, its holes, and the blocks that it occupies. */

import { type Allocation, type Change, endOf, isWrite, rangeOf } from "./changes.ts";
import { blockBytes, blockEnd, blockStart, blocksOf, Extents, type Range, wholeFile } from "./extents.ts";
import type { SparseFile } from "./image.ts";

const zeroes = Buffer.alloc(512 * 1024);

/** For at most 512 KiB. */
export const isZero = (bytes: Buffer): boolean => bytes.equals(zeroes.subarray(0, bytes.length));

export class Contents {
  size = 0;
  changedMs: number;
  /** What lies outside them reads as zeroes. */
  private readonly data = new Extents();
  /** The blocks that were written to, if only with zeroes. */
  readonly written = new Extents();
  /** The blocks that fallocate has reserved. They may lie beyond the end of the file. */
  readonly reserved = new Extents();

  constructor(first: Buffer | SparseFile | undefined, changedMs: number) {
    this.changedMs = changedMs;
    if (first === undefined) return;
    if ("pieces" in first) {
      this.size = first.size;
      for (const [at, bytes] of first.pieces) this.data.set([at, at + bytes.length], bytes);
      for (const range of first.written) this.written.set(range);
      for (const range of first.reserved) this.reserved.set(range);
      return;
    }
    this.size = first.length;
    this.data.set([0, first.length], first);
    this.written.set([0, blockEnd(first.length)]);
  }

  apply(change: Change): void {
    this.changedMs = change.ms;
    const range = rangeOf(change);
    if (isWrite(change)) {
      if (change.zeroes === undefined) this.data.set(range, change.bytes);
      else this.data.clear(range);
      this.written.set(blocksOf(range));
      this.size = Math.max(this.size, endOf(change));
    } else if ("size" in change) {
      const blocks: Range = [blockEnd(change.size), Number.POSITIVE_INFINITY];
      this.data.clear(range);
      this.written.clear(blocks);
      if (change.size <= this.size) this.reserved.clear(blocks);
      this.size = change.size;
    } else this.allocate(change);
  }

  private allocate({ how, at, length, minSize }: Allocation): void {
    const range: Range = [at, at + length];
    const wholeBlocks: Range = [blockEnd(at), blockStart(at + length)];
    if (how !== "allocate") {
      this.data.clear(range);
      this.written.clear(wholeBlocks);
    }
    if (how === "punch-hole") this.reserved.clear(wholeBlocks);
    else this.reserved.set(blocksOf(range));
    this.size = Math.max(this.size, minSize);
  }

  /** At most `length` bytes. They may be a view of the image, so they must not be changed. */
  read(at: number, length: number): Buffer {
    const end = Math.max(at, Math.min(this.size, at + length));
    const extents = this.data.within([at, end]);
    const only = extents[0]?.bytes;
    if (typeof only === "object" && only.length === end - at) return only;
    const result = Buffer.alloc(end - at);
    for (const { from, bytes } of extents) {
      if (typeof bytes === "string") result.write(bytes, from - at, "latin1");
      else result.set(bytes!, from - at);
    }
    return result;
  }

  /** The parts of a range outside of which it has only zeroes. */
  dataRanges(range: Range): Range[] {
    const found = new Extents();
    for (const { from, to } of this.data.within(range)) found.set([from, to]);
    return found.ranges;
  }

  /** From here on the file has only zeroes. */
  get dataEnd(): number {
    return this.data.end;
  }

  /** The first offset from `at` on whose block is neither written nor reserved. */
  nextUnallocated(at: number): number {
    for (let from = at; ;) {
      const next = this.reserved.nextGap(this.written.nextGap(from));
      if (next === from) return from;
      from = next;
    }
  }

  get allocatedBytes(): number {
    if (this.reserved.end === 0) return this.written.length;
    const all = new Extents();
    for (const range of [...this.written.ranges, ...this.reserved.ranges]) all.set(range);
    return all.length;
  }

  /** As a file of an image: without its blocks of zeroes, if it has any. */
  snapshot(): Buffer | SparseFile {
    const blocks = new Extents();
    for (const range of this.dataRanges(wholeFile)) {
      const [from, to] = blocksOf(range);
      for (let at = from; at < to; at += blockBytes) if (!isZero(this.read(at, blockBytes))) blocks.set([at, at + blockBytes]);
    }
    const { size, written, reserved } = this;
    if (blocks.nextGap(0) >= size && reserved.end === 0) return this.read(0, size);
    const pieces = blocks.ranges.map(([from, to]) => [from, this.read(from, to - from)] as const);
    return { size, pieces, written: written.ranges, reserved: reserved.ranges };
  }
}
