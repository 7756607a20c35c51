/** A file or a directory that a process has opened on the simulated disk, or on a volume in memory. */

import type { Allocation } from "../../machine/disk/changes.ts";
import { FileError } from "../../machine/disk/file-error.ts";
import { FileHandle } from "../../machine/disk/file-handle.ts";
import type { FileStatus, FileSystem } from "../../machine/disk/file-system.ts";
import type { Files } from "../../machine/disk/files.ts";
import type { Entry } from "../../machine/disk/image.ts";
import {
  O_ACCMODE,
  O_APPEND,
  O_DIRECT,
  O_DSYNC,
  O_PATH,
  O_RDONLY,
  O_TRUNC,
  O_WRONLY,
  S_IFDIR,
  S_IFLNK,
  S_IFMT,
  S_IFREG,
  SEEK_CUR,
  SEEK_DATA,
  SEEK_END,
  SEEK_HOLE,
} from "../abi/files.ts";
import { IN_ACCESS, IN_CLOSE_NOWRITE, IN_CLOSE_WRITE, IN_MODIFY, IN_OPEN } from "../abi/inotify.ts";
import { errorNameOf, fail } from "../failure.ts";
import type { Kernel } from "../kernel.ts";
import { OpenFile, type Status } from "../open-file.ts";
import { Locks } from "./locks.ts";
import { type Inode, MappedFiles, type Mappings } from "./mapped-files.ts";
import { keptFlags } from "./open-flags.ts";
import { placeOf, Watches } from "./watches.ts";

/** A volume that programs can change. */
export interface Disk {
  readonly fileSystem: FileSystem;
  deviceAt(path: string): number;
  /** Translates a path of the machine's tree into one of `fileSystem`. */
  onDisk(path: string): string;
  /** The reverse. Undefined for a path that is not mounted here. */
  inTree(pathOnDisk: string): string | undefined;
  /** The same for all machines that share it, and for no others. */
  readonly name: string;
  readonly isVolatile: boolean;
  /** The modes that programs have set, by the id of the entry. A mode is kept with each name, and an open file outlives its names. */
  readonly changedModes: Map<string, number>;
}

const sectorBytes = 512;
const entryTypes = { file: S_IFREG, directory: S_IFDIR, link: S_IFLNK } as const;

/** The entry of a socket or a FIFO is that of an empty file, with its type in the mode. */
export const typeOfEntry = ({ kind, mode }: Pick<Entry, "kind" | "mode">): number => mode & S_IFMT || entryTypes[kind];

export function statusOnDisk(disk: Disk, path: string, status: FileStatus): Status {
  // Every `stat` comes here, and a spread of `status` is slower.
  const { inode, uid, gid, links, size, allocatedBytes, accessedMs, changedMs, statusChangedMs } = status;
  const mode = typeOfEntry(status) | status.mode;
  return {
    mode,
    device: disk.deviceAt(path),
    inode,
    uid,
    gid,
    links,
    size,
    allocatedBytes,
    accessedMs,
    changedMs,
    statusChangedMs,
  };
}

export class DiskFile extends OpenFile implements Inode {
  readonly handle: FileHandle;
  readonly disk: Disk;
  readonly key: string;
  private readonly kernel: Kernel;
  private openFlags: number;
  private lastPath: string | undefined;
  /** Whether it was opened with O_TMPFILE and without O_EXCL, and has had no name yet. */
  isLinkable = false;
  /** False if the kernel only uses it within one call, such as `truncate`. */
  private isOfProgram = false;

  /** `flags`: those of open(2). */
  constructor(kernel: Kernel, disk: Disk, entry: Entry, path: string, flags: number) {
    super();
    const access = flags & O_ACCMODE;
    this.handle = new FileHandle(disk.fileSystem.files, entry, path, {
      reads: access !== O_WRONLY,
      writes: access !== O_RDONLY,
      appends: (flags & O_APPEND) !== 0,
    });
    this.kernel = kernel;
    this.disk = disk;
    this.key = `${disk.name} ${entry.kind} ${entry.id}`;
    this.lastPath = path;
    this.openFlags = keptFlags(flags) & ~O_APPEND;
    if (access !== O_RDONLY) this.files.copyUp(entry);
    if ((flags & O_TRUNC) !== 0) this.resize(() => this.files.truncate(entry, 0));
  }

  /** Called when a program has opened it by a name. `isTruncated`: it existed, and was opened with O_TRUNC. */
  opened(isTruncated = false): this {
    this.isOfProgram = true;
    this.report(IN_OPEN);
    if (isTruncated) this.report(IN_MODIFY);
    return this;
  }

  /** Sends an event of inotify. A fault of the disk may hide the path, which must not fail the call. */
  private report(event: number): void {
    const watches = this.kernel.part(Watches);
    if (!watches.isWanted(event)) return;
    try {
      const { path } = this;
      if (path !== undefined) watches.onUse(placeOf(this.disk, path), event, this.entry.kind === "directory");
    } catch (thrown) {
      if (errorNameOf(thrown) !== "EIO") throw thrown;
    }
  }

  get files(): Files {
    return this.handle.files;
  }
  get entry(): Entry {
    return this.handle.entry;
  }
  get isVolatile(): boolean {
    return this.disk.isVolatile;
  }
  /** Whether a write returns only when it is durable. */
  get syncsWrites(): boolean {
    return (this.openFlags & O_DSYNC) !== 0;
  }
  private get modeWithoutName(): number {
    return this.disk.changedModes.get(this.entry.id) ?? this.entry.mode;
  }
  private get mappings(): Mappings | undefined {
    return this.kernel.part(MappedFiles).mappings;
  }

