/** The file calls of POSIX that take a path, on a simulated disk. Paths are absolute. */

import { FileError } from "./file-error.ts";
import { type Access, FileHandle } from "./file-handle.ts";
import type { Files } from "./files.ts";
import type { Entry } from "./image.ts";
import type { Times } from "./times.ts";

const maxNameBytes = 255;

export interface OpenOptions extends Access {
  readonly creates: boolean;
  readonly isExclusive: boolean;
  readonly truncates: boolean;
  readonly needsDirectory: boolean;
  readonly followsLink: boolean;
  /** The mode of a new file. Default: 0o644. */
  readonly mode?: number;
}

export interface FileStatus extends Pick<Entry, "uid" | "gid">, Times {
  readonly kind: Entry["kind"];
  readonly mode: number;
  readonly inode: number;
  readonly links: number;
  readonly size: number;
  /** The bytes of its blocks. */
  readonly allocatedBytes: number;
}

export interface DirectoryEntry extends Pick<FileStatus, "kind" | "inode"> {
  readonly name: string;
}

/** Whether a file system refuses this name for its length. A lone surrogate stands for one byte that is not UTF-8. */
export function isNameTooLong(name: string): boolean {
  return name.length > maxNameBytes / 3 && Buffer.byteLength(name.replace(/\p{Surrogate}/gu, "?")) > maxNameBytes;
}

/** Every method throws a FileError with the code that Linux gives, or a DiskError when a fault makes the disk fail. */
export class FileSystem {
  readonly files: Files;
  private readonly inodes = new Map<string, number>();

  constructor(files: Files) {
    this.files = files;
  }

  open(path: string, options: OpenOptions): FileHandle {
    const { files } = this;
    const isExclusive = options.creates && options.isExclusive;
    let entry = files.find(files.split(path), options.followsLink && !isExclusive);
    if (entry !== undefined && isExclusive) throw new FileError("EEXIST");
    if (entry === undefined && !options.creates) throw new FileError("ENOENT");
    entry ??= files.create(this.targetOf(path), "file", options.mode ?? 0o644);
    if (entry.kind === "link") throw new FileError("ELOOP");
    if (entry.kind === "file" && options.needsDirectory) throw new FileError("ENOTDIR");
    if (entry.kind === "directory" && (options.writes || options.creates || options.truncates)) throw new FileError("EISDIR");
    if (options.truncates) files.truncate(entry, 0);
    return new FileHandle(files, entry, path, options);
  }

  /** The entries of a directory: "." and "..", and then the others in the order of their creation. */
  list({ entry: directory, path }: Pick<FileHandle, "entry" | "path">): DirectoryEntry[] {
    const { files } = this;
    if (directory.kind !== "directory") throw new FileError("ENOTDIR");
    const parent = files.find(files.split(`${path}/..`)) ?? directory;
    const entries: [string, Entry][] = [[".", directory], ["..", parent], ...Object.entries(files.names(directory))];
    return entries.map(([name, entry]) => ({ name, kind: entry.kind, inode: this.inodeOf(entry) }));
  }

  statusOf(entry: Entry): FileStatus {
    const { files } = this;
    const size = entry.kind === "file" ? files.size(entry) : Buffer.byteLength(entry.to ?? "");
    const { accessedMs, changedMs, statusChangedMs } = files.timesOf(entry);
    return {
      kind: entry.kind,
      mode: entry.mode,
      ...(files.hasOwners && { uid: entry.uid ?? 0, gid: entry.gid ?? 0 }),
      inode: this.inodeOf(entry),
      links: files.linksOf(entry),
      size,
      allocatedBytes: entry.kind === "file" ? files.allocatedSize(entry) : size,
      accessedMs,
      changedMs,
      statusChangedMs,
    };
  }

  createDirectory(path: string, mode = 0o755): void {
    this.checkUnused(path);
    this.files.create(path, "directory", mode);
  }

  removeDirectory(path: string): void {
    const entry = this.files.must(path, false);
    if (entry.kind !== "directory") throw new FileError("ENOTDIR");
    if (Object.keys(this.files.names(entry)).length > 0) throw new FileError("ENOTEMPTY");
    this.files.remove(path);
  }

  unlink(path: string): void {
    if (this.files.must(path, false).kind === "directory") throw new FileError("EISDIR");
    this.files.remove(path);
  }

  rename(from: string, to: string): void {
    this.checkDirectoryOf(from);
    this.checkDirectoryOf(to);
    this.files.move(from, to);
  }

  link(from: string, to: string): void {
    const { kind } = this.files.must(from, false);
    this.checkUnused(to);
    if (kind === "directory") throw new FileError("EPERM");
    this.files.link(from, to);
  }

  symlink(target: string, path: string): void {
    this.checkUnused(path);
    this.files.create(path, "link", 0o777, target);
  }

  readLink(path: string): string {
    const { to } = this.files.must(path, false);
    if (to === undefined) throw new FileError("EINVAL");
    return to;
  }

  private checkDirectoryOf(path: string): void {
    if (this.files.must(`${path}/..`).kind !== "directory") throw new FileError("ENOTDIR");
  }

  private checkUnused(path: string): void {
    this.checkDirectoryOf(path);
    if (this.files.find(this.files.split(path), false) !== undefined) throw new FileError("EEXIST");
  }

  /** Where a new file is created: a symbolic link to a missing file leads to that file. */
  private targetOf(path: string): string {
    const to = this.files.find(this.files.split(path), false)?.to;
    return to === undefined ? path : this.targetOf(to.startsWith("/") ? to : `${path}/../${to}`);
  }

  private inodeOf({ id, kind }: Entry): number {
    const key = `${kind} ${id}`;
    if (!this.inodes.has(key)) this.inodes.set(key, this.inodes.size + 1);
    return this.inodes.get(key)!;
  }
}
