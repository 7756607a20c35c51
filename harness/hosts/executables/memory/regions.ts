/** The regions of an address space, as Linux has its VMAs. */

import type { Contents } from "../../syscalls/files/read-only-file.ts";
import type { MemoryFile } from "./memory-file.ts";

/** What is mapped, unless it is private anonymous memory. */
export interface Backing {
  /** What /proc/PID/maps shows. */
  readonly name: string;
  /** The contents of a file. */
  readonly contents?: Contents | undefined;
  /** What a stub maps, unless that is the real file of `contents`. */
  readonly copy?: MemoryFile;
  /** Called when the last region that maps it is gone. */
  onUnmapped?(): void;
  /** Whether stores through a shared mapping must reach the simulated disk. */
  readonly tracksStores?: boolean;
}

export interface Region {
  readonly start: number;
  readonly end: number;
  /** PROT_READ and so on, as the program has set it. */
  readonly protection: number;
  readonly isShared: boolean;
  readonly backing?: Backing | undefined;
  /** Where in the backing it begins. */
  readonly offset: number;
  /** True for a shared mapping of a file that was opened only for reading. */
  readonly staysReadOnly?: boolean | undefined;
  /** MADV_DONTFORK. */
  readonly isLeftOutOfFork?: boolean | undefined;
}

function partOf(region: Region, start: number, end: number): Region {
  const { protection, isShared, backing, staysReadOnly, isLeftOutOfFork } = region;
  const offset = region.offset + start - region.start;
  return { start, end, protection, isShared, backing, offset, staysReadOnly, isLeftOutOfFork };
}

function canMerge(a: Region | undefined, b: Region | undefined): boolean {
  if (a === undefined || b === undefined || a.end !== b.start || a.backing !== b.backing) return false;
  if (a.backing !== undefined && a.offset + a.end - a.start !== b.offset) return false;
  return (
    a.protection === b.protection &&
    a.isShared === b.isShared &&
    a.staysReadOnly === b.staysReadOnly &&
    a.isLeftOutOfFork === b.isLeftOutOfFork
  );
}

/** Sorted, and without overlaps. All bounds are multiples of the size of a page. */
export class Regions {
  readonly all: Region[];

  constructor(all: readonly Region[] = []) {
    this.all = [...all];
  }

  at(address: number): Region | undefined {
    const region = this.all[this.firstEndingAfter(address)];
    return region !== undefined && region.start <= address ? region : undefined;
  }

  /** The parts of regions that lie in a range. */
  within(start: number, end: number): Region[] {
    const parts: Region[] = [];
    if (start >= end) return parts;
    for (let i = this.firstEndingAfter(start); i < this.all.length && this.all[i]!.start < end; i++) {
      const region = this.all[i]!;
      parts.push(partOf(region, Math.max(start, region.start), Math.min(end, region.end)));
    }
    return parts;
  }

  /** The first address of a range that is not mapped, or its end. */
  firstGap(start: number, end: number): number {
    let at = start;
    for (const part of this.within(start, end)) if (part.start === at) at = part.end;
    return at;
  }

  /** Returns the parts that were mapped there. */
  remove(start: number, end: number): Region[] {
    const removed = this.within(start, end);
    if (removed.length === 0) return removed;
    const index = this.firstEndingAfter(start);
    const [first, last] = [this.all[index]!, this.all[index + removed.length - 1]!];
    const kept: Region[] = [];
    if (first.start < start) kept.push(partOf(first, first.start, start));
    if (last.end > end) kept.push(partOf(last, end, last.end));
    this.all.splice(index, removed.length, ...kept);
    return removed;
  }

  /** Replaces what was mapped there, and returns that. */
  set(region: Region): Region[] {
    const removed = this.remove(region.start, region.end);
    const index = this.firstEndingAfter(region.start);
    this.all.splice(index, 0, region);
    this.mergeWithNext(index);
    this.mergeWithNext(index - 1);
    return removed;
  }

  private mergeWithNext(index: number): void {
    const [region, next] = [this.all[index], this.all[index + 1]];
    if (canMerge(region, next)) this.all.splice(index, 2, { ...region!, end: next!.end });
  }

  private firstEndingAfter(address: number): number {
    let [low, high] = [0, this.all.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.all[middle]!.end <= address) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
