/** The values that node:fs takes and returns: paths, flags, bytes, errors, stats. */

import fs from "node:fs";
import type { Files } from "../../machine/disk/files.ts";
import type { Entry } from "../../machine/disk/image.ts";
import { fileConstants as constants, systemErrors } from "../../machine/linux-numbers.ts";
import { wrongType, wrongValue } from "./arguments.ts";
import { fileURLToPath } from "./url.ts";

const described = new Map([...systemErrors].map(([errno, [code, text]]) => [code, { errno, text }]));

/** As Node words it: "ENOENT: no such file or directory, open '/data/count'". */
export function fileError(code: string, syscall: string, path?: string, dest?: string): Error {
  const { errno, text } = described.get(code) ?? { errno: -1, text: "unknown error" };
  const where = path === undefined ? "" : dest === undefined ? ` '${path}'` : ` '${path}' -> '${dest}'`;
  return Object.assign(new Error(`${code}: ${text}, ${syscall}${where}`), {
    errno,
    code,
    syscall,
    ...(path === undefined ? {} : { path }),
    ...(dest === undefined ? {} : { dest }),
  });
}

export type PathLike = string | URL | Buffer;
export type Bytes = string | ArrayBufferView;
export interface FileOptions {
  readonly encoding?: string | null;
  readonly flag?: string | number;
  readonly mode?: number;
  readonly flush?: boolean;
  readonly signal?: AbortSignal;
}

/** `name`: what an error calls the argument. */
export function textOf(path: PathLike, name = "path"): string {
  const text =
    path instanceof URL ? fileURLToPath(path) : (path as unknown) instanceof Uint8Array ? Buffer.from(path).toString() : path;
  if (typeof text !== "string") throw wrongType(name, "of type string or an instance of Buffer or URL", path);
  if (text.includes("\0")) throw wrongValue(name, text, "must be a string, Uint8Array, or URL without null bytes");
  return text;
}

/** A name that the system returns, in the encoding that the options ask for. */
export function nameIn(options: unknown, name: string): string | Buffer {
  const { encoding } = optionsOf(options);
  if (encoding == null) return name;
  return encoding === "buffer" ? Buffer.from(name) : Buffer.from(name).toString(encoding as BufferEncoding);
}

export function encodingOf(options: unknown): string | undefined {
  const encoding = typeof options === "string" ? options : (options as FileOptions | null | undefined)?.encoding;
  return encoding == null || encoding === "buffer" ? undefined : encoding;
}

export function optionsOf(options: unknown): FileOptions {
  return typeof options === "string" ? { encoding: options } : (options ?? {});
}

export function bytesOf(data: Bytes, encoding?: string): Buffer {
  if (typeof data === "string") return Buffer.from(data, (encoding ?? "utf8") as BufferEncoding);
  if (ArrayBuffer.isView(data)) return Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  throw wrongType("data", "of type string or an instance of Buffer, TypedArray, or DataView", data);
}

/** What `flags` of open mean. */
export function readFlags(flags: string | number): {
  reads: boolean;
  writes: boolean;
  appends: boolean;
  creates: boolean;
  empties: boolean;
  exclusive: boolean;
  syncs: boolean;
} {
  if (typeof flags === "number") {
    const access = flags & 3;
    return {
      reads: access !== constants.O_WRONLY,
      writes: access !== constants.O_RDONLY,
      appends: (flags & constants.O_APPEND) !== 0,
      creates: (flags & constants.O_CREAT) !== 0,
      empties: (flags & constants.O_TRUNC) !== 0,
      exclusive: (flags & constants.O_EXCL) !== 0,
      syncs: (flags & (constants.O_SYNC | constants.O_DSYNC)) !== 0,
    };
  }
  const kind = flags.replace(/[sx]/g, "");
  const known: Readonly<Record<string, readonly [boolean, boolean]>> = {
    r: [true, false],
    "r+": [true, true],
    w: [false, true],
    "w+": [true, true],
    a: [false, true],
    "a+": [true, true],
  };
  const found = known[kind];
  if (found === undefined)
    throw Object.assign(new TypeError(`The argument 'flags' is invalid. Received '${flags}'`), { code: "ERR_INVALID_ARG_VALUE" });
  return {
    reads: found[0],
    writes: found[1],
    appends: kind.startsWith("a"),
    creates: !kind.startsWith("r"),
    empties: kind.startsWith("w"),
    exclusive: flags.includes("x"),
    syncs: flags.includes("s"),
  };
}

export interface StatOptions {
  readonly bigint?: boolean;
  readonly throwIfNoEntry?: boolean;
}

export function statsOf(files: Files, entry: Entry, options?: StatOptions): fs.Stats {
  const size = entry.kind === "file" ? files.size(entry) : entry.kind === "link" ? entry.to!.length : 4096;
  const type = { file: constants.S_IFREG, directory: constants.S_IFDIR, link: constants.S_IFLNK }[entry.kind];
  const ms = files.changedMs(entry);
  let ino = 7;
  for (const letter of entry.id) ino = (Math.imul(ino, 31) + letter.charCodeAt(0)) >>> 0;
  const numbers = {
    dev: 1,
    mode: type | entry.mode,
    nlink: files.knownLinksOf(entry),
    uid: 1000,
    gid: 1000,
    rdev: 0,
    blksize: 4096,
    ino,
    size,
    blocks: Math.ceil(size / 512),
    atimeMs: ms,
    mtimeMs: ms,
    ctimeMs: ms,
    birthtimeMs: ms,
  };
  const fields: Record<string, unknown> = { ...numbers, ...testsOf(entry.kind) };
  const isBig = options?.bigint === true;
  if (isBig) for (const [name, value] of Object.entries(numbers)) fields[name] = BigInt(Math.floor(value));
  for (const time of ["atime", "mtime", "ctime", "birthtime"]) {
    fields[time] = new Date(ms);
    if (isBig) fields[`${time}Ns`] = BigInt(Math.round(ms * 1_000)) * 1_000n;
  }
  return Object.setPrototypeOf(fields, fs.Stats.prototype) as fs.Stats;
}

export function direntOf(name: string, prefix: string, folder: string, { kind }: Entry): object {
  const parent = prefix === "" ? folder : `${folder}/${prefix.slice(0, -1)}`;
  return Object.setPrototypeOf({ name, parentPath: parent, path: parent, ...testsOf(kind) }, fs.Dirent.prototype) as object;
}

function testsOf(kind: Entry["kind"]): object {
  return {
    isFile: () => kind === "file",
    isDirectory: () => kind === "directory",
    isSymbolicLink: () => kind === "link",
    isFIFO: () => false,
    isSocket: () => false,
    isBlockDevice: () => false,
    isCharacterDevice: () => false,
  };
}
