/** Disjoint ranges of a file, each with or without bytes. Its cost depends on the number of ranges, and not on their offsets. */

import { assertInvariant } from "../../../sim/core/assert.ts";

/** The size of a page, and of a block of the file system. */
export const blockBytes = 4_096;
export const blockStart = (at: number): number => Math.floor(at / blockBytes) * blockBytes;
export const blockEnd = (at: number): number => Math.ceil(at / blockBytes) * blockBytes;

/** `to` is exclusive, and may be infinite. */
export type Range = readonly [from: number, to: number];

export const wholeFile: Range = [0, Number.POSITIVE_INFINITY];

/** The whole blocks that a range touches. */
export const blocksOf = ([from, to]: Range): Range => (from < to ? [blockStart(from), blockEnd(to)] : [from, from]);

export interface Extent {
  readonly from: number;
  readonly to: number;
  /** A string is latin1. Neither kind is ever changed, so they are shared with the disk's log and the image. */
  readonly bytes: string | Buffer | undefined;
}

export class Extents {
  /** In ascending order. */
  private readonly list: Extent[] = [];

  /** Where the last extent ends. */
  get end(): number {
    return this.list.at(-1)?.to ?? 0;
  }

  /** How many bytes the extents cover. */
  get length(): number {
    return this.list.reduce((sum, { from, to }) => sum + to - from, 0);
  }

  get ranges(): Range[] {
    return this.list.map(({ from, to }) => [from, to]);
  }

  /** Replaces what the range holds. */
  set(range: Range, bytes?: string | Buffer): void {
    const [from, to] = range;
    if (from >= to) return;
    assertInvariant(bytes === undefined || bytes.length === to - from, "the bytes of an extent fill its range");
    const i = this.clear(range);
    this.list.splice(i, 0, { from, to, bytes });
    this.joinWithPrevious(i + 1);
    this.joinWithPrevious(i);
  }

  /** Returns the index at which the range would be inserted. */
  clear([from, to]: Range): number {
    const { list } = this;
    const first = this.indexAt(from);
    let last = first;
    while (from < to && last < list.length && list[last]!.from < to) last++;
    if (last === first) return first;
    const [head, tail] = [list[first]!, list[last - 1]!];
    const before = head.from < from ? [clipped(head, head.from, from)] : [];
    const after = tail.to > to ? [clipped(tail, to, tail.to)] : [];
    list.splice(first, last - first, ...before, ...after);
    return first + before.length;
  }

  /** The parts of the extents that lie in the range. */
  within([from, to]: Range): Extent[] {
    const { list } = this;
    const found: Extent[] = [];
    for (let i = this.indexAt(from); from < to && i < list.length && list[i]!.from < to; i++)
      found.push(clipped(list[i]!, from, to));
    return found;
  }

  /** The parts of the range that no extent covers. */
  gaps(range: Range): Range[] {
    const found: Range[] = [];
    let [at] = range;
    for (const { from, to } of this.within(range)) {
      if (from > at) found.push([at, from]);
      at = to;
    }
    if (at < range[1]) found.push([at, range[1]]);
    return found;
  }

  overlaps([from, to]: Range): boolean {
    return (this.nextCovered(from) ?? to) < to;
  }

  /** The first offset from `at` on that an extent covers. */
  nextCovered(at: number): number | undefined {
    const next = this.list[this.indexAt(at)];
    return next && Math.max(at, next.from);
  }

  /** The first offset from `at` on that no extent covers. */
  nextGap(at: number): number {
    const { list } = this;
    let end = at;
    for (let i = this.indexAt(at); i < list.length && list[i]!.from <= end; i++) end = list[i]!.to;
    return end;
  }

  /** The index of the first extent that ends after `at`. */
  private indexAt(at: number): number {
    let [low, high] = [0, this.list.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.list[middle]!.to > at) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  /** Bytes are joined only up to a block, which keeps a log of small records quick to read. */
  private joinWithPrevious(i: number): void {
    if (i === 0 || i >= this.list.length) return;
    const [left, right] = [this.list[i - 1]!, this.list[i]!];
    if (left.to !== right.from) return;
    const { from } = left;
    const { to } = right;
    if (left.bytes === undefined && right.bytes === undefined) this.list.splice(i - 1, 2, { from, to, bytes: undefined });
    else if (typeof left.bytes === "string" && typeof right.bytes === "string" && to - from <= blockBytes)
      this.list.splice(i - 1, 2, { from, to, bytes: left.bytes + right.bytes });
  }
}

function clipped(extent: Extent, min: number, max: number): Extent {
  const [from, to] = [Math.max(min, extent.from), Math.min(max, extent.to)];
  if (from === extent.from && to === extent.to) return extent;
  const { bytes } = extent;
  const [start, end] = [from - extent.from, to - extent.from];
  return { from, to, bytes: typeof bytes === "string" ? bytes.slice(start, end) : bytes?.subarray(start, end) };
}
