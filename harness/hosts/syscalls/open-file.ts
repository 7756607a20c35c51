/** What every kind of open file can do. */

import { O_RDWR, POLLIN, POLLOUT, S_IFMT } from "./abi/files.ts";
import { fail } from "./failure.ts";
import type { Memory } from "./memory.ts";

/** What `stat` reports. */
export interface Status {
  /** With the bits for the type of file. */
  readonly mode: number;
  /** Identifies the file system. */
  readonly device?: number;
  readonly inode?: number;
  /** The owner. Default: the caller. */
  readonly uid?: number | undefined;
  readonly gid?: number | undefined;
  readonly links?: number;
  readonly size?: number;
  /** The space that it takes on the disk. Default: its size. */
  readonly allocatedBytes?: number;
  /** See Times. The other two default to `changedMs`. */
  readonly changedMs?: number;
  readonly accessedMs?: number;
  readonly statusChangedMs?: number;
  /** The number of a device file. */
  readonly specialDevice?: number;
}

/** S_IFREG, S_IFDIR and so on. */
export const typeOf = ({ mode }: Status): number => mode & S_IFMT;

/** An entry of a directory. `type` is S_IFREG, S_IFDIR and so on. */
export interface Listed {
  readonly name: string;
  readonly type: number;
  readonly inode: number;
}

/** Numbers the pipes and sockets of a machine. A part of the kernel. */
export class UnnamedInodes {
  private last = 10_000;

  next(): number {
    return ++this.last;
  }
}

const anyEvent = -1;

export interface FileWatcher {
  /** `isEvent`: something has happened for which a program may be waiting. Otherwise its own call has changed the file's state. */
  onChange(file: OpenFile, isEvent: boolean, events: number): void;
  /** The last reference to the file is gone. */
  onFileClosed?(): void;
}

/** An open file description, which descriptors of several processes may share. Its methods never block: they fail with EAGAIN. */
export abstract class OpenFile {
  /** How many descriptors, messages and waiting calls refer to it. It is closed with the last. */
  references = 0;
  isNonBlocking = false;
  readonly watchers = new Set<FileWatcher>();
  /** The entries of a directory when the program began to list it, so that it can remove them meanwhile. */
  listing: readonly Listed[] | undefined;

  /** Whether a program can wait for it, which it cannot for a file on a disk. */
  get isPollable(): boolean {
    return true;
  }
  /** Whether it has a position, and takes an offset in `read` and `write`. */
  get isSeekable(): boolean {
    return false;
  }
  /** False only if `read` would fail with EAGAIN. */
  get isReadable(): boolean {
    return true;
  }
  get isWritable(): boolean {
    return true;
  }
  /** What `poll` and epoll report. */
  get events(): number {
    return (this.isReadable ? POLLIN : 0) | (this.isWritable ? POLLOUT : 0);
  }
  /** How many bytes a write is certain to accept. 0 unless a write changes nothing else that the process can see. */
  get writableBytes(): number {
    return 0;
  }
  /** Whether a write that fails with EPIPE also raises SIGPIPE. */
  get raisesSigpipe(): boolean {
    return true;
  }
  /** What FIONREAD reports. Undefined if it has no such count. */
  get unreadBytes(): number | undefined {
    return undefined;
  }
  /** O_RDONLY, O_WRONLY or O_RDWR, with the status flags other than O_NONBLOCK. */
  get flags(): number {
    return O_RDWR;
  }
  /** A path without symbolic links that leads to it now. Undefined if there is none. */
  get path(): string | undefined {
    return undefined;
  }
  /** How long a blocking call waits for it before failing with EAGAIN, in ms. Undefined: for ever. */
  timeoutMs(_direction: "read" | "write"): number | undefined {
    return undefined;
  }

  /** Returns all unread bytes without taking them. Undefined if they are more than `max`, or if the stream has ended after them. */
  peekAll(_max: number): Buffer | undefined {
    return undefined;
  }
  /** The result may be a view of bytes that change later. */
  read(_length: number, _offset?: number): Buffer {
    return fail("EINVAL");
  }
  /** Returns how many bytes it took. It must copy what it keeps. */
  write(_bytes: Buffer, _offset?: number): number {
    return fail("EINVAL");
  }
  /** Called when a blocking write goes on after a wait. A failure ends the write without SIGPIPE. */
  resumeWrite(_hasWritten: boolean): void {}
  /** `whence`: SEEK_SET and so on. Returns the new position. */
  seek(_offset: number, _whence: number): number {
    return fail("ESPIPE");
  }
  /** Takes the status flags of F_SETFL other than O_NONBLOCK. */
  setFlags(_flags: number): void {}
  /** Handles an ioctl that only some kinds of file have. The table of requests is in files/descriptor-calls.ts. */
  ioctl(_memory: Memory, _request: number, _at: number): void {
    fail("ENOTTY");
  }
  /** Called whenever one of its descriptors is closed. `table` identifies the descriptors of that process. */
  onDescriptorClosed(_table: object): void {}
  /** Called when its last reference is gone. */
  close(): void {}
  abstract status(): Status;

  /** Removes a reference. */
  release(): void {
    this.references--;
    if (this.references > 0) return;
    for (const watcher of this.watchers) watcher.onFileClosed?.();
    this.close();
  }

  /**
   * Something has happened to the file for which a program may be waiting. epoll sees a file become ready only through this.
   * `events`: POLLIN or POLLOUT if it concerns only readers or only writers.
   */
  notify(events = anyEvent): void {
    for (const watcher of this.watchers) watcher.onChange(this, true, events);
  }

  /** The program's own call has changed the state of the file. */
  refresh(): void {
    for (const watcher of this.watchers) watcher.onChange(this, false, 0);
  }
}
