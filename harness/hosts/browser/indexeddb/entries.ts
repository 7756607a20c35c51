/** The sorted entries of an object store or an index. */

import { compare, isAbove, isBelow, type Key, type Range } from "./keys.ts";

/** In an object store, both keys are the same. The value is never changed, and a page gets only clones of it. */
export interface Entry {
  readonly key: Key;
  readonly primaryKey: Key;
  readonly value: unknown;
}

export const directions = ["next", "nextunique", "prev", "prevunique"] as const;
export type Direction = (typeof directions)[number];

/** The steps that revert a transaction's changes, in the order of the changes. */
export type UndoLog = (() => void)[];

/** A place among the entries. Without a primary key, it stands for all entries with the key. */
export interface Place {
  readonly key: Key;
  readonly primaryKey?: Key;
}

/** Negative if `entry` comes before `place`, and positive if it comes after it. */
export function compareTo(entry: Entry, { key, primaryKey }: Place): number {
  return compare(entry.key, key) || (primaryKey === undefined ? 0 : compare(entry.primaryKey, primaryKey));
}

export class Entries {
  /** Sorted by key, and then by primary key. */
  private readonly list: Entry[] = [];

  insert(entry: Entry, undo: UndoLog): void {
    const at = this.countWhile((other) => compareTo(other, entry) < 0);
    this.list.splice(at, 0, entry);
    undo.push(() => this.list.splice(at, 1));
  }

  /** There must be an entry at `place`. */
  remove(place: Required<Place>, undo: UndoLog): void {
    const at = this.countWhile((other) => compareTo(other, place) < 0);
    const [entry] = this.list.splice(at, 1);
    undo.push(() => this.list.splice(at, 0, entry!));
  }

  count(range: Range): number {
    const [start, end] = this.boundsOf(range);
    return end - start;
  }

  /** The first `limit` entries that a cursor would visit. */
  within(range: Range, direction: Direction = "next", limit = Number.POSITIVE_INFINITY): Entry[] {
    const [start, end] = this.boundsOf(range);
    if (direction === "next") return this.list.slice(start, Math.min(end, start + limit));
    let found = this.list.slice(start, end);
    if (direction !== "prev") found = found.filter(({ key }, i, all) => i === 0 || compare(key, all[i - 1]!.key) !== 0);
    return (direction === "nextunique" ? found : found.reverse()).slice(0, limit);
  }

  /** The entry that a cursor visits after `current`, skipping those before `target`. */
  next(range: Range, direction: Direction, current?: Entry, target?: Place): Entry | undefined {
    const sign = direction.startsWith("next") ? 1 : -1;
    const passed = current !== undefined && direction.endsWith("unique") ? { key: current.key } : current;
    const isSkipped = (entry: Entry): boolean =>
      (sign > 0 ? isBelow : isAbove)(entry.key, range) ||
      (passed !== undefined && sign * compareTo(entry, passed) <= 0) ||
      (target !== undefined && sign * compareTo(entry, target) < 0);
    const at = sign > 0 ? this.countWhile(isSkipped) : this.countWhile((entry) => !isSkipped(entry)) - 1;
    const found = at < 0 ? undefined : this.list.at(at);
    if (found === undefined || (sign > 0 ? isAbove : isBelow)(found.key, range)) return undefined;
    // In both directions, the entry with the lowest primary key stands for its key.
    return direction === "prevunique" ? this.list[this.countWhile(({ key }) => compare(key, found.key) < 0)] : found;
  }

  private boundsOf(range: Range): [number, number] {
    return [this.countWhile(({ key }) => isBelow(key, range)), this.countWhile(({ key }) => !isAbove(key, range))];
  }

  /** A binary search: `holds` must be true for some first entries, and false for the rest. */
  private countWhile(holds: (entry: Entry) => boolean): number {
    let [low, high] = [0, this.list.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (holds(this.list[middle]!)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
