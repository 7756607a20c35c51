/** node:fs and node:fs/promises on the machine's simulated disk. */

import { EventEmitter } from "node:events";
import fs from "node:fs";
import { callbackify, promisify } from "node:util";
import { fileConstants } from "../../machine/linux-numbers.ts";
import type { AppProcess } from "../app-process.ts";
import { watchFile } from "../diagnostics/watched-files.ts";
import { checkFunction } from "./arguments.ts";
import { makeFileCalls } from "./fs-calls.ts";
import { checkArguments } from "./fs-checks.ts";
import { type AsyncCall, Directory, FileHandle, isPieces } from "./fs-handles.ts";
import { callLater, pieceBytes } from "./fs-later.ts";
import { optionsOf, type PathLike, textOf } from "./fs-values.ts";
import { like } from "./like.ts";
import { refuse } from "./refused.ts";

type Module = Record<string, unknown>;

/** These functions also pass their buffer to the callback. `promisify` returns both values under these names. */
const withBuffers: Readonly<Record<string, readonly [string, string]>> = {
  read: ["bytesRead", "buffer"],
  write: ["bytesWritten", "buffer"],
  readv: ["bytesRead", "buffers"],
  writev: ["bytesWritten", "buffers"],
};
/** With promises, these are methods of a FileHandle. */
const onDescriptor = /^(?:f(?:sync|datasync|stat|truncate|chmod|chown|utimes)|close|readv?|writev?|exists)$/;

export function makeFs(proc: AppProcess): { module(): Module; readonly promises: Module } {
  const calls = makeFileCalls(proc);
  const promises: Module = { constants: fileConstants };
  const promised: AsyncCall = (name, ...given) =>
    new Promise((resolve, reject) => {
      const args = name === "read" ? readArguments(given) : given;
      checkArguments(name, args);
      const fields = withBuffers[name];
      callLater(
        proc,
        calls,
        name,
        args,
        (error, value) => {
          if (error !== null) reject(error);
          else resolve(fields === undefined ? value : { [fields[0]]: value, [fields[1]]: args[1] });
        },
        pieceBytes,
      );
    });

  const names = Object.keys(calls) as (keyof typeof calls)[];
  for (const name of names) if (!onDescriptor.test(name)) promises[name] = (...args: unknown[]) => promised(name, ...args);

  // Streams call the functions of this object, which a program may replace. One that uses only promises never needs it.
  let made: Module | undefined;
  const exported = (): Module => (made ??= withCallbacks());
  const ReadStream = streamOn(exported, fs.ReadStream);
  const WriteStream = streamOn(exported, fs.WriteStream);
  const open = async (...args: unknown[]) =>
    new FileHandle((await promised("open", ...args)) as number, { promised, ReadStream, WriteStream });
  const opendirSync = (path: PathLike, options?: object) =>
    new Directory(textOf(path), calls.readdir(path, { ...options, withFileTypes: true }));
  const opendir = async (path: PathLike, options?: object) => opendirSync(path, options);
  const writeWith = (flag: string) => async (file: unknown, data: unknown, given: unknown) => {
    const options = { flag, ...optionsOf(given) };
    if (file instanceof FileHandle) return file.writeFile(data, options);
    if (!isPieces(data)) return promised("writeFile", file, data, options);
    const handle = await open(file, options.flag, options.mode);
    return handle.writeFile(data, options).finally(() => handle.close());
  };
  const watch = (path: PathLike, options?: { readonly recursive?: unknown }): object => {
    const close = watchFile(proc, textOf(path), options?.recursive === true);
    const watcher = Object.assign(new EventEmitter(), { close, ref: () => watcher, unref: () => watcher });
    return watcher;
  };
  Object.assign(promises, {
    open,
    opendir,
    watch: () =>
      refuse("fs.promises.watch is not simulated, as only the process itself changes its files; turn watching off in the test"),
    readFile: (file: unknown, options: unknown) => promised("readFile", file instanceof FileHandle ? file.fd : file, options),
    writeFile: writeWith("w"),
    appendFile: writeWith("a"),
  });
  refuseRest(fs.promises, promises);

  function withCallbacks(): Module {
    const module: Module = {};
    for (const name of names) {
      module[`${name}Sync`] = (...args: unknown[]) => {
        checkArguments(name, args);
        return Reflect.apply(calls[name], undefined, args);
      };
      module[name] = (...given: unknown[]) => {
        const last =
          name === "close" && given[1] === undefined ? () => {} : typeof given.at(-1) === "function" ? given.pop() : undefined;
        const args = name === "read" ? readArguments(given) : given;
        checkArguments(name, args);
        checkFunction("cb", last);
        const done = last as (...results: unknown[]) => void;
        callLater(proc, calls, name, args, (error, value) => {
          if (name === "exists") done(value);
          else if (error !== null || value === undefined) done(error);
          else if (name in withBuffers) done(null, value, args[1]);
          else done(null, value);
        });
      };
      const promise = (...args: unknown[]) => promised(name, ...args);
      if (name in withBuffers || name === "exists") Object.defineProperty(module[name], promisify.custom, { value: promise });
    }
    Object.assign(module["realpathSync"] as object, { native: module["realpathSync"] });
    Object.assign(module["realpath"] as object, { native: module["realpath"] });
    Object.assign(module, {
      ReadStream,
      WriteStream,
      FileReadStream: ReadStream,
      FileWriteStream: WriteStream,
      createReadStream: ReadStream,
      createWriteStream: WriteStream,
      promises,
      watch,
      watchFile: watch,
      unwatchFile() {},
      opendirSync,
      opendir: callbackify(opendir),
      openAsBlob: async (path: PathLike, options?: object) => new Blob([Buffer.from(calls.readFile(path))], options),
    });
    refuseRest(fs, module);
    return like(fs, { ...module, constants: fileConstants });
  }
  return { module: exported, promises };
}

