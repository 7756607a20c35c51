/** The standard streams of a command that a user runs on a machine. */

import { POLLIN } from "./abi/files.ts";
import { fail } from "./failure.ts";
import { Pipe, PipeEnd } from "./pipes.ts";
import { StandardOutput } from "./standard-output.ts";

/** Passes bytes on unchanged. */
export class UserOutput extends StandardOutput {
  private readonly onBytes: (bytes: Buffer) => boolean;

  /** `onBytes` returns false if nobody reads them any more. */
  constructor(onBytes: (bytes: Buffer) => boolean) {
    super();
    this.onBytes = onBytes;
  }

  override write(bytes: Buffer): number {
    return this.onBytes(bytes) ? bytes.length : fail("EPIPE");
  }
}

/** The reading end of a pipe, which can tell whether a program waits for it. */
export class UserInput extends PipeEnd {
  /** As after Ctrl-D on a terminal, one read returns nothing, and the next program can read again. */
  private isAtEnd = false;
  private wasChecked = false;

  constructor() {
    super(new Pipe(Number.POSITIVE_INFINITY), "reader");
    new PipeEnd(this.pipe, "writer");
  }

  override get isReadable(): boolean {
    this.wasChecked = true;
    return this.isAtEnd || super.isReadable;
  }
  override get events(): number {
    this.wasChecked = true;
    return this.isAtEnd ? POLLIN : super.events;
  }
  override read(length: number): Buffer {
    if (!this.isAtEnd) return super.read(length);
    this.isAtEnd = false;
    return Buffer.alloc(0);
  }

  /** Whether it is empty, and is watched by epoll or checked by one of these waits. */
  isAwaitedBy(waits: readonly { isOver(): boolean }[]): boolean {
    if (this.references === 0 || this.isReadable) return false;
    this.wasChecked = false;
    for (const wait of waits) wait.isOver();
    return this.wasChecked || this.watchers.size > 0;
  }

  /** Call it only while it is empty. No bytes mean the end of the input. */
  add(bytes: Buffer): void {
    this.isAtEnd = bytes.length === 0;
    if (this.isAtEnd) this.notify(POLLIN);
    else if (this.pipe.readers.isOpen) this.pipe.write(bytes);
  }
}
