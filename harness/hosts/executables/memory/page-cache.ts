/**
 * The files of a machine that its processes have mapped. Each has one copy in real memory, which all mappings share, as they share the page
 * cache on Linux. The first store into a page of a file on the disk faults, and the page is then compared with the disk until it stays
 * unchanged for a while.
 */

import { PAGE_SIZE } from "../../syscalls/abi/files.ts";
import { changedRange, type Inode, MappedFiles, type Mappings } from "../../syscalls/files/mapped-files.ts";
import type { Contents } from "../../syscalls/files/read-only-file.ts";
import type { Kernel } from "../../syscalls/kernel.ts";
import type { Group } from "../stub/group.ts";
import { pageEnd, pageStart } from "./layout.ts";
import { MemoryFile } from "./memory-file.ts";
import type { Backing } from "./regions.ts";

/** Comparing a page is cheaper than a fault, so it stays writable until so many comparisons in a row have found no change. */
const maxUnchanged = 4;
const maxFiles = 4_096;
const maxComparedBytes = 2 ** 22;
const copyBytes = 2 ** 20;

export class MappedFile implements Backing {
  readonly name: string;
  readonly inode: Inode;
  readonly copy: MemoryFile;
  readonly onUnmapped: () => void;

  constructor(inode: Inode, name: string, group: Group, onUnmapped: (file: MappedFile) => void) {
    this.name = name;
    this.inode = inode;
    this.onUnmapped = () => onUnmapped(this);
    const size = inode.files.size(inode.entry);
    this.copy = new MemoryFile(group, size);
    for (const [from, to] of inode.files.dataRanges(inode.entry, [0, size])) this.load(from, to);
  }

  get tracksStores(): boolean {
    return !this.inode.isVolatile;
  }

  get contents(): Contents {
    const { files, entry } = this.inode;
    return { size: files.size(entry), readAt: (offset, length) => files.readAt(entry, offset, length) };
  }

  /** Brings a range of the copy up to date with the file. */
  load(from: number, to: number): void {
    const { files, entry } = this.inode;
    for (let at = from; at < to; at += copyBytes) this.copy.write(at, files.readAt(entry, at, Math.min(copyBytes, to - at)));
  }

  /** Brings a page of the file up to date with the copy. Returns whether it has changed. */
  storePage(at: number): boolean {
    const { files, entry } = this.inode;
    const page = this.copy.read(at, PAGE_SIZE);
    const changed = changedRange(files.readAt(entry, at, page.length), page);
    if (changed !== undefined) files.store(entry, at + changed[0], page.subarray(...changed));
    return changed !== undefined;
  }
}

interface WritablePage {
  readonly file: MappedFile;
  readonly offset: number;
  /** Makes the next store fault again. */
  readonly protect: () => void;
  unchanged: number;
}

/** A part of the kernel. */
export class PageCache implements Mappings {
  private readonly kernel: Kernel;
  private readonly files = new Map<string, MappedFile>();
  private writable: WritablePage[] = [];

  constructor(kernel: Kernel) {
    this.kernel = kernel;
    kernel.part(MappedFiles).mappings = this;
  }

  /** @throws Failure ENOMEM */
  open(inode: Inode, name: string, group: Group): MappedFile {
    let file = this.files.get(inode.key);
    if (file === undefined) {
      if (this.files.size >= maxFiles) this.kernel.unsupported(`more than ${maxFiles} mapped files`, "ENOMEM");
      file = new MappedFile(inode, name, group, (unmapped) => this.release(unmapped));
      this.files.set(inode.key, file);
    }
    return file;
  }

  /** A process may now store into this page without a fault. */
  onWritable(file: MappedFile, offset: number, protect: () => void): void {
    this.writable.push({ file, offset, protect, unchanged: 0 });
  }

  /** Writes the stores so far to the disk. Their order is not known, so no kill may fall between two of them. */
  flush(): void {
    if (this.writable.length === 0) return;
    this.kernel.host.ctx.inseparably(() => {
      for (const page of this.writable) page.unchanged = page.file.storePage(page.offset) ? 0 : page.unchanged + 1;
    });
    for (const page of this.writable) if (page.unchanged >= maxUnchanged) page.protect();
    this.writable = this.writable.filter(({ unchanged }) => unchanged < maxUnchanged);
  }

  /** Frees the copy of a file that no process has mapped any more. */
  private release(file: MappedFile): void {
    if (this.files.get(file.inode.key) !== file) return;
    // The copy of a file in memory is its only record of stores, and finding them means reading all of it.
    if (!file.tracksStores && file.copy.size > maxComparedBytes) return;
    this.beforeAccess(file.inode, 0, file.copy.size);
    this.flush();
    this.writable = this.writable.filter((page) => page.file !== file);
    this.files.delete(file.inode.key);
    file.copy.close();
  }

  beforeAccess(inode: Inode, at: number, length: number): void {
    const file = this.files.get(inode.key);
    if (file === undefined || file.tracksStores) return;
    const end = pageEnd(Math.min(at + length, file.copy.size));
    for (let page = pageStart(Math.max(0, at)); page < end; page += PAGE_SIZE) file.storePage(page);
  }

  onChange(inode: Inode, at: number, length: number): void {
    const file = this.files.get(inode.key);
    if (file === undefined) return;
    const size = inode.files.size(inode.entry);
    file.copy.resize(size);
    file.load(at, Math.min(size, at + length));
  }

  /** Forgets all files, without writing anything. */
  close(): void {
    this.files.clear();
    this.writable = [];
  }
}
