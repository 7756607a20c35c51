/**
 * Byte arrays in plain data. A Uint8Array cannot be frozen, so it is copied wherever frozen data is shared: when a node passes it to ctx,
 * and again whenever a node receives or reads it. A node may therefore reuse its buffers, as it could with a real socket or file.
 */

import { bytesToHex } from "@noble/hashes/utils.js";
import { hasHashedBytes, hashBytes } from "./plain.ts";

/** The trace shows only a part of a longer array. */
const longestShown = 256;

/** Frozen data with copies of its byte arrays, or `value` itself if it has none. A Buffer stays a Buffer. */
export function withOwnBytes<Value>(value: Value): Value {
  return hasHashedBytes() ? (mapBytes(value, (bytes) => Uint8Array.prototype.slice.call(bytes), true) as Value) : value;
}

/** For the trace, from which all reports are made: each byte array becomes a text such as "bytes:01ff". */
export function withBytesAsText<Value>(value: Value): Value {
  return hasHashedBytes() ? (mapBytes(value, textOf, false) as Value) : value;
}

function textOf(bytes: Uint8Array): string {
  if (bytes.length <= longestShown) return `bytes:${bytesToHex(bytes)}`;
  const hash = (hashBytes(bytes) >>> 0).toString(16).padStart(8, "0");
  return `bytes:${bytesToHex(bytes.subarray(0, 32))}... (${bytes.length} bytes, hash ${hash})`;
}

/** Copies only the arrays and plain objects that lead to a byte array. */
function mapBytes(value: unknown, map: (bytes: Uint8Array) => unknown, freezes: boolean): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Uint8Array) return map(value);
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype !== Object.prototype && prototype !== Array.prototype && prototype !== null) return value;
  let copy: Record<string, unknown> | undefined;
  for (const [key, field] of Object.entries(value)) {
    const mapped = mapBytes(field, map, freezes);
    if (Object.is(mapped, field)) continue;
    copy ??= Array.isArray(value) ? [...value] : Object.setPrototypeOf({ ...value }, prototype);
    copy![key] = mapped;
  }
  if (copy === undefined) return value;
  return freezes ? Object.freeze(copy) : copy;
}
