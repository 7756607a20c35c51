/** The memory of the WebAssembly instance, and copies of parts of it. */

import { webAssembly } from "../../../nodejs/builtins/webassembly.ts";

/** From the first address up to the second. */
export type Range = readonly [from: number, to: number];

export interface Snapshot {
  readonly ranges: readonly Range[];
  readonly bytes: Buffer;
}

const pageBytes = 65_536;
/** A buffer is made this much larger than needed, so that it still fits when a process has grown. */
const slackBytes = 1 << 19;

const sizeOf = (ranges: readonly Range[]): number => ranges.reduce((sum, [from, to]) => sum + to - from, 0);

export class Memory {
  readonly wasm = new webAssembly.Memory({ initial: (128 << 20) / pageBytes, maximum: 32_768 });
  private view = Buffer.from(this.wasm.buffer);
  private words = new Int32Array(this.wasm.buffer);
  /** Buffers of snapshots are used again, because a fresh one costs more than the copy. */
  private readonly pool: Buffer[] = [];

  get bytes(): Buffer {
    // Growing empties the old views.
    if (this.view.length === 0) this.view = Buffer.from(this.wasm.buffer);
    return this.view;
  }

  get ints(): Int32Array {
    if (this.words.length === 0) this.words = new Int32Array(this.wasm.buffer);
    return this.words;
  }

  int(at: number): number {
    return this.ints[at >> 2]!;
  }

  setInt(at: number, value: number): void {
    this.ints[at >> 2] = value;
  }

  /** The address of the first integer with this value, from an address on. */
  findInt(value: number, from: number): number {
    const found = this.ints.indexOf(value, from >> 2);
    if (found < 0) throw new Error(`the memory of PostgreSQL does not hold ${value} after ${from}`);
    return found * 4;
  }

  text(at: number): string {
    return this.bytes.toString("utf8", at, this.bytes.indexOf(0, at));
  }

  /** Copies ranges into a buffer that none of the snapshots `inUse` has. */
  copy(ranges: readonly Range[], inUse: readonly (Snapshot | undefined)[]): Snapshot {
    const size = sizeOf(ranges);
    const taken = new Set(inUse.map((snapshot) => snapshot?.bytes));
    let bytes = this.pool.find((one) => one.length >= size && one.length <= 2 * size + slackBytes && !taken.has(one));
    if (bytes === undefined) {
      bytes = Buffer.allocUnsafeSlow(size + slackBytes);
      // The new buffer replaces one that is too small, so that a process that keeps growing leaves no trail of them.
      const small = this.pool.findIndex((one) => one.length < size && 2 * one.length > size && !taken.has(one));
      this.pool[small < 0 ? this.pool.length : small] = bytes;
    }
    let at = 0;
    for (const [from, to] of ranges) at += this.bytes.copy(bytes, at, from, to);
    return { ranges, bytes };
  }

  /** The same snapshot in a buffer of its own, which is no longer than needed. */
  static detached<Own extends Snapshot>(snapshot: Own): Own {
    return { ...snapshot, bytes: Buffer.from(snapshot.bytes.subarray(0, sizeOf(snapshot.ranges))) };
  }

  put({ ranges, bytes }: Snapshot): void {
    let at = 0;
    for (const [from, to] of ranges) at += bytes.copy(this.bytes, from, at, at + to - from);
  }
}
