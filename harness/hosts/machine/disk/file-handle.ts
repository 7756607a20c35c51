/** A file or a directory that a process has opened on a simulated disk, with its position. */

import { assertInvariant } from "../../../sim/core/assert.ts";
import type { Allocation } from "./changes.ts";
import { FileError } from "./file-error.ts";
import type { Files } from "./files.ts";
import type { Entry } from "./image.ts";

/** An empty file that discards what is written to it. */
export const nullDevice = "/dev/null";
/** As on ext4. */
const maxFileBytes = 2 ** 44 - 4_096;
/** The data of a file is held in memory. Its holes do not count. */
const maxDataBytes = 2 ** 30;

export interface Access {
  readonly reads: boolean;
  readonly writes: boolean;
  readonly appends: boolean;
}

/** Every method throws a FileError with the code that Linux gives, or a DiskError when a fault makes the disk fail. */
export class FileHandle {
  readonly files: Files;
  readonly entry: Entry;
  /** The path by which it was opened. */
  readonly path: string;
  readonly reads: boolean;
  readonly writes: boolean;
  appends: boolean;
  position = 0;
  private isOpen = true;

  constructor(files: Files, entry: Entry, path: string, { reads, writes, appends }: Access) {
    this.files = files;
    this.entry = entry;
    this.path = path;
    this.reads = reads;
    this.writes = writes;
    this.appends = appends;
  }

  /** In bytes; 0 for a directory. */
  get size(): number {
    return this.entry.kind === "file" ? this.files.size(this.entry) : 0;
  }

  /** Without `offset`, reads at the position and advances it. The bytes must not be changed. */
  read(length: number, offset?: number): Buffer {
    this.assertOpen();
    if (this.entry.kind === "directory") throw new FileError("EISDIR");
    if (!this.reads) throw new FileError("EBADF");
    const from = offset ?? this.position;
    if (from < 0) throw new FileError("EINVAL");
    const bytes = this.files.readAt(this.entry, from, length);
    if (offset === undefined) this.position += bytes.length;
    return bytes;
  }

  /** Where a write begins. As on Linux, a file in append mode ignores the offset. */
  startOfWrite(offset?: number): number {
    return this.appends ? this.size : (offset ?? this.position);
  }

  /** Returns the number of bytes written, which may be too few on a full disk. */
  write(bytes: Buffer, offset?: number): number {
    this.assertOpen();
    if (!this.writes) throw new FileError("EBADF");
    if (bytes.length === 0 || this.entry.id === nullDevice) return bytes.length;
    const at = this.startOfWrite(offset);
    if (at < 0) throw new FileError("EINVAL");
    const end = at + bytes.length;
    this.checkSize(end);
    if (end > maxDataBytes && this.files.dataSize(this.entry) + bytes.length > maxDataBytes) throw new FileError("EFBIG");
    const count = this.files.writeSome(this.entry, at, bytes);
    if (offset === undefined) this.position = at + count;
    return count;
  }

  /** Returns the new position. */
  seek(offset: number, from: "start" | "position" | "end"): number {
    this.assertOpen();
    let position = offset;
    if (from === "position") position += this.position;
    if (from === "end") position += this.size;
    if (position < 0) throw new FileError("EINVAL");
    this.position = position;
    return position;
  }

  resize(size: number): void {
    this.assertOpen();
    if (!this.writes || size < 0) throw new FileError("EINVAL");
    this.checkSize(size);
    this.files.truncate(this.entry, size);
  }

  /** As fallocate(2). The file grows to the end of the range, unless `keepsSize` is set or a hole is punched. */
  allocate(at: number, length: number, how: Allocation["how"] = "allocate", keepsSize = false): void {
    this.assertOpen();
    const { files, entry } = this;
    if (!this.writes) throw new FileError("EBADF");
    if (at < 0 || length < 0) throw new FileError("EINVAL");
    this.checkSize(at + length);
    if (how === "punch-hole") files.punchHole(entry, at, length);
    else if (how === "zero") files.zeroRange(entry, at, length, keepsSize);
    else files.allocate(entry, at, length, keepsSize);
  }

  private checkSize(size: number): void {
    if (size > maxFileBytes) throw new FileError("EFBIG");
  }

  /** A program that uses a closed descriptor gets EBADF from its table of descriptors, which no longer has the handle. */
  private assertOpen(): void {
    assertInvariant(this.isOpen, "a file handle is not used after it was closed");
  }

  close(): void {
    this.assertOpen();
    this.isOpen = false;
    this.files.close(this.entry);
  }
}
