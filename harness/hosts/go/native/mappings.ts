/** Keeps the files that a Go process has mapped equal to their copies in its memory. See runtime/memory.go. */

import { Extents, type Range } from "../../machine/disk/extents.ts";
import { PAGE_SIZE } from "../../syscalls/abi/files.ts";
import { changedRange, type Inode, type Mappings } from "../../syscalls/files/mapped-files.ts";

export interface Mapping {
  readonly address: number;
  /** A multiple of the size of a page. */
  readonly length: number;
  readonly inode: Inode;
  /** Where in the file it begins. */
  readonly offset: number;
  /** False for a private, writable mapping, which keeps the contents that the file had when it was mapped. */
  readonly followsFile: boolean;
}

/** Each copy costs the process two real system calls, so data that lies close together is copied as one. */
const chunkBytes = 16 * PAGE_SIZE;

/** Copies bytes into a mapping. */
type Fill = (address: number, bytes: Uint8Array) => void;

export class CopiedMappings implements Mappings {
  private all: readonly Mapping[] = [];
  /** By file: outside these chunks, its copies have only zeroes. */
  private readonly used = new Map<string, Extents>();
  private readonly fill: Fill;

  constructor(fill: Fill) {
    this.fill = fill;
  }

  at(address: number): Mapping | undefined {
    return this.all.find((mapping) => mapping.address <= address && address < mapping.address + mapping.length);
  }

  add(mapping: Mapping): void {
    const { inode, offset, length } = mapping;
    this.all = [...this.all, mapping];
    if (!this.used.has(inode.key)) this.used.set(inode.key, new Extents());
    // The new memory is zeroed already.
    for (const range of this.usedRanges(inode, [offset, offset + length])) this.copy(mapping, range);
  }

  remove(mapping: Mapping): void {
    this.all = this.all.filter((other) => other !== mapping);
  }

  onChange(inode: Inode, at: number, length: number, except?: Mapping): void {
    if (!this.used.has(inode.key)) return;
    const ranges = this.usedRanges(inode, [at, at + length]);
    for (const mapping of this.all) {
      if (mapping.inode.key !== inode.key || !mapping.followsFile || mapping === except) continue;
      for (const range of ranges) this.copy(mapping, range);
    }
  }

  /** The parts of a range in which the file has data, or had some while it was mapped. */
  private usedRanges({ files, entry, key }: Inode, range: Range): Range[] {
    const used = this.used.get(key)!;
    for (const [from, to] of files.dataRanges(entry, range))
      used.set([from - (from % chunkBytes), Math.ceil(to / chunkBytes) * chunkBytes]);
    return used.within(range).map(({ from, to }) => [from, to]);
  }

  private copy({ inode, address, offset, length }: Mapping, range: Range): void {
    const [from, to] = [Math.max(range[0], offset), Math.min(range[1], offset + length)];
    if (from >= to) return;
    const bytes = inode.files.readAt(inode.entry, from, to - from);
    this.fill(address + from - offset, bytes.length === to - from ? bytes : Buffer.concat([bytes], to - from));
  }

  /** The program has stored into this page. Writes the bytes that differ, as far as the file reaches. */
  store(address: number, page: Buffer): void {
    const mapping = this.at(address)!;
    const { files, entry } = mapping.inode;
    const at = mapping.offset + address - mapping.address;
    const changed = changedRange(files.readAt(entry, at, PAGE_SIZE), page);
    if (changed === undefined) return;
    const [from, to] = changed;
    files.store(entry, at + from, page.subarray(from, to));
    this.onChange(mapping.inode, at + from, to - from, mapping);
  }
}
