/** The system calls behind node:fs: its synchronous functions, on the machine's simulated disk. */

import { constants, type Stats } from "node:fs";
import { DiskError } from "../../../protocol.ts";
import { FileError } from "../../machine/disk/file-error.ts";
import type { Entry } from "../../machine/disk/image.ts";
import { isMutated } from "../acts.ts";
import type { AppProcess } from "../app-process.ts";
import { recordExistingFile } from "../diagnostics/limits.ts";
import { observe } from "../diagnostics/observations.ts";
import { isLoadingPackage } from "../diagnostics/probes.ts";
import { noteChangedFile } from "../diagnostics/watched-files.ts";
import {
  type Bytes,
  bytesOf,
  direntOf,
  encodingOf,
  fileError,
  nameIn,
  optionsOf,
  type PathLike,
  readFlags,
  type StatOptions,
  statsOf,
  textOf,
} from "./fs-values.ts";
import { endRun } from "./refused.ts";

interface Descriptor {
  readonly entry: Entry;
  readonly path: string;
  readonly reads: boolean;
  readonly writes: boolean;
  readonly appends: boolean;
  /** O_SYNC: every write is synced. */
  readonly syncs: boolean;
  at: number;
}

interface CopyOptions {
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly errorOnExist?: boolean;
  readonly filter?: (from: string, to: string) => unknown;
}

/** A date, or seconds since 1970. */
type Time = Date | number | string;
const msOf = (time: Time): number => (typeof time === "object" ? time.getTime() : Number(time) * 1_000);
const modeOf = (mode: number | string): number => (typeof mode === "string" ? Number.parseInt(mode, 8) : mode);
/** The descriptor of /dev/null. */
const nullFd = 2 ** 30 - 1;
/** The mode of the standard streams: a FIFO that its owner may read and write. */
const pipeMode = 0o010600;
const isOutput = (fd: number): boolean => fd === 1 || fd === 2 || fd === nullFd;

export type FileCalls = ReturnType<typeof makeFileCalls>;

function shortName(path: string): string {
  return path.slice(path.lastIndexOf("/", path.length - 2) + 1);
}

/** The calls that succeed only if their path exists, before or afterwards. */
const namingCalls = new Set(["open", "mkdir", "rename", "unlink", "rmdir", "symlink"]);
const readingCalls = new Set(["open", "scandir"]);
const changingCalls = new Set(["mkdir", "rename", "unlink", "rmdir", "rm", "symlink", "chmod", "utime"]);

function lookingUp<T>(proc: AppProcess, path: string | undefined, work: () => T): T {
  if (path !== undefined) proc.beforeFileCall(path);
  return work();
}

/** The error that a program gets from a call that has failed. It also records a missing file, and an error that a fault has caused. */
function errorOfCall(
  proc: AppProcess,
  error: unknown,
  call: { syscall: string; path: string | undefined; dest: string | undefined },
): unknown {
  const { syscall, path, dest } = call;
  if (!(error instanceof FileError || error instanceof DiskError)) return error;
  const code = error instanceof FileError ? error.code : error.kind === "full" ? "ENOSPC" : "EIO";
  if (code === "ENOENT" && path !== undefined)
    proc.missed(`/${proc.host.files.split(path).join("/")}`, readingCalls.has(syscall) && !isLoadingPackage(proc));
  const failed = fileError(code, syscall, path, dest);
  if (code === "EIO" || code === "ENOSPC") proc.failures?.onFailure({ diskError: `${syscall} failed with ${code}` }, failed);
  return failed;
}

