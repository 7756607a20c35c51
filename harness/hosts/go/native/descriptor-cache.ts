/**
 * What a Go process knows about its descriptors, so that it can answer most reads and writes without waiting for the simulator. The
 * simulator keeps it up to date with the command `describe`.
 */

import { O_ACCMODE, O_WRONLY } from "../../syscalls/abi/files.ts";
import type { DescriptorWatcher } from "../../syscalls/descriptors.ts";
import type { FileWatcher, OpenFile } from "../../syscalls/open-file.ts";
import { descriptorFlags, readAhead } from "./protocol.ts";

/** `unread`: all bytes that wait to be read, if the process may take them from its cache. */
export type Describe = (fd: number, flags: number, writableBytes: number, unread?: Buffer) => void;

export class DescriptorCache implements DescriptorWatcher, FileWatcher {
  /** Whether a file has had an event that the process does not know of. */
  hasEvents = false;
  private readonly files = new Map<number, OpenFile>();
  private readonly numbers = new Map<OpenFile, Set<number>>();
  /** The descriptors whose state the process has to be sent, each with whether it has had an event. */
  private readonly outdated = new Map<number, boolean>();

  onOpen(fd: number, file: OpenFile): void {
    this.files.set(fd, file);
    this.numbers.set(file, (this.numbers.get(file) ?? new Set<number>()).add(fd));
    file.watchers.add(this);
    this.outdated.delete(fd);
    this.onChange(file, false);
  }

  onClose(fd: number, file: OpenFile): void {
    const numbers = this.numbers.get(file)!;
    numbers.delete(fd);
    this.files.delete(fd);
    this.outdated.set(fd, false);
    if (numbers.size > 0) return;
    this.numbers.delete(file);
    file.watchers.delete(this);
  }

  onChange(file: OpenFile, isEvent: boolean): void {
    for (const fd of this.numbers.get(file)!) if (isEvent || !this.outdated.has(fd)) this.outdated.set(fd, isEvent);
    this.hasEvents ||= isEvent;
  }

  /**
   * Passes on the state of each descriptor that has changed. `isAwaited`: whether a goroutine has yet to repeat a call with this
   * descriptor. The process must not answer that call by itself, since the number may now belong to another file.
   */
  report(describe: Describe, isAwaited: (fd: number) => boolean): void {
    for (const [fd, isEvent] of this.outdated) {
      const file = this.files.get(fd);
      if (file === undefined || !file.isPollable) {
        describe(fd, 0, 0);
        continue;
      }
      const count = this.numbers.get(file)!.size;
      const mayRespond = !isAwaited(fd);
      const mayCache = mayRespond && file.isNonBlocking && count === 1 && fd < readAhead.descriptors;
      const unread = mayCache ? file.peekAll(readAhead.bytes) : undefined;
      const isDrained = !file.isReadable || unread !== undefined;
      let flags: number = descriptorFlags.pollable;
      if (mayRespond && file.isNonBlocking && (file.flags & O_ACCMODE) !== O_WRONLY && isDrained) flags |= descriptorFlags.empty;
      if (isEvent && file.isReadable) flags |= descriptorFlags.readable;
      if (isEvent && file.isWritable) flags |= descriptorFlags.writable;
      describe(fd, flags, mayRespond ? Math.floor(file.writableBytes / count) : 0, unread);
    }
    this.outdated.clear();
    this.hasEvents = false;
  }
}
