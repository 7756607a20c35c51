/** The descriptors of a process. */

import { DescriptorTable } from "../machine/descriptor-table.ts";
import { O_CLOEXEC, O_NONBLOCK, O_PATH } from "./abi/files.ts";
import type { CallFiles } from "./call-files.ts";
import { type ErrorName, fail } from "./failure.ts";
import { maxDescriptors } from "./limits.ts";
import type { OpenFile } from "./open-file.ts";

interface Descriptor {
  readonly file: OpenFile;
  closesOnExec: boolean;
}

export interface DescriptorWatcher {
  onOpen(fd: number, file: OpenFile): void;
  onClose(fd: number, file: OpenFile): void;
}

type Class<T> = abstract new (...args: never[]) => T;

export class Descriptors {
  /** The soft limit RLIMIT_NOFILE. */
  limit = maxDescriptors;
  /** Of the system call that is being served. */
  call: CallFiles | undefined;
  private readonly table = new DescriptorTable<Descriptor>();
  private readonly watcher: DescriptorWatcher | undefined;

  constructor(watcher?: DescriptorWatcher) {
    this.watcher = watcher;
  }

  /** The descriptors that are open, in ascending order. */
  get numbers(): number[] {
    return this.table.numbers;
  }

  /** Whether `count` more files can be opened. */
  hasRoom(count = 1): boolean {
    let fd = -1;
    for (let i = 0; i < count; i++) fd = this.table.lowestFree(fd + 1);
    return fd < this.limit;
  }

  /** @throws Failure EMFILE unless it `hasRoom` */
  checkRoom(count = 1): void {
    if (!this.hasRoom(count)) fail("EMFILE");
  }

  /** Returns the lowest free descriptor from `min` on. Of `flags`, O_CLOEXEC and O_NONBLOCK count. @throws Failure EMFILE */
  add(file: OpenFile, flags = 0, min = 0, limit = this.limit): number {
    const fd = this.table.lowestFree(min);
    file.references++;
    if (fd >= limit) {
      file.release();
      fail("EMFILE");
    }
    if ((flags & O_NONBLOCK) !== 0) file.isNonBlocking = true;
    this.table.set(fd, { file, closesOnExec: (flags & O_CLOEXEC) !== 0 });
    this.watcher?.onOpen(fd, file);
    return fd;
  }

  find(fd: number): OpenFile | undefined {
    return this.table.find(fd)?.file;
  }

  /** @throws Failure EBADF */
  descriptor(fd: number): Descriptor {
    return this.table.find(fd) ?? fail("EBADF");
  }

  /**
   * The file that the current call works on, and holds if it has to wait.
   * @throws Failure EBADF, also for a file that was opened with O_PATH. The few calls that accept one use `descriptor`.
   */
  get(fd: number): OpenFile {
    const file = this.call?.held(fd) ?? this.descriptor(fd).file;
    this.call?.add(fd, file);
    return (file.flags & O_PATH) === 0 ? file : fail("EBADF");
  }

  /** Fails with `code` if the file is of another kind. */
  as<T extends OpenFile>(fd: number, kind: Class<T>, code: ErrorName): T {
    const file = this.get(fd);
    return file instanceof kind ? file : fail(code);
  }

  close(fd: number): void {
    const { file } = this.descriptor(fd);
    this.table.set(fd, undefined);
    this.watcher?.onClose(fd, file);
    file.onDescriptorClosed(this);
    file.release();
  }

  closeAll(): void {
    for (const fd of this.numbers) this.close(fd);
  }

  closeOnExec(): void {
    for (const fd of this.numbers) if (this.descriptor(fd).closesOnExec) this.close(fd);
  }

  /** The descriptors of a child, which refer to the same open files. */
  fork(): Descriptors {
    const copy = new Descriptors();
    copy.limit = this.limit;
    for (const fd of this.numbers) {
      const descriptor = this.descriptor(fd);
      descriptor.file.references++;
      copy.table.set(fd, { ...descriptor });
    }
    return copy;
  }
}
