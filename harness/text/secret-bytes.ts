/**
 * Finds secrets that are written byte by byte, or compressed.
 *
 * Programs print bytes as `[ 77, 65, 68 ]`, `{"0":77,"1":65}` or `<Buffer 4d 41 44>`, and they wrap and cut such lists. So a list is decoded, and
 * any four bytes in a row that a secret has count as that secret.
 */

import { brotliDecompressSync, constants, inflateRawSync, unzipSync } from "node:zlib";
import { orElse } from "./or-else.ts";

const windowLength = 4;

interface Notation {
  /** Matches a whole list. */
  readonly list: RegExp;
  /** Matches one byte of a list, without the index that an object has before it. */
  readonly byte: RegExp;
  readonly radix: number;
}

const gap = String.raw`(?:[,\s]|\\+n){1,16}`;
const notations: readonly Notation[] = [
  {
    list: new RegExp(String.raw`(?<![\w.])\d{2,3}(?:${gap}(?:\\*"?\d+\\*"?: ?)?\d{1,3}(?!\d)){3,}`, "g"),
    byte: /(?<!\d)\d{1,3}(?!\d|\\*"?:)/g,
    radix: 10,
  },
  {
    list: new RegExp(String.raw`(?<![\da-f])[\da-f]{2}(?:(?:(?:${gap}|:)(?:0x)?|\\+x|%)[\da-f]{2}(?![\da-f])){3,}`, "gi"),
    byte: /[\da-f]{2}/gi,
    radix: 16,
  },
];

/** A cut stream gives what it has, and a small one cannot fill the memory. */
const limits = { maxOutputLength: 64 * 2 ** 20, finishFlush: constants.Z_SYNC_FLUSH };
const decompressors: readonly ((bytes: Uint8Array) => Buffer)[] = [
  (bytes) => unzipSync(bytes, limits),
  (bytes) => inflateRawSync(bytes, limits),
  (bytes) => brotliDecompressSync(bytes, { ...limits, finishFlush: constants.BROTLI_OPERATION_FLUSH }),
];

/** What the bytes give as gzip, zlib, raw deflate and Brotli, with one character for each byte. */
export function decompressedForms(bytes: Uint8Array): string[] {
  return decompressors.flatMap((decompress) => orElse(() => decompress(bytes).toString("latin1"), "") || []);
}

/** Whether the numbers are equal, or count up or down. Many lists do, and 49, 50, 51, 52 only happens to spell "1234". */
export function isCount(numbers: ArrayLike<number>): boolean {
  const step = numbers[1]! - numbers[0]!;
  return Math.abs(step) <= 1 && Array.from(numbers).every((number, i) => number === numbers[0]! + i * step);
}

export class ByteLists {
  /** The name of a secret, by each four bytes in a row that it has. */
  private readonly names = new Map<string, string>();

  add(name: string, secret: string): void {
    const bytes = Buffer.from(secret).toString("latin1");
    for (let at = 0; at + windowLength <= bytes.length; at++) {
      const window = bytes.slice(at, at + windowLength);
      if (!this.names.has(window)) this.names.set(window, name);
    }
  }

  /** Writes `$NAME` in place of the bytes of each secret. */
  mask(text: string): string {
    if (this.names.size === 0) return text;
    return notations.reduce((masked, notation) => masked.replace(notation.list, (list) => this.maskList(list, notation)), text);
  }

  private maskList(list: string, { byte, radix }: Notation): string {
    const numbers = [...list.matchAll(byte)];
    const bytes = numbers.map(([digits]) => String.fromCharCode(Number.parseInt(digits, radix))).join("");
    const nameAt = (i: number): string | undefined => this.names.get(bytes.slice(i, i + windowLength));
    let [masked, copiedUpTo] = ["", 0];
    for (let i = 0; i < numbers.length; i++) {
      const name = nameAt(i);
      if (name === undefined) continue;
      const first = i;
      while (nameAt(i + 1) !== undefined) i++;
      i += windowLength - 1;
      if (isCount(Buffer.from(bytes.slice(first, i + 1), "latin1"))) continue;
      masked += `${list.slice(copiedUpTo, numbers[first]!.index)}$${name}`;
      copiedUpTo = numbers[i]!.index + numbers[i]![0].length;
    }
    return masked + list.slice(copiedUpTo);
  }
}
