/** Advisory locks on files. Those of `flock` and those of `fcntl` do not see each other. */

/** One more than the largest offset. Programs lock bytes near it, which a `number` cannot tell apart. */
export const endOfOffsets = 2n ** 63n;

export interface FileLock {
  readonly kind: "flock" | "range";
  /** Identifies the file on its machine. */
  readonly file: string;
  /** An open file, or for a POSIX lock the descriptor table of its process. */
  readonly owner: object;
  /** The process that holds a POSIX lock. */
  readonly pid?: number | undefined;
  readonly start: bigint;
  /** Exclusive, and `endOfOffsets` for "to the end of the file". */
  readonly end: bigint;
  readonly mode: "shared" | "exclusive" | "none";
}

const areRelated = (a: FileLock, b: FileLock): boolean => a.kind === b.kind && a.file === b.file;
const overlap = (a: FileLock, b: FileLock): boolean => areRelated(a, b) && a.start < b.end && b.start < a.end;
const touch = (a: FileLock, b: FileLock): boolean => areRelated(a, b) && a.start <= b.end && b.start <= a.end;

export class Locks {
  static readonly isShared = true;
  private held: readonly FileLock[] = [];

  /** A lock of another owner that is in the way of this one. */
  conflictWith(wanted: FileLock): FileLock | undefined {
    if (wanted.mode === "none") return undefined;
    return this.held.find(
      (lock) =>
        lock.owner !== wanted.owner && overlap(lock, wanted) && (lock.mode === "exclusive" || wanted.mode === "exclusive"),
    );
  }

  /** Replaces what the owner holds in this range, and joins it with neighbours of the same mode. There must be no conflict. */
  set(wanted: FileLock): void {
    const held: FileLock[] = [];
    let { start, end } = wanted;
    for (const lock of this.held) {
      if (lock.owner !== wanted.owner || !touch(lock, wanted)) held.push(lock);
      else if (lock.mode === wanted.mode) {
        if (lock.start < start) start = lock.start;
        if (lock.end > end) end = lock.end;
      } else held.push({ ...lock, end: wanted.start }, { ...lock, start: wanted.end });
    }
    if (wanted.mode !== "none") held.push({ ...wanted, start, end });
    this.held = held.filter((lock) => lock.start < lock.end);
  }

  releaseAll(owner: object, file: string): void {
    if (this.held.length > 0) this.held = this.held.filter((lock) => lock.owner !== owner || lock.file !== file);
  }
}
