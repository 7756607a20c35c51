/**
 * Puts paths back into the state that agents have saved before changing them. It removes nothing that the journal does not name. Another
 * program may have written to the same file, so whatever it removes or overwrites is copied first.
 */

import { createHash } from "node:crypto";
import fs, { type BigIntStats } from "node:fs";
import { dirname, join } from "node:path";
import type { SavedPath } from "../protocol.ts";

export interface Restoration {
  /** The paths that were left as they are, because another program has replaced them or may be using them. */
  readonly left: readonly SavedPath[];
  /** A sentence for each path that could not be restored. */
  readonly failures: readonly string[];
}

/** Undefined if it does not exist, or if one of its folders has become a file or a link, behind which lies some other file. */
function statOf(path: string): BigIntStats | undefined {
  try {
    return fs.realpathSync(dirname(path)) === dirname(path) ? fs.lstatSync(path, { bigint: true }) : undefined;
  } catch (error) {
    if (/^(?:ENOENT|ENOTDIR|ELOOP)$/.test((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw error;
  }
}

const modeOf = ({ mode }: BigIntStats): number => Number(mode) & 0o7777;

function* chunksOf(path: string, start = 0): Generator<Buffer> {
  const fd = fs.openSync(path, "r");
  try {
    for (let position = start; ;) {
      const chunk = Buffer.allocUnsafe(1 << 16);
      const length = fs.readSync(fd, chunk, 0, chunk.length, position);
      if (length === 0) return;
      position += length;
      yield chunk.subarray(0, length);
    }
  } finally {
    fs.closeSync(fd);
  }
}

function digestOf(path: string, start = 0): string {
  const hash = createHash("sha256");
  for (const chunk of chunksOf(path, start)) hash.update(chunk);
  return hash.digest("hex");
}

const haveSameContent = (a: string, b: string): boolean =>
  fs.statSync(a).size === fs.statSync(b).size && digestOf(a) === digestOf(b);

function isSqlite(path: string): boolean {
  const [first] = chunksOf(path);
  return first?.toString("latin1", 0, 16) === "SQLite format 3\0";
}

/** Whether what is there now can stay, at most with another content or mode. */
function canStay(saved: SavedPath, now: BigIntStats): boolean {
  if (saved.kind === "link") return now.isSymbolicLink() && fs.readlinkSync(saved.path) === saved.target;
  if (saved.kind === "folder") return now.isDirectory();
  // Another file in its place may have further names, under which it must not change.
  if (saved.kind === "file") return now.isFile() && (String(now.ino) === saved.inode || now.nlink === 1n);
  return saved.kind === "length";
}

/** The earliest state of each path. If that is only a length, the content comes from the first copy of the same file after it. */
function statesOf(entries: readonly SavedPath[]): Map<string, SavedPath[]> {
  const states = new Map<string, SavedPath[]>();
  for (const entry of entries) {
    const [known] = states.get(entry.path) ?? [];
    if (known === undefined) states.set(entry.path, [entry]);
    else if (known.kind === "length" && entry.kind === "file")
      states.set(entry.path, known.inode === entry.inode ? [entry, known] : [entry]);
  }
  return states;
}

export class Restorer {
  /** The folder with what has been removed or overwritten, once there is any. A copy has the file's own path below it, and a suffix. */
  keptFolder: string | undefined;
  private readonly copies: string;

  /** `copies` is the folder with the agents' copies of files. The kept files go into a new folder beside it. */
  constructor(copies: string) {
    this.copies = copies;
  }

  /** The paths that differ from their saved state in more than a time. `entries` are in the order in which they were saved. */
  changed(entries: readonly SavedPath[]): string[] {
    const differs = (saved: SavedPath): boolean => {
      const now = statOf(saved.path);
      if (now === undefined) return saved.kind !== "absent";
      if (!canStay(saved, now) || ("mode" in saved && modeOf(now) !== saved.mode)) return true;
      if (saved.kind === "length") return Number(now.size) !== saved.size;
      return saved.kind === "file" && !haveSameContent(saved.path, join(this.copies, saved.copy));
    };
    return [...statesOf(entries)].flatMap(([path, states]) => {
      try {
        return states.some(differs) ? [path] : [];
      } catch {
        // `restore` reports what cannot be read.
        return [path];
      }
    });
  }

  /** Leaves the paths for which `isProven` is false, and keeps a copy of their earlier content instead. */
  restore(entries: readonly SavedPath[], isProven: (path: string) => boolean = () => true): Restoration {
    const states = statesOf(entries);
    const changed = new Set(this.changed(entries));
    const left: SavedPath[] = [];
    const failures = new Map<string, string>();
    const apply = (saved: SavedPath, step: () => void): void => {
      try {
        if (!failures.has(saved.path)) step();
      } catch (error) {
        const copy = saved.kind === "file" ? `; its earlier content is in ${join(this.copies, saved.copy)}` : "";
        failures.set(saved.path, `${saved.path} could not be restored (${(error as Error).message})${copy}`);
      }
    };
    for (const [path, [saved]] of states)
      apply(saved!, () => {
        const hasFolder = statOf(dirname(path)) !== undefined || states.has(dirname(path));
        if (isProven(path) && hasFolder && !(changed.has(path) && this.belongsToOthers(saved!))) return;
        states.delete(path);
        if (!changed.has(path)) return;
        left.push(saved!);
        if (saved!.kind === "file") this.keep(path, join(this.copies, saved!.copy));
      });
    const parentsFirst = [...states.keys()].sort().flatMap((path) => states.get(path)!);
    for (const saved of parentsFirst.toReversed()) apply(saved, () => this.removeIntruder(saved));
    for (const saved of parentsFirst) apply(saved, () => this.putBack(saved));
    return { left, failures: [...failures.values()] };
  }

  /** A log may have been rotated. An SQLite database may be open in another process, whose locks a copy would ignore. */
  private belongsToOthers(saved: SavedPath): boolean {
    const now = statOf(saved.path);
    if (saved.kind === "length") return String(now?.ino) !== saved.inode;
    return (
      saved.kind === "file" &&
      now?.isFile() === true &&
      String(now.ino) === saved.inode &&
      isSqlite(join(this.copies, saved.copy)) &&
      isSqlite(saved.path)
    );
  }

  /** Copies `source` from the offset `start` on. Equal contents of one path share a copy. */
  private keep(path: string, source = path, start = 0): void {
    if (fs.statSync(source).size <= start) return;
    this.keptFolder ??= fs.mkdtempSync(join(dirname(this.copies), "seedquake-kept-"));
    const target = join(
      this.keptFolder,
      dirname(path),
      `${path.slice(dirname(path).length).slice(0, 60)}.${digestOf(source, start).slice(0, 12)}`,
    );
    fs.mkdirSync(dirname(target), { recursive: true });
    fs.writeFileSync(target, "");
    for (const chunk of chunksOf(source, start)) fs.appendFileSync(target, chunk);
  }

  private removeIntruder(saved: SavedPath): void {
    const now = statOf(saved.path);
    if (now === undefined || canStay(saved, now)) return;
    // A file that has come into being during one attempt, under a name that the attempt has chosen, is that attempt's own.
    if (now.isFile() && !(saved.isOfAttempt && saved.kind === "absent")) this.keep(saved.path);
    if (!now.isDirectory()) fs.unlinkSync(saved.path);
    // What is left in a new folder comes from someone else.
    else if (saved.kind !== "absent" || fs.readdirSync(saved.path).length === 0) fs.rmdirSync(saved.path);
  }

  private putBack(saved: SavedPath): void {
    if (saved.kind === "absent") return;
    const { path } = saved;
    const now = statOf(path);
    if (now === undefined && fs.realpathSync(dirname(path)) !== dirname(path)) throw new Error("its folder has become a link");
    if (saved.kind === "link") {
      if (now === undefined) fs.symlinkSync(saved.target, path);
      return;
    }
    if (saved.kind === "length") {
      if (now?.isFile() !== true || now.size <= saved.size) return;
      this.keep(path, path, saved.size);
      fs.truncateSync(path, saved.size);
    } else if (saved.kind === "folder") {
      if (now === undefined) fs.mkdirSync(path);
    } else if (now === undefined || !haveSameContent(path, join(this.copies, saved.copy))) {
      if (now !== undefined) this.keep(path);
      if (now !== undefined && (modeOf(now) & 0o200) === 0) fs.chmodSync(path, 0o600);
      fs.copyFileSync(join(this.copies, saved.copy), path);
    }
    const restored = statOf(path)!;
    if ("mode" in saved && modeOf(restored) !== saved.mode) fs.chmodSync(path, saved.mode);
    if ("mtimeMs" in saved && Math.abs(Number(restored.mtimeNs) / 1e6 - saved.mtimeMs) > 0.01)
      fs.utimesSync(path, restored.atime, saved.mtimeMs / 1_000);
  }
}
