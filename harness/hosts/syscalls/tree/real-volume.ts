/**
 * Files and folders of the real machine that a program may read, such as its libraries. Nothing can change them, and no fault reaches
 * them. Only their names, contents and execute bits show, so a run does not depend on times, owners or inode numbers.
 */

import { closeSync, openSync, readdirSync, readFileSync, readlinkSync, readSync, type Stats } from "node:fs";
import { basename, dirname, join } from "node:path";
import { checkUnchanged, statusOfReal, watchFile } from "../../common/real-files.ts";
import { EXT4_SUPER_MAGIC, PAGE_SIZE, S_IFDIR, S_IFLNK, S_IFREG } from "../abi/files.ts";
import { fail } from "../failure.ts";
import { type Contents, contentsOf, ReadOnlyFile } from "../files/read-only-file.ts";
import type { Listed, Status } from "../open-file.ts";
import type { Task } from "../task.ts";
import { devices, inodeOfPath, type Node, type Volume } from "./volume.ts";

/** The modification time of every real file, in seconds since 1970. */
const realFileSeconds = 1_600_000_000;
/** Smaller files are kept in memory once they have been read. */
const maxCachedBytes = 2 ** 20;

/** Devices, sockets and FIFOs lead to the real machine, and so are invisible. */
function typeOfReal(stats: Pick<Stats, "isFile" | "isDirectory" | "isSymbolicLink">): number | undefined {
  if (stats.isFile()) return S_IFREG;
  if (stats.isDirectory()) return S_IFDIR;
  return stats.isSymbolicLink() ? S_IFLNK : undefined;
}

export function readRange(path: string, offset: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  const fd = openSync(path, "r");
  try {
    return bytes.subarray(0, readSync(fd, bytes, 0, length, offset));
  } finally {
    closeSync(fd);
  }
}

/** Python's bytecode holds the time of its source (PEP 552). If it is up to date, it gets the time that the source appears to have. */
function withFixedSourceTime(path: string, bytes: Buffer): Buffer {
  const [flagsAt, timeAt, headerBytes] = [4, 8, 16];
  if (!path.endsWith(".pyc") || bytes.length < headerBytes || bytes.readUInt32LE(flagsAt) !== 0) return bytes;
  const source = statusOfReal(join(dirname(dirname(path)), `${basename(path).split(".")[0]}.py`));
  if (source !== undefined && bytes.readUInt32LE(timeAt) === Math.floor(source.mtimeMs / 1_000) >>> 0)
    bytes.writeUInt32LE(realFileSeconds, timeAt);
  return bytes;
}

function contentsOfReal(realPath: string, size: number): Contents {
  try {
    if (size <= maxCachedBytes) return { ...contentsOf(withFixedSourceTime(realPath, readFileSync(realPath))), realPath };
    closeSync(openSync(realPath, "r"));
  } catch {
    fail("EACCES");
  }
  const readAt = (offset: number, length: number): Buffer =>
    readRange(realPath, offset, Math.max(0, Math.min(length, size - offset)));
  return { size, realPath, readAt };
}

/** The paths that were looked up, listed and read. */
export type Visits = Readonly<Record<"lookedUp" | "listed" | "read", readonly string[]>>;

/** It remembers what it has found, so one instance should serve all runs of a campaign. */
export class RealVolume implements Volume {
  readonly magic = EXT4_SUPER_MAGIC;
  /** Where it is mounted. */
  readonly at: string;
  /** Called whenever a program opens a file. */
  readonly openWatchers = new Set<(path: string, contents: Contents) => void>();
  private readonly realRoot: string;
  private readonly isExecutable: boolean;
  private readonly nodes = new Map<string, Node | undefined>();
  private readonly contents = new Map<string, Contents | undefined>();
  private readonly listings = new Map<string, readonly Listed[]>();

  /**
   * `realRoot`: a file, a folder or a symbolic link. Links are resolved in the machine's tree, so they never lead to other real files.
   * `isExecutable`: whatever the real mode is, which a package from Windows has lost.
   */
  constructor(at: string, realRoot: string, { isExecutable = false } = {}) {
    this.isExecutable = isExecutable;
    this.at = at;
    this.realRoot = realRoot;
  }

  contains(path: string): boolean {
    return path === this.at || path.startsWith(`${this.at}/`);
  }

  /** Undefined unless the path names a regular file. @throws Failure EACCES */
  contentsAt(path: string): Contents | undefined {
    if (!this.contents.has(path)) {
      const realPath = this.realPathOf(path);
      const stats = statusOfReal(realPath);
      if (stats?.isFile() === true) watchFile(realPath, stats);
      this.contents.set(path, stats?.isFile() === true ? contentsOfReal(realPath, stats.size) : undefined);
    }
    return this.contents.get(path);
  }

  lookup(_task: Task | undefined, path: string): Node | undefined {
    if (!this.nodes.has(path)) this.nodes.set(path, this.nodeAt(path));
    return this.nodes.get(path);
  }

  list(_task: Task | undefined, path: string): readonly Listed[] {
    let listing = this.listings.get(path);
    if (listing === undefined) {
      listing = this.readListing(path);
      this.listings.set(path, listing);
    }
    return listing;
  }

  visits(): Visits {
    return { lookedUp: [...this.nodes.keys()], listed: [...this.listings.keys()], read: [...this.contents.keys()] };
  }

  /** What a program sees at these paths, as plain data. @throws Failure EACCES */
  revisit({ lookedUp, listed, read }: Visits, hashOf: (contents: Contents) => string): unknown {
    const nodes = lookedUp.map((path) => this.lookup(undefined, path));
    const files = read.map((path) => this.contentsAt(path));
    return [
      nodes.map((node) => node && [node.status(), node.target]),
      listed.map((path) => this.list(undefined, path)),
      files.map((contents) => contents && hashOf(contents)),
    ];
  }

  private realPathOf(path: string): string {
    return this.realRoot + path.slice(this.at.length);
  }

  private readListing(path: string): Listed[] {
    try {
      return readdirSync(this.realPathOf(path), { withFileTypes: true }).flatMap((entry) => {
        const type = typeOfReal(entry);
        return type === undefined ? [] : { name: entry.name, type, inode: inodeOfPath(`${path}/${entry.name}`) };
      });
    } catch {
      return fail("EACCES");
    }
  }

  private nodeAt(path: string): Node | undefined {
    const realPath = this.realPathOf(path);
    const stats = statusOfReal(realPath);
    const type = stats && typeOfReal(stats);
    // A linker removes its output before it writes the new one.
    if (stats === undefined) watchFile(realPath, undefined);
    if (stats === undefined || type === undefined) return undefined;
    const status: Status = {
      mode: type | ((stats.mode & 0o111) === 0 && !this.isExecutable ? 0o644 : 0o755),
      device: devices.real,
      inode: inodeOfPath(path),
      size: type === S_IFDIR ? PAGE_SIZE : stats.size,
      changedMs: realFileSeconds * 1_000,
    };
    const open = (): ReadOnlyFile => {
      if (type !== S_IFREG) return new ReadOnlyFile(path, status);
      watchFile(realPath, stats);
      checkUnchanged(realPath);
      const contents = this.contentsAt(path) ?? fail("ENOENT");
      for (const onOpen of this.openWatchers) onOpen(path, contents);
      return new ReadOnlyFile(path, status, () => contents);
    };
    return { type, target: type === S_IFLNK ? readlinkSync(realPath) : undefined, status: () => status, open };
  }
}
