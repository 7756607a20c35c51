/** Checks that a value is plain data, freezes it deeply and hashes its contents, all in one pass. */

import { hashText, mix } from "../core/chance.ts";

/** The value is not plain data; `path` is the place inside it. */
export class NotPlain extends Error {
  readonly path: string;
  constructor(path: string, message: string) {
    super(message);
    this.path = path;
  }
}

const float = new Float64Array(1);
const words = new Int32Array(float.buffer);
const deepest = 64;
/** The deepest level that the current pass has reached. */
let reached = 0;

/**
 * Caches the hashes of frozen values, such as log entries that are sent repeatedly. A value's depth is stored above the 32 bits
 * of its hash, because a cached value may make an enclosing value too deep. The cache holds no value with a byte array, so it
 * never changes a result. It is emptied when it is full.
 */
const seen = new Map<object, number>();
const maxSeen = 200_000;

/** How many byte arrays this run has hashed, and whether the current pass accepts them. */
let byteArrays = 0;
let acceptsBytes = true;

/** Whether any data of this run has contained a byte array. Until then, no data needs to be searched for byte arrays. */
export const hasHashedBytes = (): boolean => byteArrays > 0;

/** Empties the cache, so that it keeps no value of a finished run in memory. */
export function forgetHashes(): void {
  seen.clear();
  byteArrays = 0;
}

/**
 * Freezes `value` deeply and returns a 32-bit hash of its contents. The order of an object's fields does not matter, as two nodes may
 * build the same message differently. Fields that are undefined count as absent.
 * Byte arrays stay changeable: see bytes.ts.
 * @throws NotPlain for anything but null, booleans, finite numbers, strings, bigints, arrays, plain objects and, with `allowsBytes`, Uint8Arrays
 */
export function freezeAndHash(value: unknown, allowsBytes = true): number {
  acceptsBytes = allowsBytes;
  return walk(value, 0);
}

export function hashBytes(bytes: Uint8Array): number {
  let hash = mix(0x57, bytes.length);
  for (let i = 0; i < bytes.length; i++) hash = Math.imul(hash ^ bytes[i]!, 0x01000193);
  return hash;
}

function walk(value: unknown, depth: number): number {
  switch (typeof value) {
    case "string":
      return hashText(value);
    case "number":
      if ((value | 0) === value) return mix(0x51, value);
      if (!Number.isFinite(value)) throw new NotPlain("", `the number ${value}`);
      float[0] = value === 0 ? 0 : value;
      return mix(mix(0x52, words[0]!), words[1]!);
    case "boolean":
      return value ? 0x3c6ef372 : 0x1b873593;
    case "bigint":
      return mix(0x53, hashText(value.toString(36)));
    case "object":
      return value === null ? 0x2545f491 : walkObject(value, depth);
    case "undefined":
      throw new NotPlain("", "undefined");
    default:
      throw new NotPlain("", `a ${typeof value}`);
  }
}

function walkObject(value: object, depth: number): number {
  // The outermost object is nearly always new, and the lookup costs as much as hashing a few fields.
  const frozen = (depth > 0 || Array.isArray(value)) && Object.isFrozen(value);
  if (frozen) {
    const known = seen.get(value);
    if (known !== undefined) {
      const bottom = depth + Math.floor(known / 4294967296);
      if (bottom > deepest) throw tooDeep();
      if (bottom > reached) reached = bottom;
      return known | 0;
    }
  }
  if (depth > deepest) throw tooDeep();
  const before = reached;
  const byteArraysBefore = byteArrays;
  reached = depth;
  let hash: number;
  if (Array.isArray(value)) {
    if (Object.getPrototypeOf(value) !== Array.prototype) throw new NotPlain("", instanceOf(value));
    hash = mix(0x54, value.length);
    for (let i = 0; i < value.length; i++) {
      const item: unknown = value[i];
      hash = mix(hash, typeof item === "number" && (item | 0) === item ? mix(0x51, item) : walkChild(item, depth, i));
    }
  } else {
    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype !== Object.prototype && prototype !== null) {
      reached = Math.max(before, depth);
      return walkInstance(value);
    }
    hash = 0x55;
    for (const key in value) {
      const field = (value as Record<string, unknown>)[key];
      if (field === undefined) continue;
      let contents: number;
      // The most frequent types first: small integers, texts and null.
      if (typeof field === "number" && (field | 0) === field) contents = mix(0x51, field);
      else if (key === "type" && typeof field === "string") contents = hashName(field);
      else if (field === null) contents = 0x2545f491;
      else contents = typeof field === "object" ? walkChild(field, depth, key) : leaf(field, key);
      hash = (hash + hashField(hashName(key), contents)) | 0;
    }
    hash = mix(0x56, hash);
  }
  if (!frozen) Object.freeze(value);
  else if (byteArrays === byteArraysBefore) {
    if (seen.size >= maxSeen) seen.clear();
    seen.set(value, (hash >>> 0) + (reached - depth) * 4294967296);
  }
  if (before > reached) reached = before;
  return hash;
}

function walkInstance(value: object): number {
  if (!(acceptsBytes && value instanceof Uint8Array)) throw new NotPlain("", instanceOf(value));
  byteArrays++;
  return hashBytes(value);
}

/**
 * Field names recur often, and looking them up is faster than hashing them. Each name has one slot, chosen by its length and its
 * first and last letters.
 */
const names = new Array<string>(2_048).fill("");
const nameHashes = new Int32Array(names.length).fill(hashText(""));

function hashName(name: string): number {
  const { length } = name;
  const place = length === 0 ? 0 : (name.charCodeAt(0) * 67 + name.charCodeAt(length - 1) * 5 + length * 331) & 2_047;
  if (names[place] !== name) {
    names[place] = name;
    nameHashes[place] = hashText(name);
  }
  return nameHashes[place]!;
}

/** The hash of one field. Hashes are added up, so each hash must be well scattered: swapping two values must change the sum. */
function hashField(key: number, value: number): number {
  let h = key ^ Math.imul(value, 0xcc9e2d51);
  h = Math.imul(h ^ (h >>> 15), 0x85ebca6b);
  return h ^ (h >>> 13);
}

function tooDeep(): NotPlain {
  return new NotPlain("", `something nested more than ${deepest} deep, or circular`);
}

/** "a Map", "an Entry": what an error calls an instance of a class. */
function instanceOf(value: object): string {
  const name = (Object.getPrototypeOf(value) as { constructor?: { name?: string } }).constructor?.name;
  return name ? `${/^[AEIO]/.test(name) ? "an" : "a"} ${name}` : "an object with a prototype of its own";
}

/** Like `walk`, for a value inside another value. Builds the path only when there is an error. */
function walkChild(value: unknown, depth: number, key: string | number): number {
  try {
    return walk(value, depth + 1);
  } catch (error) {
    if (error instanceof NotPlain) throw new NotPlain(join(key, error.path), error.message);
    throw error;
  }
}

function leaf(value: unknown, key: string): number {
  switch (typeof value) {
    case "string":
      return hashText(value);
    case "number":
      if ((value | 0) === value) return mix(0x51, value);
      return walkChild(value, 0, key);
    case "boolean":
      return value ? 0x3c6ef372 : 0x1b873593;
    default:
      return walkChild(value, 0, key);
  }
}

function join(key: string | number, rest: string): string {
  const step = typeof key === "number" ? `[${key}]` : /^[A-Za-z_$][\w$]*$/.test(key) ? `.${key}` : `[${JSON.stringify(key)}]`;
  return step + rest;
}
