/** PostgreSQL's system calls for files, carried out on the simulated disk. Structures and numbers are those of emscripten's C library. */

import { createHash } from "node:crypto";
import { DiskError } from "../../../../protocol.ts";
import { FileError } from "../../../machine/disk/file-error.ts";
import type { Entry } from "../../../machine/disk/image.ts";
import type { DataFiles } from "./data-files.ts";
import type { Memory } from "./memory.ts";
import type { Import } from "./pglite.ts";

/** What a file descriptor stands for. */
export interface Descriptor {
  readonly path: string;
  /** Absent for a device. */
  readonly entry?: Entry;
  readonly flags: number;
  /** In bytes, or in names for a folder. */
  position: number;
  /** The names in a folder when it was first read. */
  names?: readonly string[];
}

/** The process that makes a call, and its machine. */
export interface Caller {
  readonly memory: Memory;
  descriptors(): Map<number, Descriptor>;
  files(): DataFiles;
  /** Copies a result into memory. */
  give(at: number, bytes: Uint8Array): void;
  random(count: number): Uint8Array;
  /** What it writes to its standard output or error. */
  print(text: string): void;
}

export const errorNumbers = {
  EAGAIN: 6,
  EBADF: 8,
  EEXIST: 20,
  EINTR: 27,
  EINVAL: 28,
  EIO: 29,
  EISDIR: 31,
  ENOENT: 44,
  ENOSPC: 51,
  ENOSYS: 52,
  ENOTDIR: 54,
  ENOTEMPTY: 55,
  ENOTTY: 59,
  EROFS: 69,
} as const;

const [creates, isExclusive, truncates, appends, wantsFolder] = [0o100, 0o200, 0o1000, 0o2000, 0o200000];
const [statBytes, inodeOffset, direntBytes] = [96, 88, 280];
/** The user id that PGlite gives itself. */
const owner = 123;
const none = Buffer.alloc(0);

export function standardStreams(): Map<number, Descriptor> {
  return new Map([0, 1, 2].map((fd) => [fd, { path: fd === 0 ? "/dev/null" : "/dev/stderr", flags: 0, position: 0 }]));
}

/** Allocating an ArrayBuffer takes longer than most system calls. So the bytes of an integer are valid only until the next one is made. */
const [fourBytes, eightBytes] = [Buffer.alloc(4), Buffer.alloc(8)];

function int32(value: number): Uint8Array {
  fourBytes.writeInt32LE(value);
  return fourBytes;
}

export function int64(value: bigint): Uint8Array {
  eightBytes.writeBigInt64LE(value);
  return eightBytes;
}

function fail(code: keyof typeof errorNumbers): never {
  throw new FileError(code);
}

/** The memory that a list of iovec structures points to. */
function vectors(memory: Memory, list: number, count: number): Buffer[] {
  const found: Buffer[] = [];
  for (let at = list; found.length < count; at += 8)
    found.push(memory.bytes.subarray(memory.int(at), memory.int(at) + memory.int(at + 4)));
  return found;
}

