/** node:zlib without the thread pool: streams compress at once, and call back in a tick. */

import zlib from "node:zlib";
import type { AppProcess } from "../app-process.ts";
import { permit } from "../escapes.ts";
import { like } from "./like.ts";

interface Handle {
  init(...args: unknown[]): unknown;
  write(...args: unknown[]): void;
  writeSync(...args: unknown[]): void;
  reset(): void;
}

const streams = [
  "createGzip",
  "createGunzip",
  "createDeflate",
  "createInflate",
  "createDeflateRaw",
  "createInflateRaw",
  "createUnzip",
  "createBrotliCompress",
  "createBrotliDecompress",
  "createZstdCompress",
  "createZstdDecompress",
] as const;
const whole = [
  "gzip",
  "gunzip",
  "deflate",
  "inflate",
  "deflateRaw",
  "inflateRaw",
  "unzip",
  "brotliCompress",
  "brotliDecompress",
  "zstdCompress",
  "zstdDecompress",
];

/** The native handle's prototype for each kind of stream. Its `init` receives the callback for a finished chunk. */
const prototypes = new Map<string, Handle>();

function prototypeOf(name: string, make: () => unknown): Handle {
  let found = prototypes.get(name);
  if (found === undefined) {
    const stream = permit(make) as { readonly _handle: object; close(): void };
    found = Object.getPrototypeOf(stream._handle) as Handle;
    stream.close();
    prototypes.set(name, found);
  }
  return found;
}

const real = zlib as unknown as Record<string, ((...args: unknown[]) => unknown) | undefined>;

/** The tenth byte of a gzip header names the operating system, and 3 means Unix. */
function markAsUnix(output: Uint8Array, offset = 0): void {
  output[offset + 9] = 3;
}

/** zlib writes the header with the first piece, and again after a reset. */
function writeUnixHeaders(handle: Handle): void {
  const { writeSync, reset } = handle;
  let isFirst = true;
  handle.writeSync = (...piece) => {
    writeSync.apply(handle, piece);
    if (isFirst) markAsUnix(piece[4] as Uint8Array, piece[5] as number);
    isFirst = false;
  };
  handle.reset = () => {
    reset.call(handle);
    isFirst = true;
  };
}

/** With the option `info`, the result is an object that has the bytes. */
function gzipOnUnix(...args: unknown[]): unknown {
  const result = real["gzipSync"]!(...args);
  markAsUnix(Buffer.isBuffer(result) ? result : Object(result).buffer);
  return result;
}

function inThisThread(name: string, make: (...args: unknown[]) => unknown): (...args: unknown[]) => unknown {
  return (...args: unknown[]) => {
    const prototype = prototypeOf(name, make);
    const { init } = prototype;
    let done: (() => void) | undefined;
    prototype.init = function (this: Handle, ...given: unknown[]) {
      done = given.find((one) => typeof one === "function") as () => void;
      return init.apply(this, given);
    };
    let stream: { readonly _handle: Handle };
    try {
      stream = permit(() => make(...args)) as typeof stream;
    } finally {
      prototype.init = init;
    }
    if (name === "createGzip") writeUnixHeaders(stream._handle);
    stream._handle.write = function (this: Handle, ...piece: unknown[]) {
      this.writeSync(...piece);
      process.nextTick(() => done!.call(this));
    };
    return stream;
  };
}

/** The functions that create streams, by name. Node's own `fetch` and `CompressionStream` need them too. */
export const zlibStreams = new Map(
  streams.flatMap((name) => (real[name] === undefined ? [] : [[name, inThisThread(name, real[name])] as const])),
);

export function makeZlib(proc: AppProcess): Record<string, unknown> {
  const replaced: Record<string, unknown> = {};
  for (const [name, make] of zlibStreams) {
    replaced[name] = make;
    // new zlib.Gzip(), and zlib.Gzip() as some packages write it.
    const type = name.slice("create".length);
    replaced[type] = new Proxy(real[type] as unknown as new () => object, {
      construct: (_type, args: unknown[]) => (replaced[name] as (...given: unknown[]) => object)(...args),
      apply: (_type, _self, args: unknown[]) => (replaced[name] as (...given: unknown[]) => object)(...args),
    });
  }
  for (const name of whole) {
    const work = name === "gzip" ? gzipOnUnix : real[`${name}Sync`];
    if (work === undefined) continue;
    replaced[`${name}Sync`] = (...args: unknown[]) => permit(() => work(...args));
    replaced[name] = (data: unknown, options: unknown, done: unknown = options) => {
      const respond = done as (error: unknown, value?: unknown) => void;
      let value: unknown;
      try {
        value = permit(() => work(data, typeof options === "function" ? undefined : options));
      } catch (error) {
        proc.soon(() => respond(error));
        return;
      }
      proc.soon(() => respond(null, value));
    };
  }
  return like(zlib, replaced);
}
