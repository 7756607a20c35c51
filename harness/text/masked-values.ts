/** Applies a mask to values and bytes, before anything formats them. */

import { isUtf8 } from "node:buffer";
import { decompressedForms, isCount } from "./secret-bytes.ts";
import type { Mask } from "./secrets.ts";

/** Compressed data that holds a secret is at least this long. */
const minCompressedBytes = 8;
const base64Run = /[\w+/-]{16,}={0,2}/g;
/** ASCII's character for one that has been replaced. */
const substitute = "\x1a";

// biome-ignore lint/suspicious/noControlCharactersInRegex: they tell bytes from text
const control = /[\x00-\x08\x0e-\x1a\x1c-\x1f]/;

/** Whether a string with one character for each byte holds something other than text. */
function isBinary(text: string): boolean {
  return control.test(text) || (/[\x80-\x9f]/.test(text) && !isUtf8(Buffer.from(text, "latin1")));
}

export const isPlainObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  Object.prototype.toString.call(value) === "[object Object]";

/** Returns a copy of plain data in which `change` has replaced each text. The keys stay. */
export function mapTexts<Data>(data: Data, change: Mask): Data {
  if (typeof data === "string") return change(data) as Data;
  if (Array.isArray(data)) return data.map((item: unknown) => mapTexts(item, change)) as Data;
  if (!isPlainObject(data)) return data;
  return Object.fromEntries(Object.entries(data).map(([key, field]) => [key, mapTexts(field, change)])) as Data;
}

const isByte = (item: unknown): boolean => typeof item === "number" && item === (item & 255);

/** The bytes of a buffer, of a list of numbers, or of the object into which JSON turns a `Uint8Array`. */
function bytesOf(value: object): Buffer | undefined {
  if (ArrayBuffer.isView(value)) return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  if (value instanceof ArrayBuffer) return Buffer.from(value);
  const items: readonly unknown[] = Array.isArray(value) ? value : Object.hasOwn(value, 3) ? Object.values(value) : [];
  return items.length >= 4 && items.every(isByte) && !isCount(items as number[]) ? Buffer.from(items as number[]) : undefined;
}

export interface DataMaskOptions {
  /** Whether a number that equals a secret becomes its name. */
  readonly masksNumbers?: boolean;
  /**
   * What becomes of data that may hide a secret. "searched": it is decompressed, and replaced if it has one. "dropped": the same, but binary
   * strings lose their unreadable bytes instead, since they may be pieces of a stream. Default: it is not examined.
   */
  readonly opaque?: "searched" | "dropped" | undefined;
}

/** Whether a text can be one of the words that say what a record or a message is, such as "send". Reports depend on those. */
export const mayBeIdentifier = (text: string): boolean => /^(?:[a-z-]{0,12}|\S{0,5})$/i.test(text);

/** Masks the data that programs print, send, store or return, in which any key or value may be a secret. */
export class DataMask {
  private readonly mask: Mask;
  private readonly options: DataMaskOptions;
  /** A trace has most contents several times. */
  private readonly compressed = new Map<string, string | undefined>();

  constructor(mask: Mask, options: DataMaskOptions = {}) {
    this.mask = mask;
    this.options = options;
  }

  text(text: string): string {
    const { opaque } = this.options;
    const masked = this.mask(text);
    if (opaque === undefined) return masked;
    if (isBinary(masked))
      return opaque === "dropped"
        ? withoutUnreadableBytes(masked)
        : (this.secretInCompressed(Buffer.from(text, "latin1")) ?? masked);
    // Names and ids seldom have both cases and a digit or a sign.
    const mayBeData = (run: string): boolean => /[a-z]/.test(run) && /[A-Z]/.test(run) && /[\d+/=_-]/.test(run);
    return masked.replace(base64Run, (run) => (mayBeData(run) && this.secretInCompressed(Buffer.from(run, "base64"))) || run);
  }

  /** Returns a copy without secrets. Bytes that hold a secret become a text. */
  value(value: unknown): unknown {
    if (typeof value === "string") return this.text(value);
    if (this.options.masksNumbers === true && (typeof value === "number" || typeof value === "bigint")) {
      const masked = this.mask(String(value));
      return /^\$\w+$/.test(masked) ? masked : value;
    }
    if (typeof value !== "object" || value === null) return value;
    const bytes = bytesOf(value);
    if (bytes !== undefined) return this.secretInBytes(bytes) ?? value;
    if (Array.isArray(value)) return value.map((item) => this.value(item));
    if (value instanceof Set) return new Set([...value].map((item) => this.value(item)));
    if (value instanceof Map) return new Map([...value].map(([key, item]) => [this.value(key), this.value(item)]));
    if (!isPlainObject(value)) return value;
    const isKept = (key: string, item: unknown): boolean => key === "kind" && typeof item === "string" && mayBeIdentifier(item);
    return Object.fromEntries(
      Object.entries(value).map(([key, item]) => [this.mask(key), isKept(key, item) ? item : this.value(item)]),
    );
  }

  /** The masked text of these bytes, or undefined if they hold no secret. */
  private secretInBytes(bytes: Buffer): string | undefined {
    const text = bytes.toString("latin1");
    const masked = this.mask(text);
    if (masked !== text) return isBinary(masked) ? withoutUnreadableBytes(masked) : masked;
    return this.options.opaque !== undefined && isBinary(text) ? this.secretInCompressed(bytes) : undefined;
  }

  private secretInCompressed(bytes: Buffer): string | undefined {
    if (bytes.length < minCompressedBytes) return undefined;
    const key = bytes.toString("latin1");
    if (!this.compressed.has(key)) {
      const hasSecret = decompressedForms(bytes).some((text) => this.mask(text) !== text);
      this.compressed.set(key, hasSecret ? `(${bytes.length} compressed bytes with a secret)` : undefined);
    }
    return this.compressed.get(key);
  }
}

/**
 * Of a string that holds binary data, keeps only the readable words, as strings(1) does, and the length. A piece of a compressed stream cannot be
 * searched for secrets, and cannot be restored from what is left. A story can still find an item in data that is not compressed.
 */
function withoutUnreadableBytes(text: string): string {
  return text.replace(/(?:[^ -~]+|(?<![ -~])[ -~]{1,3}(?![ -~]))+/g, (unreadable) => unreadable.replace(/[^\r\n]/g, substitute));
}
