/**
 * The open files of one system call. As on Linux, a call that waits holds them: they stay open, and the call goes on with them, even
 * if another thread closes their descriptors or gives the numbers to other files.
 */

import type { OpenFile } from "./open-file.ts";

export class CallFiles {
  private readonly numbers: number[] = [];
  private readonly files: OpenFile[] = [];
  private isHolding = false;

  /** The file that this descriptor had when the call began to wait. */
  held(fd: number): OpenFile | undefined {
    return this.isHolding ? this.files[this.numbers.indexOf(fd)] : undefined;
  }

  /** Whether one of its descriptors has been closed, or given to another file. */
  isOutdated(descriptors: { find(fd: number): OpenFile | undefined }): boolean {
    return this.numbers.some((fd, i) => descriptors.find(fd) !== this.files[i]);
  }

  /** The call has looked up a descriptor. */
  add(fd: number, file: OpenFile): void {
    if (this.isHolding) return;
    this.numbers.push(fd);
    this.files.push(file);
  }

  /** The call waits. */
  hold(): void {
    if (this.isHolding) return;
    this.isHolding = true;
    for (const file of this.files) file.references++;
  }

  /** The call has ended. The object can then serve the next one. */
  release(): void {
    for (let file = this.files.pop(); file !== undefined; file = this.files.pop()) {
      this.numbers.pop();
      if (this.isHolding) file.release();
    }
    this.isHolding = false;
  }
}