export function makeFileCalls(proc: AppProcess) {
  const { host } = proc;
  const { files } = host;
  const open = new Map<number, Descriptor>();
  // Higher than any real descriptor, so one that leaks into Node's own code cannot reach a real file.
  let nextFd = 2 ** 30;

  /** Runs `work`, and converts disk errors to Node's system call errors. */
  const call = <T>(syscall: string, path: string | undefined, work: () => T, dest?: string): T => {
    // A dead process must neither write nor see a call succeed.
    if (proc.dead) throw fileError("EIO", syscall, path, dest);
    if (path === "") throw fileError("ENOENT", syscall, path, dest);
    try {
      const result = lookingUp(proc, path, work);
      if (path !== undefined && namingCalls.has(syscall)) recordExistingFile(proc, path);
      if (dest !== undefined) recordExistingFile(proc, dest);
      if (path !== undefined && changingCalls.has(syscall)) noteChangedFile(proc, path);
      if (dest !== undefined) noteChangedFile(proc, dest);
      return result;
    } catch (error) {
      throw errorOfCall(proc, error, { syscall, path, dest });
    }
  };
  const descriptor = (fd: number, syscall: string): Descriptor => {
    const found = open.get(fd);
    if (found === undefined) throw fileError("EBADF", syscall);
    return found;
  };

  /** A real process would block here. A simulated one cannot, because all nodes share one thread. */
  const refuseWait = (): never =>
    endRun(
      proc,
      `${host.id} waits for its standard input in a synchronous call or until its end, which a simulated process cannot do; use fs.read or process.stdin, or run it with --live`,
    );
  const readInput = (room: Buffer): number => {
    if (room.length === 0) return 0;
    return proc.input.isEmpty ? refuseWait() : proc.input.take(room.length).copy(room);
  };

  const stat = (syscall: "stat" | "lstat", path: PathLike, options?: StatOptions): Stats | undefined => {
    const name = textOf(path);
    return call(syscall, name, () => {
      const entry = files.find(files.split(name), syscall === "stat");
      if (entry === undefined && options?.throwIfNoEntry === false) return undefined;
      if (entry === undefined) throw new FileError("ENOENT");
      return statsOf(files, entry, options);
    });
  };

  const sync = {
    open(path: PathLike, flags: string | number | null = "r", mode?: number | string | null): number {
      const name = textOf(path);
      if (name === "/dev/null") return nullFd;
      if (name === "/dev/stdin") return 0;
      return call("open", name, () => {
        const { creates, empties, exclusive, ...how } = readFlags(flags ?? "r");
        let entry = files.find(files.split(name));
        if (entry === undefined) {
          if (!creates) throw new FileError("ENOENT");
          entry = files.create(name, "file", modeOf(mode ?? 0o666) & 0o777 & ~0o022);
        } else if (exclusive) throw new FileError("EEXIST");
        else if (entry.kind === "directory" && how.writes) throw new FileError("EISDIR");
        else if (empties) files.truncate(entry, 0);
        if (creates) noteChangedFile(proc, name);
        open.set(nextFd, { entry, path: name, at: 0, ...how });
        return nextFd++;
      });
    },
    close(fd: number): void {
      if (fd !== 0 && !isOutput(fd)) files.close(descriptor(fd, "close").entry);
      open.delete(fd);
    },
    read(
      fd: number,
      buffer: ArrayBufferView,
      offset?: number | object,
      length?: number,
      position?: number | bigint | null,
    ): number {
      if (offset !== null && typeof offset === "object") {
        const options = offset as { offset?: number; length?: number; position?: number | null };
        return sync.read(fd, buffer, options.offset ?? 0, options.length, options.position);
      }
      if (fd === nullFd) return 0;
      if (fd === 0)
        return readInput(
          bytesOf(buffer)
            .subarray(offset ?? 0)
            .subarray(0, length ?? undefined),
        );
      const file = descriptor(fd, "read");
      if (!file.reads) throw fileError("EBADF", "read");
      return call("read", undefined, () => {
        if (file.entry.kind === "directory") throw new FileError("EISDIR");
        const from = offset ?? 0;
        const isPlaced = position != null && Number(position) >= 0;
        const at = isPlaced ? Number(position) : file.at;
        const data = files.readAt(file.entry, at, length ?? buffer.byteLength - from);
        const count = data.length;
        if (count > 0) data.copy(bytesOf(buffer), from);
        if (!isPlaced) file.at += count;
        return count;
      });
    },
    write(
      fd: number,
      data: Bytes,
      offset?: number | object | null,
      length?: number | string | null,
      position?: number | null,
    ): number {
      let bytes: Buffer;
      let at: number | null | undefined;
      if (typeof data === "string") {
        bytes = bytesOf(data, typeof length === "string" ? length : undefined);
        at = offset as number | null | undefined;
      } else if (offset !== null && typeof offset === "object") {
        const options = offset as { offset?: number; length?: number; position?: number | null };
        return sync.write(fd, data, options.offset ?? 0, options.length, options.position);
      } else {
        const from = offset ?? 0;
        bytes = bytesOf(data).subarray(from, length == null ? undefined : from + Number(length));
        at = position;
      }
      if (isOutput(fd)) {
        if (fd === 1) proc.writeOutput(bytes);
        else if (fd === 2) proc.print(bytes.toString());
        return bytes.length;
      }
      // Node writes at the current position unless it gets a valid offset.
      if (!Number.isSafeInteger(at) || at! < 0) at = null;
      const file = descriptor(fd, "write");
      if (!file.writes) throw fileError("EBADF", "write");
      noteChangedFile(proc, file.path);
      return call("write", undefined, () => {
        const place = file.appends ? files.size(file.entry) : typeof at === "number" ? at : file.at;
        let count = bytes.length;
        if (count > 0) {
          const write = (): void => {
            count = files.writeSome(file.entry, file.appends ? files.size(file.entry) : place, bytes);
            host.calledOnFile(`writes ${shortName(file.path)}`);
          };
          // The program may use its buffer again before a late write happens.
          if (isMutated(proc, "write", write)) bytes = Buffer.from(bytes);
          else write();
          if (file.syncs) sync.fsync(fd);
        }
        if (typeof at !== "number") file.at = place + count;
        return count;
      });
    },
    readv(fd: number, buffers: readonly ArrayBufferView[], position?: number | null): number {
      let total = 0;
      for (const buffer of buffers)
        total += sync.read(fd, buffer, 0, undefined, typeof position === "number" ? position + total : null);
      return total;
    },
    writev(fd: number, buffers: readonly ArrayBufferView[], position?: number | null): number {
      return sync.write(fd, Buffer.concat(buffers.map((buffer) => bytesOf(buffer))), 0, undefined, position);
    },
    fsync(fd: number): void {
      if (isOutput(fd)) return;
      const file = descriptor(fd, "fsync");
      const flush = (): void => {
        files.sync(file.entry);
        host.calledOnFile(`syncs ${shortName(file.path)}`);
      };
      if (!isMutated(proc, "sync", flush)) call("fsync", undefined, flush);
    },
    fdatasync(fd: number): void {
      sync.fsync(fd);
    },
    ftruncate(fd: number, size = 0): void {
      const file = descriptor(fd, "ftruncate");
      if (!file.writes) throw fileError("EINVAL", "ftruncate");
      call("ftruncate", undefined, () => files.truncate(file.entry, Math.max(0, size)));
    },
    truncate(path: PathLike | number, size = 0): void {
      if (typeof path === "number") return void sync.ftruncate(path, size);
      const name = textOf(path);
      call("open", name, () => files.truncate(files.must(name), Math.max(0, size)));
    },
    stat: (path: PathLike, options?: StatOptions) => stat("stat", path, options),
    lstat: (path: PathLike, options?: StatOptions) => stat("lstat", path, options),
    fstat(fd: number, options?: StatOptions): Stats {
      if (fd <= 2) {
        const mode = options?.bigint === true ? BigInt(pipeMode) : pipeMode;
        return Object.assign(stat("stat", "/", options)!, { mode, isFIFO: () => true, isDirectory: () => false });
      }
      const file = descriptor(fd, "fstat");
      return call("fstat", undefined, () => statsOf(files, file.entry, options));
    },
    statfs(path: PathLike, options?: StatOptions): object {
      sync.access(path);
      const all = { type: 0xef53, bsize: 4096, blocks: 2 ** 24, bfree: 2 ** 23, bavail: 2 ** 23, files: 2 ** 22, ffree: 2 ** 21 };
      return options?.bigint === true ? Object.fromEntries(Object.entries(all).map(([name, n]) => [name, BigInt(n)])) : all;
    },
    access(path: PathLike): void {
      const name = textOf(path);
      call("access", name, () => void files.must(name));
    },
    exists(path: PathLike): boolean {
      try {
        if (path === "") return false;
        const parts = files.split(textOf(path));
        if (files.find(parts) !== undefined) return true;
        observe(() => ({ kind: "missing-file", path: `/${parts.join("/")}` }));
        return false;
      } catch {
        return false;
      }
    },
    mkdir(path: PathLike, options?: number | { readonly recursive?: boolean; readonly mode?: number }): string | undefined {
      const name = textOf(path);
      return call("mkdir", name, () => {
        const names = files.split(name);
        const mode = modeOf((typeof options === "object" ? options?.mode : options) ?? 0o777) & 0o1755;
        if (typeof options !== "object" || options?.recursive !== true) {
          if (files.find(names) !== undefined) throw new FileError("EEXIST");
          files.create(name, "directory", mode);
          return undefined;
        }
        let first: string | undefined;
        for (let depth = 1; depth <= names.length; depth++) {
          const there = files.find(names.slice(0, depth));
          if (there !== undefined && there.kind !== "directory")
            throw new FileError(depth === names.length ? "EEXIST" : "ENOTDIR");
          if (there !== undefined) continue;
          const part = `/${names.slice(0, depth).join("/")}`;
          files.create(part, "directory", mode);
          first ??= part;
        }
        return first;
      });
    },
    readdir(
      path: PathLike,
      options?: string | { readonly withFileTypes?: boolean; readonly recursive?: boolean; readonly encoding?: string },
    ): unknown[] {
      const name = textOf(path);
      return call("scandir", name, () => {
        const found: unknown[] = [];
        const list = (directory: Entry, prefix: string): void => {
          if (directory.kind !== "directory") throw new FileError("ENOTDIR");
          const names = files.names(directory);
          observe(() => ({
            kind: "listed-folder",
            path: `/${files.split(`${name}/${prefix}`).join("/")}`,
            names: Object.keys(names),
          }));
          for (const own of Object.keys(names).sort()) {
            const entry = names[own]!;
            found.push(
              typeof options === "object" && options?.withFileTypes === true
                ? direntOf(own, prefix, name, entry)
                : nameIn(options, prefix + own),
            );
            if (typeof options === "object" && options?.recursive === true && entry.kind === "directory")
              list(entry, `${prefix}${own}/`);
          }
        };
        list(files.must(name), "");
        return found;
      });
    },
    readFile(path: PathLike | number, options?: unknown): Buffer | string {
      const text = encodingOf(options) as BufferEncoding | undefined;
      const fd = typeof path === "number" ? path : sync.open(path, optionsOf(options).flag);
      if (fd === 0) refuseWait();
      try {
        const room = Buffer.alloc(fd === nullFd ? 0 : sync.fstat(fd).size);
        const bytes = room.subarray(0, sync.read(fd, room));
        return text === undefined ? bytes : bytes.toString(text);
      } finally {
        if (typeof path !== "number") sync.close(fd);
      }
    },
    writeFile(path: PathLike | number, data: Bytes, options?: unknown): void {
      const { flag = "w", mode, flush = false } = optionsOf(options);
      const bytes = bytesOf(data, encodingOf(options));
      const fd = typeof path === "number" ? path : sync.open(path, flag, mode);
      try {
        let done = 0;
        do done += sync.write(fd, bytes.subarray(done));
        while (done < bytes.length);
        if (flush) sync.fsync(fd);
      } finally {
        if (typeof path !== "number") sync.close(fd);
      }
    },
    appendFile(path: PathLike | number, data: Bytes, options?: unknown): void {
      sync.writeFile(path, data, { flag: "a", ...optionsOf(options) });
    },
    rename(from: PathLike, to: PathLike): void {
      const [source, target] = [textOf(from), textOf(to)];
      call("rename", source, () => files.move(source, target), target);
      host.calledOnFile(`renames ${shortName(source)} to ${shortName(target)}`);
    },
    unlink(path: PathLike): void {
      const name = textOf(path);
      call("unlink", name, () => {
        if (files.must(name, false).kind === "directory") throw new FileError("EISDIR");
        files.remove(name);
      });
    },
    rmdir(path: PathLike, options?: { readonly recursive?: boolean }): void {
      const name = textOf(path);
      if (options?.recursive === true)
        proc.warn("fs.rmdir(path, { recursive: true }) will be removed; use fs.rm", "DeprecationWarning", "DEP0147");
      call("rmdir", name, () => {
        const entry = files.must(name, false);
        if (entry.kind !== "directory") throw new FileError("ENOTDIR");
        if (options?.recursive !== true && Object.keys(files.names(entry)).length > 0) throw new FileError("ENOTEMPTY");
        files.remove(name);
      });
    },
    rm(path: PathLike, options?: { readonly recursive?: boolean; readonly force?: boolean }): void {
      const name = textOf(path);
      call("rm", name, () => {
        const entry = files.find(files.split(name), false);
        if (entry === undefined) {
          if (options?.force === true) return;
          throw new FileError("ENOENT");
        }
        if (entry.kind === "directory" && options?.recursive !== true) throw new FileError("EISDIR");
        files.remove(name);
      });
    },
    copyFile(from: PathLike, to: PathLike, mode = 0): void {
      const data = sync.readFile(from) as Buffer;
      sync.writeFile(to, data, { flag: (mode & constants.COPYFILE_EXCL) !== 0 ? "wx" : "w" });
    },
    cp(from: PathLike, to: PathLike, options: CopyOptions = {}): void {
      const [source, target] = [textOf(from), textOf(to)];
      if (options.filter?.(source, target) === false) return;
      if (sync.stat(source)!.isDirectory()) {
        if (options.recursive !== true) throw fileError("EISDIR", "cp", source);
        const names = sync.readdir(source);
        sync.mkdir(target, { recursive: true });
        for (const name of names) sync.cp(`${source}/${name}`, `${target}/${name}`, options);
      } else if (options.force !== false || !sync.exists(target)) {
        sync.mkdir(`${target}/..`, { recursive: true });
        sync.copyFile(source, target);
      } else if (options.errorOnExist === true) throw fileError("EEXIST", "cp", target);
    },
    symlink(target: PathLike, path: PathLike): void {
      const name = textOf(path);
      call("symlink", name, () => {
        if (files.find(files.split(name), false) !== undefined) throw new FileError("EEXIST");
        files.create(name, "link", 0o777, textOf(target));
      });
    },
    readlink(path: PathLike, options?: unknown): string | Buffer {
      const name = textOf(path);
      return call("readlink", name, () => {
        const { to } = files.must(name, false);
        if (to === undefined) throw new FileError("EINVAL");
        return nameIn(options, to);
      });
    },
    link(from: PathLike, to: PathLike): void {
      const [source, target] = [textOf(from), textOf(to)];
      call("link", source, () => files.link(source, target), target);
    },
    realpath(path: PathLike, options?: unknown): string | Buffer {
      const name = textOf(path) || ".";
      return call("realpath", name, () => nameIn(options, files.realPath(name)));
    },
    mkdtemp(prefix: PathLike, options?: unknown): string | Buffer {
      const letters = "abcdefghijklmnopqrstuvwxyz0123456789";
      const name = textOf(prefix) + Array.from({ length: 6 }, () => letters[Math.floor(proc.random() * letters.length)]).join("");
      sync.mkdir(name, 0o700);
      return nameIn(options, name);
    },
    chmod(path: PathLike, mode: number): void {
      const name = textOf(path);
      call("chmod", name, () => files.chmod(files.realPath(name), modeOf(mode)));
    },
    fchmod(fd: number, mode: number): void {
      const { entry, path } = descriptor(fd, "fchmod");
      // The mode is kept with the name, which the file may have lost.
      if (sync.exists(path) && files.must(path).id === entry.id) sync.chmod(path, mode);
      open.set(fd, { ...open.get(fd)!, entry: { ...entry, mode: modeOf(mode) & 0o7777 } });
    },
    chown(): void {},
    fchown(): void {},
    lchown(): void {},
    utimes(path: PathLike, _read: Time, changed: Time): void {
      const name = textOf(path);
      call("utime", name, () => files.setTimes(files.must(name), { changedMs: msOf(changed) }));
    },
    futimes(fd: number, _read: Time, changed: Time): void {
      const file = descriptor(fd, "futime");
      call("futime", undefined, () => files.setTimes(file.entry, { changedMs: msOf(changed) }));
    },
    lutimes(): void {},
  };

  return sync;
}
