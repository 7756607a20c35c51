/** Connects the files on a disk with their mappings in memory, which each kind of process keeps in its own way. */

import type { Files } from "../../machine/disk/files.ts";
import type { Entry } from "../../machine/disk/image.ts";

/** A file, whatever its names. */
export interface Inode {
  readonly files: Files;
  readonly entry: Entry;
  /** Identifies it among the files of all volumes. */
  readonly key: string;
  /** True on a volume in memory, such as /dev/shm. */
  readonly isVolatile: boolean;
}

export interface Mappings {
  /** Called before a program reads this range by a system call, or changes a part of it. */
  beforeAccess?(inode: Inode, at: number, length: number): void;
  /** A system call has changed this range of the file, or its size. What lies past the end now counts as zeroes. */
  onChange(inode: Inode, at: number, length: number): void;
}

/** A part of the kernel. */
export class MappedFiles {
  mappings: Mappings | undefined;
}

/** The range of `before` outside of which `after` has the same bytes. Undefined if all are the same. */
export function changedRange(before: Buffer, after: Buffer): readonly [from: number, to: number] | undefined {
  if (before.compare(after, 0, before.length) === 0) return undefined;
  let [from, to] = [0, before.length];
  while (before[from] === after[from]) from++;
  while (before[to - 1] === after[to - 1]) to--;
  return [from, to];
}