/** Refuses every function that is not simulated, so that none reaches the real file system. */
function refuseRest(real: object, module: Module): void {
  for (const name of Object.keys(real)) {
    if (name in module || /^(?:Stats|Dirent|Dir|_toUnixTimestamp|constants|._OK)$/.test(name)) continue;
    module[name] = function refused() {
      refuse(`fs.${name} is not simulated; use another function of node:fs`);
    };
  }
}

/** `read` may be given its buffer among its options, or none. */
function readArguments(args: unknown[]): unknown[] {
  if (ArrayBuffer.isView(args[1]) || args.length > 3 || (args[1] !== undefined && typeof args[1] !== "object")) return args;
  const options = (args[1] ?? {}) as { readonly buffer?: unknown };
  return [args[0], options.buffer === undefined ? Buffer.alloc(16_384) : options.buffer, options];
}

/** Node's class of streams over the simulated calls. A plain function, as graceful-fs applies it to an object of its own. */
function streamOn<Stream extends object>(
  exported: () => Module,
  Real: { prototype: Stream },
): (path: unknown, options?: unknown) => Stream {
  function FileStream(this: unknown, path: unknown, options?: unknown): Stream {
    const stream = (this instanceof FileStream ? this : Object.create(FileStream.prototype)) as Stream;
    checkArguments("stream", [path, options]);
    // Node takes inherited options too.
    const given: { fd?: unknown; fs?: object } = {};
    const all = optionsOf(options);
    for (const name in all) Reflect.set(given, name, Reflect.get(all, name));
    const { fd } = given;
    const own =
      fd instanceof FileHandle
        ? { fd: fd.fd, fs: { ...exported(), close: callbackify((_fd: number) => fd.close()) } }
        : { fs: given.fs ?? exported() };
    Reflect.apply(Real as unknown as () => void, stream, [path, { ...given, ...own }]);
    if (fd instanceof FileHandle) fd.once("close", () => (stream as fs.ReadStream).close());
    return stream;
  }
  Object.setPrototypeOf(FileStream.prototype, Real.prototype);
  return FileStream;
}
