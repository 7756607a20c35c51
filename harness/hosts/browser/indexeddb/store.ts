/** The data of an object store and its indexes, which all tabs of a profile share. A write that fails changes nothing. */

import { Entries, type Entry, type UndoLog } from "./entries.ts";
import { failure } from "./idl.ts";
import { inject, type KeyPath, valueAt } from "./key-paths.ts";
import { asKey, compare, everything, type Key, only, type Range } from "./keys.ts";

/** An object store or an index. */
export interface Collection {
  name: string;
  isDeleted: boolean;
  readonly keyPath: KeyPath | null;
  readonly entries: Entries;
}

export interface Index extends Collection {
  readonly keyPath: KeyPath;
  readonly unique: boolean;
  readonly multiEntry: boolean;
}

const maxGeneratedKey = 2 ** 53;

export class Store implements Collection {
  name: string;
  isDeleted = false;
  readonly keyPath: KeyPath | null;
  readonly autoIncrement: boolean;
  readonly entries = new Entries();
  /** By name. An upgrade changes it at once. */
  readonly indexes = new Map<string, Index>();
  /** The indexes that writes update. An upgrade changes it in the order of its requests. */
  private readonly maintained = new Set<Index>();
  private lastGeneratedKey = 0;

  constructor(name: string, keyPath: KeyPath | null, autoIncrement: boolean) {
    this.name = name;
    this.keyPath = keyPath;
    this.autoIncrement = autoIncrement;
  }

  /** Returns the key, which is generated if none is given. Throws a ConstraintError. */
  put(value: unknown, given: Key | undefined, mayOverwrite: boolean, undo: UndoLog): Key {
    const key = given ?? this.generateKey(value);
    const [old] = this.entries.within(only(key));
    if (old !== undefined && !mayOverwrite) throw failure("ConstraintError", "Key already exists in the object store.");
    const record = { key, primaryKey: key, value };
    const additions = [...this.maintained].map((index) => ({ index, entries: checked(index, entriesOf(index, record)) }));
    if (old !== undefined) this.remove(old, undo);
    this.entries.insert(record, undo);
    for (const { index, entries } of additions) for (const entry of entries) index.entries.insert(entry, undo);
    const before = this.lastGeneratedKey;
    if (this.autoIncrement && typeof key === "number" && key > before) {
      this.lastGeneratedKey = Math.floor(key);
      undo.push(() => (this.lastGeneratedKey = before));
    }
    return key;
  }

  delete(range: Range, undo: UndoLog): void {
    // From the end, so that few entries have to move.
    for (const record of this.entries.within(range, "prev")) this.remove(record, undo);
  }

  /** Fills a new index. Throws a ConstraintError, after which the upgrade must be aborted. */
  addIndex(index: Index, undo: UndoLog): void {
    for (const record of this.entries.within(everything))
      for (const entry of checked(index, entriesOf(index, record))) index.entries.insert(entry, undo);
    this.maintained.add(index);
    undo.push(() => this.maintained.delete(index));
  }

  dropIndex(index: Index, undo: UndoLog): void {
    this.maintained.delete(index);
    undo.push(() => this.maintained.add(index));
  }

  private generateKey(value: unknown): number {
    if (this.lastGeneratedKey >= maxGeneratedKey)
      throw failure("ConstraintError", "Maximum key generator value reached for the object store.");
    const key = this.lastGeneratedKey + 1;
    if (typeof this.keyPath === "string") inject(value, this.keyPath, key);
    return key;
  }

  private remove(record: Entry, undo: UndoLog): void {
    this.entries.remove(record, undo);
    for (const index of this.maintained) for (const entry of entriesOf(index, record)) index.entries.remove(entry, undo);
  }
}

function entriesOf(index: Index, { primaryKey, value }: Entry): Entry[] {
  const found = valueAt(value, index.keyPath);
  return (index.multiEntry && Array.isArray(found) ? found : [found])
    .map((candidate) => asKey(candidate))
    .filter((key) => key !== undefined)
    .sort(compare)
    .filter((key, i, all) => i === 0 || compare(key, all[i - 1]!) !== 0)
    .map((key) => ({ key, primaryKey, value }));
}

/** Returns the entries, unless another record has one of their keys in a unique index. */
function checked(index: Index, entries: Entry[]): Entry[] {
  const isTaken = ({ key, primaryKey }: Entry): boolean =>
    index.entries.within(only(key)).some((other) => compare(other.primaryKey, primaryKey) !== 0);
  if (index.unique && entries.some(isTaken)) {
    const problem = "at least one key does not satisfy the uniqueness requirements";
    throw failure("ConstraintError", `Unable to add key to index '${index.name}': ${problem}.`);
  }
  return entries;
}

/** Adds a store or an index to those of its parent. */
export function enlist<T extends Collection>(byName: Map<string, T>, item: T, undo: UndoLog): void {
  byName.set(item.name, item);
  undo.push(() => delist(byName, item, []));
}

export function delist<T extends Collection>(byName: Map<string, T>, item: T, undo: UndoLog): void {
  byName.delete(item.name);
  item.isDeleted = true;
  undo.push(() => {
    byName.set(item.name, item);
    item.isDeleted = false;
  });
}

/** Throws a ConstraintError if another item has the name. */
export function rename<T extends Collection>(byName: Map<string, T>, item: T, name: string, undo: UndoLog): void {
  const before = item.name;
  if (name === before) return;
  if (byName.has(name)) throw failure("ConstraintError", `The name '${name}' is already in use.`);
  byName.delete(before);
  item.name = name;
  byName.set(name, item);
  undo.push(() => rename(byName, item, before, []));
}
