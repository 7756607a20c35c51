/** The open files of a WebAssembly process. The methods take and return plain data, because the process calls them from its own thread. */

import { DescriptorTable } from "../machine/descriptor-table.ts";
import { FileError } from "../machine/disk/file-error.ts";
import { type Access, FileHandle, nullDevice } from "../machine/disk/file-handle.ts";
import {
  type DirectoryEntry,
  type FileStatus,
  FileSystem,
  isNameTooLong,
  type OpenOptions,
} from "../machine/disk/file-system.ts";
import type { Files } from "../machine/disk/files.ts";
import type { Entry } from "../machine/disk/image.ts";

/** The descriptor of the root directory, which is open from the start. */
const rootDescriptor = 3;
const maxOpenFiles = 4_096;

/** A path, and the descriptor of the directory that it is relative to. */
export type Location = readonly [directory: number, path: string];

interface Descriptor {
  readonly handle: FileHandle;
  /** Whether every write is synced, as with O_SYNC. */
  readonly syncs: boolean;
  /** The entries of a directory when the process began to list it, so that it can remove them meanwhile. */
  listing?: readonly DirectoryEntry[];
}

/** Every method throws a FileError with the code that Linux gives, or a DiskError when a fault makes the disk fail. */
export class FileTable {
  private readonly files: Files;
  private readonly fileSystem: FileSystem;
  private readonly syncEntry: (entry: Entry) => void;
  private readonly descriptors = new DescriptorTable<Descriptor>();

  /** `syncEntry`: what `sync` and a write with O_SYNC do. */
  constructor(files: Files, syncEntry = (entry: Entry): void => files.sync(entry)) {
    this.files = files;
    this.fileSystem = new FileSystem(files);
    this.syncEntry = syncEntry;
    const handle = new FileHandle(files, files.must("/"), "/", { reads: true, writes: false, appends: false });
    this.descriptors.set(rootDescriptor, { handle, syncs: false });
  }

  open(location: Location, options: OpenOptions & Pick<Descriptor, "syncs">): number {
    const path = this.resolve(location);
    const fd = this.descriptors.lowestFree(rootDescriptor + 1);
    if (fd >= rootDescriptor + maxOpenFiles) throw new FileError("EMFILE");
    this.descriptors.set(fd, { handle: this.fileSystem.open(path, options), syncs: options.syncs });
    return fd;
  }

  close(fd: number): void {
    this.handleOf(fd).close();
    this.descriptors.set(fd, undefined);
  }

  renumber(from: number, to: number): void {
    const descriptor = this.descriptors.get(from);
    this.descriptors.get(to);
    this.descriptors.set(from, undefined);
    this.descriptors.set(to, descriptor);
  }

  describe(fd: number): Access & Pick<Descriptor, "syncs"> & Pick<Entry, "kind"> {
    const { handle, syncs } = this.descriptors.get(fd);
    return { kind: handle.entry.kind, reads: handle.reads, writes: handle.writes, appends: handle.appends, syncs };
  }

  setAppends(fd: number, appends: boolean): void {
    this.handleOf(fd).appends = appends;
  }

  read(fd: number, length: number, offset: number | null): Buffer {
    return this.handleOf(fd).read(length, offset ?? undefined);
  }

  write(fd: number, bytes: Buffer, offset: number | null): number {
    const { handle, syncs } = this.descriptors.get(fd);
    const count = handle.write(bytes, offset ?? undefined);
    if (syncs && bytes.length > 0 && handle.entry.id !== nullDevice) this.syncEntry(handle.entry);
    return count;
  }

  seek(fd: number, offset: number, from: "start" | "position" | "end"): number {
    return this.handleOf(fd).seek(offset, from);
  }

  sync(fd: number): void {
    this.syncEntry(this.handleOf(fd).entry);
  }

  resize(fd: number, size: number): void {
    this.handleOf(fd).resize(size);
  }

  allocate(fd: number, at: number, length: number): void {
    this.handleOf(fd).allocate(at, length);
  }

  /** The entries of a directory, from this index on. */
  list(fd: number, from: number): readonly DirectoryEntry[] {
    const descriptor = this.descriptors.get(fd);
    if (from === 0 || descriptor.listing === undefined) descriptor.listing = this.fileSystem.list(descriptor.handle);
    return descriptor.listing.slice(from);
  }

  /** `file`: a descriptor, or a location. */
  status(file: number | Location, followsLink: boolean): FileStatus {
    return this.fileSystem.statusOf(this.entryOf(file, followsLink));
  }

  setChangedMs(file: number | Location, followsLink: boolean, ms: number): void {
    this.files.setTimes(this.entryOf(file, followsLink), { changedMs: ms });
  }

  createDirectory(location: Location): void {
    this.fileSystem.createDirectory(this.resolve(location));
  }

  removeDirectory(location: Location): void {
    this.fileSystem.removeDirectory(this.resolve(location));
  }

  unlink(location: Location): void {
    this.fileSystem.unlink(this.resolve(location));
  }

  rename(from: Location, to: Location): void {
    this.fileSystem.rename(this.resolve(from), this.resolve(to));
  }

  link(from: Location, to: Location): void {
    this.fileSystem.link(this.resolve(from), this.resolve(to));
  }

  symlink(target: string, location: Location): void {
    this.fileSystem.symlink(target, this.resolve(location));
  }

  readLink(location: Location): string {
    return this.fileSystem.readLink(this.resolve(location));
  }

  private handleOf(fd: number): FileHandle {
    return this.descriptors.get(fd).handle;
  }

  private entryOf(file: number | Location, followsLink: boolean): Entry {
    return typeof file === "number" ? this.handleOf(file).entry : this.files.must(this.resolve(file), followsLink);
  }

  private resolve([directory, path]: Location): string {
    const base = this.handleOf(directory);
    if (base.entry.kind !== "directory") throw new FileError("ENOTDIR");
    if (path === "") throw new FileError("ENOENT");
    if (path.split("/").some(isNameTooLong)) throw new FileError("ENAMETOOLONG");
    const resolved = `${base.path}/${path}`;
    if (path.endsWith("/") && this.files.find(this.files.split(resolved))?.kind === "file") throw new FileError("ENOTDIR");
    return resolved;
  }
}

/** A call of a method of FileTable, as data. */
export interface FileCall {
  readonly method: keyof FileTable;
  readonly args: readonly unknown[];
}
