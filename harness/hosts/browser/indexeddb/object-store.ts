/** IDBObjectStore and IDBIndex: a store and an index as one transaction sees them. */

import { NameList } from "./bindings.ts";
import { Entries } from "./entries.ts";
import { failure, toDictionary, toText, toTextOrList } from "./idl.ts";
import { canInject, checkKeyPath, valueAt } from "./key-paths.ts";
import { toRange } from "./key-range.ts";
import { asKey, everything, type Key, toKey } from "./keys.ts";
import type { Request } from "./request.ts";
import { Source } from "./source.ts";
import { delist, enlist, type Index, type Store } from "./store.ts";
import type { Transaction } from "./transaction.ts";
import { requestDelete, requestPut } from "./writes.ts";

class IndexHandle extends Source<Index> {
  readonly objectStore: StoreHandle;

  constructor(objectStore: StoreHandle, index: Index) {
    super(objectStore.transaction, objectStore.store, index, objectStore.store.indexes);
    this.objectStore = objectStore;
  }

  get multiEntry(): boolean {
    return this.collection.multiEntry;
  }
  get unique(): boolean {
    return this.collection.unique;
  }
}

export class StoreHandle extends Source<Store> {
  private readonly handles = new Map<Index, IndexHandle>();
  /** The names of the indexes at its creation, which hold unless its transaction is an upgrade. */
  private readonly firstIndexNames: readonly string[];

  constructor(transaction: Transaction, store: Store, stores: Map<string, Store>) {
    super(transaction, store, store, stores);
    this.firstIndexNames = [...store.indexes.keys()];
  }

  get autoIncrement(): boolean {
    return this.store.autoIncrement;
  }
  get indexNames(): NameList {
    const { transaction, store } = this;
    const names = transaction.mode !== "versionchange" ? this.firstIndexNames : store.isDeleted ? [] : store.indexes.keys();
    return new NameList(transaction.session.classes, names);
  }

  put(value: unknown, key?: unknown): Request {
    return this.write(value, key, true);
  }
  add(value: unknown, key?: unknown): Request {
    return this.write(value, key, false);
  }
  delete(query: unknown): Request {
    this.checkWritable();
    return requestDelete(this, this, toRange(query));
  }
  clear(): Request {
    this.checkWritable();
    return requestDelete(this, this, everything);
  }

  index(name: unknown): IndexHandle {
    this.checkExists();
    if (this.transaction.state === "finished") throw failure("InvalidStateError", "The transaction has finished.");
    const index = this.indexNamed(name);
    if (!this.handles.has(index)) this.handles.set(index, new IndexHandle(this, index));
    return this.handles.get(index)!;
  }

  createIndex(nameArgument: unknown, pathArgument: unknown, options?: unknown): IndexHandle {
    const { store, transaction } = this;
    const [name, keyPath] = [toText(nameArgument), toTextOrList(pathArgument)];
    const { multiEntry, unique } = toDictionary(options);
    this.checkUpgrading();
    if (store.indexes.has(name)) throw failure("ConstraintError", "An index with the specified name already exists.");
    checkKeyPath(keyPath);
    if (multiEntry && typeof keyPath !== "string")
      throw failure("InvalidAccessError", "The keyPath argument was an array and the multiEntry option is true.");
    const flags = { multiEntry: Boolean(multiEntry), unique: Boolean(unique), isDeleted: false };
    const index: Index = { name, keyPath, ...flags, entries: new Entries() };
    enlist(store.indexes, index, transaction.undo);
    this.changeSchema(() => store.addIndex(index, transaction.undo));
    return this.index(name);
  }

  deleteIndex(name: unknown): void {
    const { store, transaction } = this;
    this.checkUpgrading();
    const index = this.indexNamed(name);
    delist(store.indexes, index, transaction.undo);
    this.changeSchema(() => store.dropIndex(index, transaction.undo));
  }

  override revert(): void {
    super.revert();
    for (const handle of this.handles.values()) handle.revert();
  }

  private checkWritable(): void {
    this.checkExists();
    this.transaction.checkWritable();
  }

  private indexNamed(name: unknown): Index {
    const index = this.store.indexes.get(toText(name));
    if (index === undefined) throw failure("NotFoundError", "The specified index was not found.");
    return index;
  }

  private changeSchema(change: () => void): void {
    this.transaction.enqueue(undefined, () => {
      change();
      return () => undefined;
    });
  }

  private write(value: unknown, keyArgument: unknown, mayOverwrite: boolean): Request {
    const { keyPath, autoIncrement } = this.store;
    this.checkWritable();
    if (keyPath !== null && keyArgument !== undefined)
      throw failure("DataError", "The object store uses in-line keys and the key parameter was provided.");
    if (keyPath === null && !autoIncrement && keyArgument === undefined) {
      const problem = "uses out-of-line keys and has no key generator and the key parameter was not provided";
      throw failure("DataError", `The object store ${problem}.`);
    }
    const given = keyArgument === undefined ? undefined : toKey(keyArgument);
    const copy = this.transaction.cloneInactive(value);
    return requestPut(this, this, copy, given ?? this.keyIn(copy), mayOverwrite);
  }

  /** Undefined if the key is to be generated. */
  private keyIn(value: unknown): Key | undefined {
    const { keyPath, autoIncrement } = this.store;
    if (keyPath === null) return undefined;
    const found = valueAt(value, keyPath);
    if (found === undefined && autoIncrement) {
      if (canInject(value, keyPath as string)) return undefined;
      throw failure("DataError", "A generated key could not be inserted into the value.");
    }
    const key = asKey(found);
    if (key !== undefined) return key;
    const problem = found === undefined ? "did not yield a value" : "yielded a value that is not a valid key";
    throw failure("DataError", `Evaluating the object store's key path ${problem}.`);
  }
}