  override get path(): string | undefined {
    if (this.lastPath !== undefined && !this.isAt(this.lastPath))
      [this.lastPath] = this.files.pathsOf(this.entry).flatMap((path) => this.disk.inTree(path) ?? []);
    return this.lastPath;
  }

  /** Gives it a further name, or its first. @throws Failure ENOENT if it was removed */
  link(to: string): void {
    const { path, disk } = this;
    if (path !== undefined) disk.fileSystem.link(disk.onDisk(path), disk.onDisk(to));
    else if (this.isLinkable) this.files.link({ ...this.entry, mode: this.modeWithoutName }, disk.onDisk(to));
    else fail("ENOENT");
    this.isLinkable = false;
    this.lastPath = path ?? to;
  }

  /** Opens a file that has no name again, with a position of its own. */
  reopen(flags: number): DiskFile {
    return new DiskFile(this.kernel, this.disk, this.entry, this.handle.path, flags);
  }

  private isAt(path: string): boolean {
    try {
      const { id, kind } = this.files.must(this.disk.onDisk(path), false);
      return id === this.entry.id && kind === this.entry.kind;
    } catch (error) {
      if (error instanceof FileError) return false;
      throw error;
    }
  }

  override get isPollable(): boolean {
    return false;
  }
  override get isSeekable(): boolean {
    return true;
  }
  override get unreadBytes(): number | undefined {
    return this.entry.kind === "file" ? this.handle.size - this.handle.position : undefined;
  }
  override get flags(): number {
    return this.openFlags | (this.handle.appends ? O_APPEND : 0);
  }
  override setFlags(flags: number): void {
    this.handle.appends = (flags & O_APPEND) !== 0;
    this.openFlags = (this.openFlags & ~O_DIRECT) | (flags & O_DIRECT);
  }

  override read(length: number, offset?: number): Buffer {
    const at = offset ?? this.handle.position;
    this.checkAlignment(at, length);
    this.mappings?.beforeAccess?.(this, at, length);
    const bytes = this.handle.read(length, offset);
    if (bytes.length > 0) this.report(IN_ACCESS);
    return bytes;
  }

  override write(bytes: Buffer, offset?: number): number {
    const at = this.handle.startOfWrite(offset);
    this.checkAlignment(at, bytes.length);
    const count = this.handle.write(bytes, offset);
    if (count === 0) return 0;
    this.mappings?.onChange(this, at, count);
    this.report(IN_MODIFY);
    return count;
  }

  private checkAlignment(at: number, length: number): void {
    if ((this.openFlags & O_DIRECT) !== 0 && (at % sectorBytes !== 0 || length % sectorBytes !== 0)) fail("EINVAL");
  }

  override seek(offset: number, whence: number): number {
    const { handle } = this;
    if (whence === SEEK_CUR) return handle.seek(offset, "position");
    if (whence === SEEK_END) return handle.seek(offset, "end");
    if (whence !== SEEK_DATA && whence !== SEEK_HOLE) return handle.seek(offset, "start");
    const { files, entry } = this;
    return handle.seek(whence === SEEK_DATA ? files.seekData(entry, offset) : files.seekHole(entry, offset), "start");
  }

  /** See `allocate` of FileHandle. */
  allocate(at: number, length: number, how: Allocation["how"], keepsSize: boolean): void {
    if (how !== "allocate") this.mappings?.beforeAccess?.(this, at, length);
    this.changeSize(() => this.handle.allocate(at, length, how, keepsSize));
    if (how !== "allocate") this.mappings?.onChange(this, at, length);
  }

  /** Calls `change`, which may cut off or add the end of the file. */
  changeSize(change: () => void): void {
    this.resize(change);
    this.report(IN_MODIFY);
  }

  private resize(change: () => void): void {
    const before = this.handle.size;
    change();
    const after = this.handle.size;
    if (after !== before) this.mappings?.onChange(this, after, Math.max(0, before - after));
    // Linux changes the times even if the size stays, which makes `: > file` a heartbeat.
    else this.files.setTimes(this.entry, { changedMs: this.kernel.clock.wallMs });
  }

  /** Closing any descriptor of a file releases the POSIX locks that the process has on it. */
  override onDescriptorClosed(table: object): void {
    if ((this.openFlags & O_PATH) === 0) this.kernel.part(Locks).releaseAll(table, this.key);
  }

  override close(): void {
    if ((this.openFlags & O_PATH) !== 0) return;
    this.kernel.part(Locks).releaseAll(this, this.key);
    this.handle.close();
    if (this.isOfProgram) this.report((this.openFlags & O_ACCMODE) === O_RDONLY ? IN_CLOSE_NOWRITE : IN_CLOSE_WRITE);
  }

  status(): Status {
    const { path, disk } = this;
    if (path === undefined)
      return statusOnDisk(disk, this.handle.path, {
        ...disk.fileSystem.statusOf(this.entry),
        mode: this.modeWithoutName,
        links: 0,
      });
    // The mode is kept with the name.
    return statusOnDisk(disk, path, disk.fileSystem.statusOf(this.files.must(disk.onDisk(path), false)));
  }
}
