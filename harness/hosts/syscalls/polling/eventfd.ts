/** eventfd(2). */

import { EFD_SEMAPHORE, O_CLOEXEC, O_NONBLOCK, POLLIN, POLLOUT } from "../abi/files.ts";
import { fail } from "../failure.ts";
import type { Kernel } from "../kernel.ts";
import { OpenFile, type Status } from "../open-file.ts";
import { type CallTable, Flags, full } from "../support.ts";
import type { Task } from "../task.ts";

const maxCount = 2n ** 64n - 2n;

export class EventCounter extends OpenFile {
  private readonly isSemaphore: boolean;
  private count: bigint;
  /** Whether a write has not fitted since the last read. */
  private hasOverflowed = false;

  constructor(_kernel: Kernel, count: number, isSemaphore: boolean) {
    super();
    this.count = BigInt(count);
    this.isSemaphore = isSemaphore;
  }

  override get isReadable(): boolean {
    return this.count > 0n;
  }
  override get isWritable(): boolean {
    return this.count < maxCount && !this.hasOverflowed;
  }
  override get events(): number {
    return (this.isReadable ? POLLIN : 0) | (this.count < maxCount ? POLLOUT : 0);
  }

  override read(length: number): Buffer {
    if (length < 8) fail("EINVAL");
    if (this.count === 0n) fail("EAGAIN");
    const taken = this.isSemaphore ? 1n : this.count;
    this.count -= taken;
    this.hasOverflowed = false;
    this.notify(POLLOUT);
    const bytes = Buffer.allocUnsafe(8);
    bytes.writeBigUInt64LE(taken);
    return bytes;
  }

  override write(bytes: Buffer): number {
    if (bytes.length !== 8) fail("EINVAL");
    const added = bytes.readBigUInt64LE();
    if (added > maxCount) fail("EINVAL");
    if (this.count + added > maxCount) {
      this.hasOverflowed = true;
      fail("EAGAIN");
    }
    this.count += added;
    this.notify(POLLIN);
    return 8;
  }

  /** The kernel counts an event, such as a completion of asynchronous I/O. */
  increment(): void {
    if (this.count <= maxCount) this.count++;
    this.notify(POLLIN);
  }

  status(): Status {
    return { mode: 0o600 };
  }
}

const createFlags = new Flags("eventfd2", { EFD_CLOEXEC: O_CLOEXEC, EFD_NONBLOCK: O_NONBLOCK, EFD_SEMAPHORE });

function create(task: Task, count: number, flags: number): number {
  createFlags.check(task, flags);
  return task.descriptors.add(new EventCounter(task.kernel, count, (flags & EFD_SEMAPHORE) !== 0), flags);
}

export const eventfdCalls: CallTable = {
  eventfd: full((task, count) => create(task, count, 0)),
  eventfd2: full(create, createFlags),
};
