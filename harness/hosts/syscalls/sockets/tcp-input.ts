/** What a TCP socket has received. Data of several packets sometimes arrives in two steps, so that a read may get only a part of it. */

import { packetBytes } from "../../machine/network/connection.ts";
import { ByteQueue } from "../byte-queue.ts";
import type { Timer } from "../clock.ts";
import type { Kernel } from "../kernel.ts";

/** One in so many arrivals is split. */
const splitOdds = 8;
const gapMs = 0.05;

export class TcpInput {
  readonly unread = new ByteQueue();
  private readonly kernel: Kernel;
  private readonly onReadable: () => void;
  private readonly late = new ByteQueue();
  private timer: Timer | undefined;

  constructor(kernel: Kernel, onReadable: () => void) {
    this.kernel = kernel;
    this.onReadable = onReadable;
  }

  /** With the bytes that cannot be read yet. */
  get length(): number {
    return this.unread.length + this.late.length;
  }

  /** Keeps the buffer. */
  add(bytes: Buffer, maySplit: boolean): void {
    const { kernel } = this;
    if (this.timer !== undefined) {
      this.late.push(bytes);
      return;
    }
    const packets = Math.ceil(bytes.length / packetBytes);
    if (maySplit && packets > 1 && kernel.choose(splitOdds) === 1) {
      const cut = packetBytes * (1 + kernel.choose(packets - 1));
      this.unread.push(bytes.subarray(0, cut));
      this.late.push(bytes.subarray(cut));
      // Data arrives before the clock of the kernel is brought up to date.
      const nowMs = Math.max(kernel.nowMs, kernel.host.elapsed());
      this.timer = kernel.clock.addTimer({ dueMs: nowMs + gapMs, run: () => this.flush() });
    } else this.unread.push(bytes);
    this.onReadable();
  }

  /** Makes everything readable now. */
  flush(): void {
    if (this.timer === undefined) return;
    this.kernel.clock.cancelTimer(this.timer);
    this.timer = undefined;
    this.unread.push(this.late.take(this.late.length));
    this.onReadable();
  }

  clear(): void {
    this.flush();
    this.unread.take(this.unread.length);
  }
}
