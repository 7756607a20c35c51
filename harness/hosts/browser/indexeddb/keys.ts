/** Keys and ranges of keys: their conversion from and to a page's values, and their order. */

import { types } from "node:util";
import { failure } from "./idl.ts";

/** A page never gets hold of a key, only of a copy. */
export type Key = number | Date | string | Uint8Array | readonly Key[];

export interface Range {
  readonly lower: Key | undefined;
  readonly upper: Key | undefined;
  readonly lowerOpen: boolean;
  readonly upperOpen: boolean;
}

export const everything: Range = { lower: undefined, upper: undefined, lowerOpen: true, upperOpen: true };

export function only(key: Key): Range {
  return { lower: key, upper: key, lowerOpen: false, upperOpen: false };
}

const isBinary = (value: unknown): value is ArrayBuffer | ArrayBufferView =>
  types.isArrayBuffer(value) || ArrayBuffer.isView(value);
const isArray = (value: unknown): value is unknown[] => Array.isArray(value) && !types.isProxy(value);

/** Whether keys can have the type of `value`. It may still be invalid, like NaN. */
export function hasKeyType(value: unknown): boolean {
  return typeof value === "number" || typeof value === "string" || types.isDate(value) || isBinary(value) || isArray(value);
}

/** Undefined if `value` is no valid key. `outer` has the arrays that contain it. */
export function asKey(value: unknown, outer: readonly unknown[] = []): Key | undefined {
  if (typeof value === "string") return value;
  if (typeof value === "number") return Number.isNaN(value) ? undefined : value;
  if (types.isDate(value)) {
    const ms = Date.prototype.getTime.call(value);
    return Number.isNaN(ms) ? undefined : new Date(ms);
  }
  if (isBinary(value)) return copyBytes(value);
  if (!isArray(value) || outer.includes(value)) return undefined;
  const path = [...outer, value];
  const { length } = value;
  // A map, as `push` would call a setter that a page has put on Object.prototype.
  const parts = new Map<number, Key>();
  for (let i = 0; i < length; i++) {
    const part = Object.hasOwn(value, i) ? asKey(value[i], path) : undefined;
    if (part === undefined) return undefined;
    parts.set(i, part);
  }
  return [...parts.values()];
}

function copyBytes(source: ArrayBuffer | ArrayBufferView): Uint8Array | undefined {
  const isView = ArrayBuffer.isView(source);
  if (((isView ? source.buffer : source) as ArrayBuffer).detached) return undefined;
  return (isView ? new Uint8Array(source.buffer, source.byteOffset, source.byteLength) : new Uint8Array(source)).slice();
}

/** Throws a DataError if `value` is no valid key. */
export function toKey(value: unknown): Key {
  const key = asKey(value);
  if (key === undefined) throw failure("DataError", "The parameter is not a valid key.");
  return key;
}

/** A copy for the page. */
export function fromKey(key: Key | undefined): unknown {
  if (typeof key !== "object") return key;
  if (Array.isArray(key)) return key.map(fromKey);
  return key instanceof Uint8Array ? key.slice().buffer : new Date((key as Date).getTime());
}

function rankOf(key: Key): number {
  if (typeof key === "number") return 0;
  if (typeof key === "string") return 2;
  if (Array.isArray(key)) return 4;
  return key instanceof Uint8Array ? 3 : 1;
}

/** -1, 0 or 1. Numbers come first, then dates, strings, binary keys and arrays. */
export function compare(a: Key, b: Key): number {
  const rank = rankOf(a);
  if (rank !== rankOf(b)) return Math.sign(rank - rankOf(b));
  if (rank < 3) return a < b ? -1 : a > b ? 1 : 0;
  const [first, second] = [a as ArrayLike<Key>, b as ArrayLike<Key>];
  for (let i = 0; i < first.length && i < second.length; i++) {
    const order = compare(first[i]!, second[i]!);
    if (order !== 0) return order;
  }
  return Math.sign(first.length - second.length);
}

export function isBelow(key: Key, { lower, lowerOpen }: Range): boolean {
  return lower !== undefined && compare(key, lower) < (lowerOpen ? 1 : 0);
}

export function isAbove(key: Key, { upper, upperOpen }: Range): boolean {
  return upper !== undefined && compare(key, upper) > (upperOpen ? -1 : 0);
}
