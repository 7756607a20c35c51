/** A file system that can be mounted into the tree of a machine. */

import type { FileSystem } from "../../machine/disk/file-system.ts";
import type { Listed, OpenFile, Status } from "../open-file.ts";
import type { Task } from "../task.ts";

/** What a path names. */
export interface Node {
  /** S_IFREG, S_IFDIR and so on. */
  readonly type: number;
  /** Of a symbolic link. */
  readonly target?: string | undefined;
  /** What a link in /proc/PID/fd leads to if that has no path, such as a pipe. */
  readonly followed?: Node | undefined;
  /** The open file that such a link leads to. */
  readonly file?: OpenFile;
  /** Identifies a socket on a disk, in all containers alike. */
  readonly key?: string | undefined;
  /** Set for a file that takes writes, although it is on no disk. */
  readonly isWritable?: boolean;
  /** For a directory of this volume: finds a name in it faster than `lookup` of the volume, with the same effects. */
  readonly child?: ((name: string, path: string) => Node | undefined) | undefined;
  status(): Status;
  /** `flags`: those of open(2). */
  open(task: Task, flags: number): OpenFile;
}

/** Paths are those of the machine's tree: absolute, and without symbolic links before the last name. */
export interface Volume {
  /** The type that statfs(2) reports. */
  readonly magic: number;
  /** Only a volume that programs can change has one. */
  readonly fileSystem?: FileSystem;
  lookup(task: Task, path: string): Node | undefined;
  /** The entries of a directory, without "." and "..". */
  list(task: Task, path: string): readonly Listed[];
  /** Called when a program has looked for a path that is not there. */
  onAbsent?(task: Task, path: string): void;
}

/** The numbers that `stat` reports as the device. */
export const devices = { disk: 1, real: 2, system: 3, memory: 4, mounted: 15, firstMount: 16 } as const;

/** A 32-bit hash (FNV-1a with a final mix), for inode numbers and the order of directories. */
export function hashOfName(name: string, seed = 0): number {
  let hash = 0x811c9dc5 ^ seed;
  for (let i = 0; i < name.length; i++) hash = Math.imul(hash ^ name.charCodeAt(i), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return (hash ^ (hash >>> 13)) >>> 0;
}

/** An inode number that depends only on the path. It has 48 bits, because a loader takes two libraries with one number for the same. */
export const inodeOfPath = (path: string): number => 1 + hashOfName(path) + 2 ** 32 * (hashOfName(path, 1) >>> 16);
