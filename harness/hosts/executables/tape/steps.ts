/** Consecutive steps of a tape in one buffer, since an object for each would keep the garbage collector busy. */

import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import type { Batch } from "../stub/channel.ts";

/** One request to a group, and its response. */
export interface Step {
  readonly batch: Batch;
  readonly expected: number;
  readonly response: Buffer;
}

/** A step is stored as four 32-bit numbers at these offsets, its commands, and its response. */
const header = { commandBytes: 0, responseBytes: 4, expected: 8, target: 12, bytes: 16 } as const;
const fastest = { params: { [constants.BROTLI_PARAM_QUALITY]: 0, [constants.BROTLI_PARAM_LGWIN]: 18 } };

export function sizeOfStep(batch: Batch, response: Buffer): number {
  return header.bytes + batch.length + response.length;
}

export class Steps {
  length = 0;
  private plain: Buffer | undefined;
  private compressed: Buffer | undefined;

  constructor(capacity: number) {
    this.plain = Buffer.allocUnsafeSlow(capacity);
  }

  /** The memory that it occupies while nobody reads it. */
  get bytes(): number {
    return (this.compressed ?? this.plain!).length;
  }

  /** If the step at this offset has these commands, returns its response. */
  responseAt(at: number, batch: Batch, expected: number): Buffer | undefined {
    if (at >= this.length) return undefined;
    this.plain ??= this.decompress();
    const { plain } = this;
    if (plain.readUInt32LE(at + header.commandBytes) !== batch.length) return undefined;
    if (plain.readUInt32LE(at + header.target) !== batch.target || plain.readInt32LE(at + header.expected) !== expected)
      return undefined;
    const middle = at + header.bytes + batch.length;
    if (plain.compare(batch.bytes, 0, batch.length, at + header.bytes, middle) !== 0) return undefined;
    return plain.subarray(middle, middle + plain.readUInt32LE(at + header.responseBytes));
  }

  hasRoomFor(size: number): boolean {
    return this.compressed === undefined && this.length + size <= this.bytes;
  }

  add(batch: Batch, expected: number, response: Buffer): void {
    const [plain, at] = [this.plain!, this.length];
    plain.writeUInt32LE(batch.length, at + header.commandBytes);
    plain.writeUInt32LE(response.length, at + header.responseBytes);
    plain.writeInt32LE(expected, at + header.expected);
    plain.writeUInt32LE(batch.target, at + header.target);
    batch.bytes.copy(plain, at + header.bytes, 0, batch.length);
    plain.set(response, at + header.bytes + batch.length);
    this.length += sizeOfStep(batch, response);
  }

  /** Steps are much alike, and take a kilobyte each. No step can be added after this. */
  compress(): void {
    // The result may be a small part of a larger buffer.
    this.compressed ??= Buffer.from(brotliCompressSync(this.plain!.subarray(0, this.length), fastest));
    this.plain = undefined;
  }

  /** Frees what reading has decompressed. */
  release(): void {
    if (this.compressed !== undefined) this.plain = undefined;
  }

  *between(from: number, to: number): Iterable<Step> {
    const plain = this.plain ?? this.decompress();
    for (let at = from; at < to;) {
      const length = plain.readUInt32LE(at + header.commandBytes);
      const middle = at + header.bytes + length;
      const end = middle + plain.readUInt32LE(at + header.responseBytes);
      const batch = { target: plain.readUInt32LE(at + header.target), bytes: plain.subarray(at + header.bytes, middle), length };
      yield { batch, expected: plain.readInt32LE(at + header.expected), response: plain.subarray(middle, end) };
      at = end;
    }
  }

  private decompress(): Buffer {
    return brotliDecompressSync(this.compressed!, { chunkSize: this.length + 64 });
  }
}
