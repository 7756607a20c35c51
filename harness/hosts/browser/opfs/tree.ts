/** The files, directories and locks of an origin's private file system, which all tabs and workers of a profile share. */

import { refuse } from "../../nodejs/builtins/refused.ts";

/** The names that lead from the root to an entry. A handle has only these, so it also finds an entry that was created again. */
export type Path = readonly string[];
export type Directory = Map<string, Entry>;
export type Entry = Directory | FileData;

/** Files are kept in memory. */
const maxFileBytes = 2 ** 30;

export const shownPath = (path: Path): string => `/${path.join("/")}`;
export const startsWith = (path: Path, start: Path): boolean => start.every((name, index) => path[index] === name);

export function notFound(): DOMException {
  const message = "A requested file or directory could not be found at the time an operation was processed.";
  return new DOMException(message, "NotFoundError");
}

export class FileData {
  size = 0;
  /** By the profile's wall clock. */
  modifiedMs: number;
  /** Counts the changes. */
  version = 0;
  /** It is zero beyond `size`. */
  private buffer = Buffer.alloc(0);

  constructor(modifiedMs: number) {
    this.modifiedMs = modifiedMs;
  }

  /** A view, which is valid until the next change. */
  get bytes(): Buffer {
    return this.buffer.subarray(0, this.size);
  }

  /** Writes `bytes` at an offset, and gives the file this size. Returns what undoes that, once all later changes have been undone. */
  change(at: number, bytes: Uint8Array, size = Math.max(this.size, at + bytes.length)): () => void {
    if (size > maxFileBytes) refuse("a file in the simulated OPFS can have at most 1 GiB; test with less data");
    const [oldSize, from] = [this.size, Math.min(at, size)];
    const old = Buffer.from(this.bytes.subarray(from, size < oldSize ? oldSize : at + bytes.length));
    this.apply(at, bytes, size);
    return () => this.apply(from, old, oldSize);
  }

  private apply(at: number, bytes: Uint8Array, size: number): void {
    if (size > this.buffer.length) this.buffer = Buffer.concat([this.bytes], Math.max(size, 2 * this.buffer.length));
    if (size < this.size) this.buffer.fill(0, size, this.size);
    if (bytes.length > 0) this.buffer.set(bytes, at);
    this.size = size;
    this.version++;
  }
}

/** Locks of one mode can be held together, unless it is "exclusive". */
export type LockMode = "exclusive" | "siloed" | "read-only" | "readwrite-unsafe";

export class FileTree {
  readonly root: Directory = new Map();
  private readonly locks = new Set<{ readonly path: Path; readonly mode: LockMode; readonly owner: object }>();

  find(path: Path): Entry | undefined {
    return path.reduce<Entry | undefined>((entry, name) => (entry instanceof Map ? entry.get(name) : undefined), this.root);
  }

  /** @throws NotFoundError */
  directoryAt(path: Path): Directory {
    const entry = this.find(path);
    if (entry instanceof Map) return entry;
    throw notFound();
  }

  /** @throws NotFoundError */
  fileAt(path: Path): FileData {
    const entry = this.find(path);
    if (entry instanceof FileData) return entry;
    throw notFound();
  }

  /** @throws NoModificationAllowedError if a lock on this entry, or on one below it, excludes this mode. */
  checkUnlocked(path: Path, mode: LockMode = "exclusive"): void {
    for (const held of this.locks)
      if (startsWith(held.path, path) && (mode === "exclusive" || held.mode !== mode))
        throw new DOMException(
          "Access Handles cannot be created if there is another open Access Handle or Writable stream associated with the same file.",
          "NoModificationAllowedError",
        );
  }

  /** Returns what releases the lock. @throws NoModificationAllowedError */
  lock(path: Path, mode: LockMode, owner: object): () => void {
    this.checkUnlocked(path, mode);
    const lock = { path, mode, owner };
    this.locks.add(lock);
    return () => void this.locks.delete(lock);
  }

  releaseAll(owner: object): void {
    for (const lock of this.locks) if (lock.owner === owner) this.locks.delete(lock);
  }
}
