/** What IDBObjectStore and IDBIndex have in common: a name, a key path, and the requests that read. */

import { clone } from "../clone.ts";
import { Bound } from "./bindings.ts";
import { Cursor } from "./cursor.ts";
import { directions, type Entry } from "./entries.ts";
import { failure, maxCount, toChoice, toDictionary, toInteger, toText } from "./idl.ts";
import type { KeyPath } from "./key-paths.ts";
import { isQuery, toRange, toRangeOrEverything } from "./key-range.ts";
import { fromKey, type Range } from "./keys.ts";
import type { Access } from "./notes.ts";
import type { Request } from "./request.ts";
import { type Collection, rename, type Store } from "./store.ts";
import type { Step, Transaction } from "./transaction.ts";

const valueIn = ({ value }: Entry): unknown => clone(value);
const primaryKeyIn = ({ primaryKey }: Entry): unknown => fromKey(primaryKey);

export class Source<T extends Collection> extends Bound {
  readonly transaction: Transaction;
  readonly store: Store;
  /** The store, or one of its indexes. */
  readonly collection: T;
  readonly keyPath: KeyPath | null;
  /** The collection and its siblings, by name. */
  private readonly siblings: Map<string, T>;
  /** A later upgrade does not change it. */
  private knownName: string;

  constructor(transaction: Transaction, store: Store, collection: T, siblings: Map<string, T>) {
    super(transaction.session.classes, (collection as Collection) === store ? "IDBObjectStore" : "IDBIndex");
    this.transaction = transaction;
    this.store = store;
    this.collection = collection;
    this.siblings = siblings;
    this.knownName = collection.name;
    this.keyPath = clone(collection.keyPath) as KeyPath | null;
  }

  get name(): string {
    return this.knownName;
  }
  set name(value: unknown) {
    const name = toText(value);
    if (this.kind === "IDBObjectStore") this.checkUpgrading();
    else {
      // For an index, the specification has another order of errors.
      this.checkMode();
      this.transaction.checkActive();
      this.checkExists();
    }
    rename(this.siblings, this.collection, name, this.transaction.undo);
    this.knownName = name;
  }

  get(query: unknown): Request {
    return this.readFirst(query, valueIn);
  }
  getKey(query: unknown): Request {
    return this.readFirst(query, primaryKeyIn);
  }
  getAll(query?: unknown, count?: unknown): Request {
    return this.readAll(toOptions(query, count), valueIn);
  }
  getAllKeys(query?: unknown, count?: unknown): Request {
    return this.readAll(toOptions(query, count), primaryKeyIn);
  }
  getAllRecords(options?: unknown): Request {
    return this.readAll(toDictionary(options), (entry) => {
      const record = new Bound(this.transaction.session.classes, "IDBRecord");
      return Object.assign(record, { key: fromKey(entry.key), primaryKey: primaryKeyIn(entry), value: valueIn(entry) }).object;
    });
  }
  count(query?: unknown): Request {
    this.checkUsable();
    const range = toRangeOrEverything(query);
    return this.read(range, () => {
      const count = this.collection.entries.count(range);
      return () => count;
    });
  }
  openCursor(query?: unknown, direction?: unknown): Request {
    return this.open(query, direction, "IDBCursorWithValue");
  }
  openKeyCursor(query?: unknown, direction?: unknown): Request {
    return this.open(query, direction, "IDBCursor");
  }

  checkExists(): void {
    if (this.store.isDeleted) throw failure("InvalidStateError", "The object store has been deleted.");
    if (this.collection.isDeleted) throw failure("InvalidStateError", "The index has been deleted.");
  }

  /** After an aborted upgrade. What that upgrade had created keeps its last name. */
  revert(): void {
    if (!this.collection.isDeleted) this.knownName = this.collection.name;
  }

  protected checkUsable(): void {
    this.checkExists();
    this.transaction.checkActive();
  }

  protected checkUpgrading(): void {
    this.checkMode();
    this.checkUsable();
  }

  private checkMode(): void {
    if (this.transaction.mode !== "versionchange")
      throw failure("InvalidStateError", "The database is not running a version change transaction.");
  }

  private accessTo(range: Range): Access {
    return { action: "read", store: this.store.name, range, ...(this.kind === "IDBIndex" && { index: this.knownName }) };
  }

  private read(range: Range, step: Step): Request {
    return this.transaction.request(this, this.accessTo(range), step);
  }

  private readFirst(query: unknown, pick: (entry: Entry) => unknown): Request {
    this.checkUsable();
    const range = toRange(query);
    return this.read(range, () => {
      const entry = this.collection.entries.next(range, "next");
      return () => entry && pick(entry);
    });
  }

  private readAll({ count, direction, query }: Readonly<Record<string, unknown>>, pick: (entry: Entry) => unknown): Request {
    const limit = toInteger(count ?? 0, maxCount) || undefined;
    const order = toChoice(direction, directions);
    this.checkUsable();
    const range = toRangeOrEverything(query);
    return this.read(range, () => {
      const entries = this.collection.entries.within(range, order, limit);
      return () => entries.map(pick);
    });
  }

  private open(query: unknown, direction: unknown, kind: "IDBCursor" | "IDBCursorWithValue"): Request {
    const order = toChoice(direction, directions);
    this.checkUsable();
    const range = toRangeOrEverything(query);
    this.transaction.accesses.push(this.accessTo(range));
    return new Cursor(this, range, order, kind).request;
  }
}

/** `getAll` takes a query and a count, or options. */
function toOptions(query: unknown, count: unknown): Readonly<Record<string, unknown>> {
  return isQuery(query) || typeof query !== "object" ? { query, count } : toDictionary(query);
}
