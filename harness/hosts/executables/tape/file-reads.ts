/** The same pages of mapped files are read after most system calls, and seldom differ much. So a tape holds only what has changed. */

import { changedRange } from "../../syscalls/files/mapped-files.ts";
import type { Batch } from "../stub/channel.ts";
import { argumentOf } from "../stub/real-group.ts";

const unchanged = Buffer.alloc(0);
/** A change is its offset in the range that was read, and the new bytes. */
const offsetBytes = 4;

/** Must see every read of one group, in order. */
export class FileReads {
  /** The last result, by the file and the offset. */
  private readonly last = new Map<number, Map<number, Buffer>>();

  encode(read: Batch, result: Buffer): Buffer {
    const last = this.lastResultOf(read);
    const range = changedRange(last, result);
    if (range === undefined) return unchanged;
    const change = Buffer.allocUnsafe(offsetBytes + range[1] - range[0]);
    change.writeUInt32LE(range[0]);
    result.copy(change, offsetBytes, ...range);
    last.set(result);
    return change;
  }

  /** The result is valid until the next call. */
  decode(read: Batch, change: Buffer): Buffer {
    const last = this.lastResultOf(read);
    if (change.length > 0) change.copy(last, change.readUInt32LE(), offsetBytes);
    return last;
  }

  forget(file: number): void {
    this.last.delete(file);
  }

  private lastResultOf(read: Batch): Buffer {
    const [at, length] = [argumentOf(read, 0), argumentOf(read, 1)];
    if (!this.last.has(read.target)) this.last.set(read.target, new Map());
    const results = this.last.get(read.target)!;
    if (results.get(at)?.length !== length) results.set(at, Buffer.alloc(length));
    return results.get(at)!;
  }
}
