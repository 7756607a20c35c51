/** The structured clone of a value, as a browser makes it. */

import { types } from "node:util";
import { refuse } from "../nodejs/builtins/refused.ts";
import { FileSystemHandle } from "./opfs/handles.ts";

/** Throws a DataCloneError for a function, for example. */
export function clone(value: unknown): unknown {
  if (Object(value) !== value && typeof value !== "symbol") return value;
  const plain = copyPlain(value, new Set());
  if (plain !== notPlain) return plain;
  const copy: unknown = structuredClone(value);
  refusePlatformObjects(value, new Set());
  return copy;
}

/**
 * Like `clone`, and detaches the buffers in `transfer`. `ports`: for each port that is transferred, the one that stands for it in the copy.
 * Node.js cannot copy such a port, so the copy is made of a value in which an empty object stands for it.
 */
export function cloneWithTransfer(value: unknown, transfer: readonly object[], ports: ReadonlyMap<object, object>): unknown {
  if (transfer.some((one) => one instanceof ReadableStream || one instanceof WritableStream || one instanceof TransformStream))
    refuse("the page transfers a stream, which the simulated browser cannot do; send its chunks as messages");
  if (transfer.length === 0 && ports.size === 0) return clone(value);
  const standIns = new Map([...ports.keys()].map((port) => [port, {}]));
  const given = ports.size === 0 ? value : substitute(value, new Map<unknown, unknown>(standIns));
  refusePlatformObjects(given, new Set());
  const [copy, ...copiedStandIns] = structuredClone([given, ...standIns.values()], { transfer: transfer as ArrayBuffer[] });
  const successors = [...ports.values()].map((port, index) => [copiedStandIns[index], port] as const);
  return ports.size === 0 ? copy : substitute(copy, new Map<unknown, unknown>(successors));
}

/** Copies the containers in a value. `known`: what stands for an object in the result. */
function substitute(value: unknown, known: Map<unknown, unknown>): unknown {
  if (known.has(value)) return known.get(value);
  // `structuredClone` refuses a proxy, and would accept a copy of it.
  if (types.isProxy(value)) return value;
  const tag = /^\[object (Object|Array|Map|Set)]$/.exec(Object.prototype.toString.call(value))?.[1];
  if (tag === undefined) return value;
  const copy = tag === "Map" ? new Map() : tag === "Set" ? new Set() : tag === "Array" ? new Array((value as []).length) : {};
  known.set(value, copy);
  const copyOf = (part: unknown): unknown => substitute(part, known);
  if (copy instanceof Map) for (const [key, part] of value as typeof copy) copy.set(copyOf(key), copyOf(part));
  else if (copy instanceof Set) for (const part of value as typeof copy) copy.add(copyOf(part));
  else
    for (const [key, part] of Object.entries(value as object))
      Object.defineProperty(copy, key, { value: copyOf(part), enumerable: true, writable: true, configurable: true });
  return copy;
}

/** Node.js writes these classes in JavaScript, and copies their instances as empty objects. It calls no getter. */
function refusePlatformObjects(value: unknown, seen: Set<unknown>): void {
  if (typeof value !== "object" || value === null || seen.has(value) || ArrayBuffer.isView(value) || types.isProxy(value)) return;
  seen.add(value);
  const type = [AbortController, EventTarget, Event].find((one) => value instanceof one);
  if (type !== undefined) throw new DOMException(`${type.name} object could not be cloned.`, "DataCloneError");
  // A browser can clone it, so an error would blame the page.
  if (value instanceof FileSystemHandle)
    refuse("the simulated browser cannot clone a handle of OPFS; pass the file's path, and open the file again");
  // The properties of an error, a file or a key are not copied.
  if (Object.prototype.toString.call(value).search(/ (?:Object|Array|Map|Set)]/) < 0) return;
  const parts =
    value instanceof Map || value instanceof Set
      ? [...value.entries()].flat()
      : Object.keys(value).map((key): unknown => Object.getOwnPropertyDescriptor(value, key)?.value);
  for (const part of parts) refusePlatformObjects(part, seen);
}

const notPlain = Symbol("not plain");

/** Most values are trees of plain objects, arrays and bytes, which this copies faster. It runs no code of the page, so it can give up at any point. */
function copyPlain(value: unknown, seen: Set<unknown>): unknown {
  if (typeof value === "function" || typeof value === "symbol") return notPlain;
  if (typeof value !== "object" || value === null) return value;
  if (seen.has(value) || types.isProxy(value)) return notPlain;
  seen.add(value);
  const isArray = Array.isArray(value);
  if (!isArray && Object.getPrototypeOf(value) !== Object.prototype) return copyBytes(value, seen);
  const copy = (isArray ? [] : {}) as Record<string, unknown>;
  for (const key of Object.keys(value)) {
    const property = Object.getOwnPropertyDescriptor(value, key)!;
    // An assignment to an inherited name could call a setter.
    const part = "value" in property && !(key in copy) ? copyPlain(property.value, seen) : notPlain;
    if (part === notPlain) return notPlain;
    copy[key] = part;
  }
  if (isArray) copy["length"] = value.length;
  return copy;
}

const typedArrays = Object.getPrototypeOf(Uint8Array.prototype) as Uint8Array;

/** A clone of a view has a copy of the whole buffer. The getters are those of the language, since a page can shadow them. */
function copyBytes(value: object, seen: Set<unknown>): unknown {
  if (!types.isUint8Array(value)) return notPlain;
  const [buffer, length] = [Reflect.get(typedArrays, "buffer", value), Reflect.get(typedArrays, "length", value)];
  // A view of a detached buffer is empty too.
  if (length === 0 || seen.has(buffer) || !types.isArrayBuffer(buffer)) return notPlain;
  if (Reflect.get(ArrayBuffer.prototype, "resizable", buffer)) return notPlain;
  seen.add(buffer);
  return new Uint8Array(new Uint8Array(new Uint8Array(buffer)).buffer, Reflect.get(typedArrays, "byteOffset", value), length);
}
