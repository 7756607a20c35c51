/** The files that PostgreSQL sees: its data folder on the simulated disk, and its own installation, which is only read. */

import { FileError } from "../../../machine/disk/file-error.ts";
import type { Files } from "../../../machine/disk/files.ts";
import type { Entry, Image } from "../../../machine/disk/image.ts";
import { ChangedFiles } from "./changed-files.ts";

export const dataFolder = "/data";
export const walFolder = `${dataFolder}/pg_wal`;
const walSegmentBytes = 1 << 20;
const controlFile = `${dataFolder}/global/pg_control`;
const isInstalled = (path: string): boolean => path === "/pglite" || path.startsWith("/pglite/");

/** What servers have changed on a machine. The next one syncs all of it, because a kill may have taken back a sync that its server had seen succeed. */
const changedOn = new WeakMap<Files, Map<string, Entry>>();

export interface FileWatcher {
  /** A file of the installation was looked for and not found. */
  missed(path: string): void;
  /** The write-ahead log is durable up to this byte. */
  flushed(position: number): void;
}

/** The position in the write-ahead log at which a segment begins; undefined for any other file. */
export function startOfSegment(path: string): number | undefined {
  const [, high, low] = /\/pg_wal\/[\dA-F]{8}([\dA-F]{8})([\dA-F]{8})$/.exec(path) ?? [];
  return low === undefined ? undefined : Number.parseInt(high!, 16) * 2 ** 32 + Number.parseInt(low, 16) * walSegmentBytes;
}

/** The length of `bytes` without the zeros at their end. */
function lengthWithoutZeros(bytes: Buffer): number {
  let { length } = bytes;
  while (length > 0 && bytes[length - 1] === 0) length--;
  return length;
}

export class DataFiles {
  readonly changes = new ChangedFiles();
  private readonly files: Files;
  private readonly installation: Image;
  private readonly watcher: FileWatcher;
  private readonly everChanged: Map<string, Entry>;
  private readonly unsynced: Map<string, Entry>;
  private walEnd = 0;

  constructor(files: Files, installation: Image, watcher: FileWatcher) {
    this.files = files;
    this.installation = installation;
    this.watcher = watcher;
    this.everChanged = changedOn.get(files) ?? new Map();
    changedOn.set(files, this.everChanged);
    this.unsynced = new Map(this.everChanged);
  }

  resolve(path: string): string {
    return `/${this.files.split(path.startsWith("/") ? path : `${dataFolder}/${path}`).join("/")}`;
  }

  find(given: string): Entry | undefined {
    const path = this.resolve(given);
    if (!isInstalled(path)) return this.files.find(this.files.split(path));
    if (this.installation.names.has(path)) return { id: path, kind: "directory", mode: 0 };
    if (this.installation.contents.has(path)) return { id: path, kind: "file", mode: 0 };
    this.watcher.missed(path);
    return undefined;
  }

  names(folder: Entry): string[] {
    return Object.keys(this.installation.names.get(isInstalled(folder.id) ? folder.id : "") ?? this.files.names(folder));
  }

  size(file: Entry): number {
    return this.installation.contents.get(file.id)?.length ?? this.files.size(file);
  }

  read(file: Entry, at: number, count: number): Buffer {
    return this.installation.contents.get(file.id)?.subarray(at, at + count) ?? this.files.readAt(file, at, count);
  }

  write(file: Entry, path: string, at: number, bytes: Buffer): void {
    // There is no checkpointer that is told what each backend has written. So the backend that ends a checkpoint syncs all files.
    if (path === controlFile) for (const entry of [...this.unsynced.values()]) this.sync(entry, "");
    this.files.write(this.changed(file), at, bytes);
    this.changes.noteWrite(path);
    const start = startOfSegment(path);
    // The last page is written whole, with zeros after the last record.
    if (start !== undefined) this.walEnd = Math.max(this.walEnd, start + at + lengthWithoutZeros(bytes));
  }

  truncate(file: Entry, size: number): void {
    this.files.truncate(this.changed(file), size);
  }

  allocate(file: Entry, at: number, length: number): void {
    if (at + length > this.size(file)) this.files.allocate(this.changed(file), at, length);
  }

  /** Recovery syncs each of a thousand files, so those without changes are left out. */
  sync(entry: Entry, path: string): void {
    if (!this.unsynced.has(entry.id)) return;
    this.files.sync(entry);
    this.unsynced.delete(entry.id);
    if (startOfSegment(path) !== undefined) this.watcher.flushed(this.walEnd);
  }

  create(path: string, kind: "file" | "directory"): Entry {
    return this.files.create(this.inChangedFolder(path), kind, 0o700);
  }

  remove(path: string): void {
    const entry = this.files.must(this.resolve(path));
    if (entry.kind === "directory" && this.names(entry).length > 0) throw new FileError("ENOTEMPTY");
    this.files.remove(this.inChangedFolder(path));
  }

  move(from: string, to: string): void {
    this.files.move(this.inChangedFolder(from), this.inChangedFolder(to));
  }

  private changed(entry: Entry): Entry {
    if (isInstalled(entry.id)) throw new FileError("EROFS");
    this.unsynced.set(entry.id, entry);
    this.everChanged.set(entry.id, entry);
    return entry;
  }

  private inChangedFolder(given: string): string {
    const path = this.resolve(given);
    this.changed(this.files.must(`${path}/..`));
    return path;
  }
}
