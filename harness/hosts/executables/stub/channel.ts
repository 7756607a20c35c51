/** What carries commands to a stub, and the queue in which they wait. */

import { commandBytes, commands, pseudoSignals, reportLayout } from "./protocol.ts";

/** The real process has ended, or a real call has failed that the simulator relies on. The message says which. */
export class StubError extends Error {}

/** The response that the last command of a batch has. Any other number is the length of a `read`. */
export const responses = { report: -1, word: -2, context: -3 } as const;

/** Whether a response only reports that the program has computed for a whole tick. */
export function isBusy(expected: number, response: Buffer): boolean {
  return expected === responses.report && response.readInt32LE(reportLayout.signal) === pseudoSignals.busy;
}

/** The requests to a group that are no commands of a stub. Each stands in the place of the expected response, and has its arguments in one command. */
export const operations = {
  createStub: -4,
  /** (parent) The child has the same memory, slots and loaded thread. */
  forkStub: -5,
  createFile: -6,
  /** (size) */
  resizeFile: -7,
  /** (offset, length) The only one with a response. */
  readFile: -8,
  /** (offset) With the bytes as data. */
  writeFile: -9,
  /** (stub, address, length, protection, flags, offset) */
  mapFile: -10,
  remove: -11,
} as const;

/** The commands of one round trip: the first `length` of `bytes`. */
export interface Batch {
  /** The number of the stub or the file in its group. */
  readonly target: number;
  readonly bytes: Buffer;
  readonly length: number;
}

/** The real processes of a group, or a tape that stands in for them. Methods that wait for a process throw a StubError if that has ended. */
export interface Channel {
  /** One round trip. `expected`: see `responses` and `operations`. The response is put `into` a buffer that has room for it, and its length is returned. */
  exchange(batch: Batch, expected: number, into: Buffer): number;
  /** The real memory that a stub occupies, without files that are only mapped. */
  residentBytesOf(stub: number): number;
  /** See the methods of `Stub` with these names. */
  endBusyRun?(report: Buffer): void;
  leaveTape?(): void;
  close(): void;
}

const usualBytes = 2 ** 13;

export class CommandQueue implements Batch {
  target = 0;
  bytes = Buffer.allocUnsafeSlow(usualBytes);
  length = 0;
  private view = new DataView(this.bytes.buffer);

  /** Unused arguments are written too, so that equal commands have equal bytes. */
  add(kind: number, a = 0, b = 0, c = 0, d = 0, e = 0, f = 0, g = 0): void {
    const at = this.reserve(commandBytes);
    this.setWord(at, kind);
    this.setWord(at + 8, a);
    this.setWord(at + 16, b);
    this.setWord(at + 24, c);
    this.setWord(at + 32, d);
    this.setWord(at + 40, e);
    this.setWord(at + 48, f);
    this.setWord(at + 56, g);
  }

  addData(data: Uint8Array): void {
    const at = this.reserve(data.length);
    this.bytes.set(data, at);
  }

  addWrite(address: number, data: Uint8Array): void {
    this.add(commands.write, address, data.length);
    this.addData(data);
  }

  /** Sends all commands. See `exchange` of Channel. */
  sendTo(channel: Pick<Channel, "exchange">, expected: number, into: Buffer): number {
    try {
      return channel.exchange(this, expected, into);
    } finally {
      this.length = 0;
      if (this.bytes.length > 2 ** 21) this.resize(usualBytes);
    }
  }

  /** As `writeWord`, whose checks of ranges are too slow here. */
  private setWord(at: number, value: number): void {
    const low = value | 0;
    const high = low === value ? low >> 31 : Math.min(Math.floor(value / 2 ** 32), 2 ** 31 - 1) | 0;
    this.view.setInt32(at, low, true);
    this.view.setInt32(at + 4, high, true);
  }

  /** Returns where the bytes go. The buffer may be a new one then. */
  private reserve(count: number): number {
    const at = this.length;
    if (at + count > this.bytes.length) this.resize(2 * (at + count));
    this.length += count;
    return at;
  }

  private resize(size: number): void {
    const bytes = Buffer.allocUnsafeSlow(size);
    this.bytes.copy(bytes, 0, 0, this.length);
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer);
  }
}
