/** The numbers by which a process refers to its open files. */

import { FileError } from "./disk/file-error.ts";

export class DescriptorTable<T> {
  private readonly slots: (T | undefined)[] = [];

  /** The lowest number from `min` on that is not in use. */
  lowestFree(min: number): number {
    let fd = min;
    while (this.slots[fd] !== undefined) fd++;
    return fd;
  }

  /** With undefined, the number becomes free. */
  set(fd: number, value: T | undefined): void {
    this.slots[fd] = value;
  }

  find(fd: number): T | undefined {
    return this.slots[fd];
  }

  /** @throws FileError EBADF */
  get(fd: number): T {
    const value = this.slots[fd];
    if (value === undefined) throw new FileError("EBADF");
    return value;
  }

  /** The numbers in use, in ascending order. */
  get numbers(): number[] {
    const numbers: number[] = [];
    for (let fd = 0; fd < this.slots.length; fd++) if (this.slots[fd] !== undefined) numbers.push(fd);
    return numbers;
  }
}