/** The calls by the names of their imports. Those that begin with "fd_" return an error number, the others its negative. */
export function fileCalls(caller: Caller): Record<string, Import> {
  const { memory } = caller;
  const opened = (fd: number): Descriptor => caller.descriptors().get(fd) ?? fail("EBADF");
  const entryOf = (fd: number): Entry => opened(fd).entry ?? fail("EINVAL");
  const entryAt = (path: number): Entry => caller.files().find(memory.text(path)) ?? fail("ENOENT");
  const add = (descriptor: Descriptor): number => {
    let fd = 0;
    while (caller.descriptors().has(fd)) fd++;
    caller.descriptors().set(fd, descriptor);
    return fd;
  };

  const read = (fd: number, list: number, count: number, position: number, result: number): number => {
    const { path, entry } = opened(fd);
    if (path === "/dev/pipe") fail("EAGAIN");
    if (entry?.kind === "directory") fail("EISDIR");
    let done = 0;
    for (const { byteOffset, length } of vectors(memory, list, count)) {
      const device = path.endsWith("random") && entry === undefined ? caller.random(length) : none;
      const bytes = entry === undefined ? device : caller.files().read(entry, position + done, length);
      caller.give(byteOffset, bytes);
      done += bytes.length;
    }
    caller.give(result, int32(done));
    return done;
  };
  const write = (fd: number, list: number, count: number, position: number, result: number): number => {
    const { path, entry } = opened(fd);
    const bytes = Buffer.concat(vectors(memory, list, count));
    if (entry !== undefined) caller.files().write(entry, path, position, bytes);
    else if (path === "/dev/stderr") caller.print(bytes.toString());
    caller.give(result, int32(bytes.length));
    return bytes.length;
  };
  const stat = (entry: Entry | undefined, at: number): void => {
    const fields = Buffer.alloc(statBytes);
    fields.writeInt32LE(entry === undefined ? 0o20600 : entry.kind === "directory" ? 0o40700 : 0o100700, 4);
    fields.writeInt32LE(1, 8);
    fields.writeInt32LE(owner, 12);
    fields.writeInt32LE(entry?.kind === "file" ? caller.files().size(entry) : 0, 24);
    fields.writeInt32LE(4_096, 32);
    // PostgreSQL takes two libraries with the same inode number for one.
    if (entry?.id.endsWith(".so")) createHash("sha1").update(entry.id).digest().copy(fields, inodeOffset, 0, 4);
    caller.give(at, fields);
  };
  const sync = (fd: number): void => caller.files().sync(entryOf(fd), opened(fd).path);
  const nothing = (): void => {};

  const calls: Record<string, Import> = {
    __syscall_openat(_folder: number, at: number, flags: number) {
      const files = caller.files();
      const path = files.resolve(memory.text(at));
      if (path.startsWith("/dev/")) return add({ path, flags, position: 0 });
      const found = files.find(path);
      if (found !== undefined && flags & creates && flags & isExclusive) fail("EEXIST");
      const entry = found ?? (flags & creates ? files.create(path, "file") : fail("ENOENT"));
      if (flags & wantsFolder && entry.kind !== "directory") fail("ENOTDIR");
      if (flags & truncates) files.truncate(entry, 0);
      return add({ path, entry, flags, position: flags & appends ? files.size(entry) : 0 });
    },
    fd_close: (fd: number) => void (caller.descriptors().delete(fd) || fail("EBADF")),
    __syscall_dup: (fd: number) => add({ ...opened(fd) }),
    __syscall_pipe2(at: number) {
      for (const end of [0, 4]) caller.give(at + end, int32(add({ path: "/dev/pipe", flags: 0, position: 0 })));
    },
    fd_read(fd: number, list: number, count: number, result: number) {
      opened(fd).position += read(fd, list, count, opened(fd).position, result);
    },
    fd_write(fd: number, list: number, count: number, result: number) {
      opened(fd).position += write(fd, list, count, opened(fd).position, result);
    },
    fd_pread: (fd: number, list: number, count: number, at: bigint, result: number) =>
      void read(fd, list, count, Number(at), result),
    fd_pwrite: (fd: number, list: number, count: number, at: bigint, result: number) =>
      void write(fd, list, count, Number(at), result),
    fd_seek(fd: number, by: bigint, whence: number, result: number) {
      const own = opened(fd);
      own.position = Number(by) + (whence === 0 ? 0 : whence === 1 ? own.position : caller.files().size(entryOf(fd)));
      caller.give(result, int64(BigInt(own.position)));
    },
    fd_fdstat_get: (fd: number, at: number) => caller.give(at, Buffer.alloc(24).fill(opened(fd).entry ? 4 : 2, 0, 1)),
    fd_sync: sync,
    __syscall_fdatasync: sync,
    __syscall_fstat64: (fd: number, at: number) => stat(opened(fd).entry, at),
    __syscall_stat64: (path: number, at: number) => stat(entryAt(path), at),
    __syscall_lstat64: (path: number, at: number) => stat(entryAt(path), at),
    __syscall_newfstatat: (_folder: number, path: number, at: number) => stat(entryAt(path), at),
    __syscall_faccessat: (_folder: number, path: number) => void entryAt(path),
    __syscall_readlinkat: (_folder: number, path: number) => entryAt(path) && fail("EINVAL"),
    __syscall_getdents64(fd: number, at: number, bytes: number) {
      const own = opened(fd);
      own.names ??= caller.files().names(entryOf(fd));
      const names = own.names.slice(own.position, own.position + Math.floor(bytes / direntBytes));
      const list = Buffer.alloc(names.length * direntBytes);
      for (const [i, name] of names.entries()) {
        const entry = list.subarray(i * direntBytes);
        entry.writeInt32LE(++own.position, 0);
        entry.writeInt32LE(own.position, 8);
        entry.writeInt16LE(direntBytes, 16);
        entry.write(name, 19, 255);
      }
      caller.give(at, list);
      return list.length;
    },
    __syscall_getcwd(at: number) {
      const path = Buffer.from(`${caller.files().resolve(".")}\0`);
      caller.give(at, path);
      return path.length;
    },
    __syscall_mkdirat(_folder: number, path: number) {
      if (caller.files().find(memory.text(path)) !== undefined) fail("EEXIST");
      caller.files().create(memory.text(path), "directory");
    },
    __syscall_unlinkat: (_folder: number, path: number) => caller.files().remove(memory.text(path)),
    __syscall_rmdir: (path: number) => caller.files().remove(memory.text(path)),
    __syscall_renameat: (_from: number, from: number, _to: number, to: number) =>
      caller.files().move(memory.text(from), memory.text(to)),
    __syscall_ftruncate64: (fd: number, size: bigint) => caller.files().truncate(entryOf(fd), Number(size)),
    __syscall_truncate64: (path: number, size: bigint) => caller.files().truncate(entryAt(path), Number(size)),
    __syscall_fallocate(fd: number, _mode: number, from: bigint, count: bigint) {
      caller.files().allocate(entryOf(fd), Number(from), Number(count));
    },
    __syscall_ioctl: () => fail("ENOTTY"),
    __syscall_symlinkat: () => fail("ENOSYS"),
    __syscall_linkat: () => fail("ENOSYS"),
    _mmap_js: () => fail("ENOSYS"),
    // PostgreSQL works in its data folder only, and keeps nothing in flags, modes or times.
    __syscall_chdir: nothing,
    __syscall_chmod: nothing,
    __syscall_fchmod: nothing,
    __syscall_fadvise64: nothing,
    __syscall_fcntl64: nothing,
    __syscall_umask: nothing,
    __syscall_utimensat: nothing,
  };
  return Object.fromEntries(Object.entries(calls).map(([name, call]) => [name, withErrorNumber(call, name.startsWith("fd_"))]));
}

function withErrorNumber(call: Import, isPositive: boolean): Import {
  return (...args) => {
    try {
      return call(...args) ?? 0;
    } catch (error) {
      if (!(error instanceof FileError || error instanceof DiskError)) throw error;
      const code = error instanceof FileError ? error.code : error.kind === "full" ? "ENOSPC" : "EIO";
      const number = (errorNumbers as Readonly<Record<string, number>>)[code] ?? errorNumbers.EIO;
      return isPositive ? number : -number;
    }
  };
}
