/** IDBDatabase: one tab's connection to a database, with its transactions. */

import { NameList } from "./bindings.ts";
import { Target } from "./events.ts";
import { failure, toChoice, toDictionary, toText, toTextOrList } from "./idl.ts";
import { checkKeyPath } from "./key-paths.ts";
import type { StoreLocks } from "./locks.ts";
import { StoreHandle } from "./object-store.ts";
import type { Session } from "./session.ts";
import { delist, enlist, Store } from "./store.ts";
import { type Mode, type Owner, Transaction } from "./transaction.ts";

/** The version and the stores of a database. An upgrade works on a copy, so that closed connections keep theirs. */
export interface Schema {
  version: number;
  readonly stores: Map<string, Store>;
}

/** What a connection needs from its database. */
export interface SharedDatabase {
  readonly name: string;
  readonly locks: StoreLocks<Transaction>;
  /** As of the last upgrade that was committed. */
  schema: Schema;
  isOverQuota(): boolean;
  closed(connection: Connection): void;
}

/** Adds the object stores to a transaction. */
class TransactionWithStores extends Transaction {
  readonly durability: string;
  readonly handles = new Map<Store, StoreHandle>();
  private readonly stores: Map<string, Store>;

  constructor(db: Connection, mode: Mode, scope: readonly string[], durability: string, line: string | undefined) {
    super(db, mode, scope, line);
    this.durability = durability;
    this.stores = db.schema.stores;
  }

  get objectStoreNames(): NameList {
    return new NameList(this.session.classes, this.mode === "versionchange" ? this.stores.keys() : this.scope);
  }

  objectStore(nameArgument: unknown): StoreHandle {
    const name = toText(nameArgument);
    if (this.state === "finished") throw failure("InvalidStateError", "The transaction has finished.");
    const store = this.stores.get(name);
    if (store === undefined || (this.mode !== "versionchange" && !this.scope.includes(name)))
      throw failure("NotFoundError", "The specified object store was not found.");
    if (!this.handles.has(store)) this.handles.set(store, new StoreHandle(this, store, this.stores));
    return this.handles.get(store)!;
  }
}

interface Upgrade {
  readonly transaction: TransactionWithStores;
  readonly onFinished: (notify: () => void) => void;
}

export class Connection extends Target implements Owner {
  readonly name: string;
  readonly locks: StoreLocks<Transaction>;
  schema: Schema;
  /** It is closed once its transactions have finished too. */
  isClosePending = false;
  /** Those whose last event is still to come. */
  readonly transactions = new Set<Transaction>();
  private readonly database: SharedDatabase;
  private upgrade: Upgrade | undefined;

  constructor(session: Session, database: SharedDatabase) {
    super(session, "IDBDatabase");
    this.database = database;
    this.name = database.name;
    this.locks = database.locks;
    this.schema = database.schema;
  }

  protected get parent(): null {
    return null;
  }
  get version(): number {
    return this.schema.version;
  }
  get objectStoreNames(): NameList {
    return new NameList(this.session.classes, this.schema.stores.keys());
  }

  transaction(names: unknown, modeArgument?: unknown, options?: unknown): Transaction {
    const scope = [...new Set([toTextOrList(names)].flat())].sort();
    const mode = toChoice(modeArgument, ["readonly", "readwrite", "versionchange"]);
    const durability = toChoice(toDictionary(options)["durability"], ["default", "strict", "relaxed"]);
    if (this.upgrade !== undefined) throw failure("InvalidStateError", "A version change transaction is running.");
    if (this.isClosePending) throw failure("InvalidStateError", "The database connection is closing.");
    if (!scope.every((name) => this.schema.stores.has(name)))
      throw failure("NotFoundError", "One of the specified object stores was not found.");
    if (scope.length === 0) throw failure("InvalidAccessError", "The storeNames parameter was empty.");
    if (mode === "versionchange") throw new TypeError("The mode provided is not one of 'readonly' or 'readwrite'.");
    const transaction = new TransactionWithStores(this, mode, scope, durability, this.session.tab.sourceLine());
    this.transactions.add(transaction);
    return transaction;
  }

  close(): void {
    this.isClosePending = true;
    this.closeIfIdle();
  }

  createObjectStore(nameArgument: unknown, options?: unknown): StoreHandle {
    const name = toText(nameArgument);
    const { autoIncrement, keyPath: pathArgument = null } = toDictionary(options);
    const keyPath = pathArgument === null ? null : toTextOrList(pathArgument);
    const transaction = this.activeUpgrade();
    if (keyPath !== null) checkKeyPath(keyPath);
    if (this.schema.stores.has(name)) throw failure("ConstraintError", "An object store with the specified name already exists.");
    if (autoIncrement && (keyPath === "" || Array.isArray(keyPath)))
      throw failure("InvalidAccessError", "The autoIncrement option was set but the keyPath option was empty or an array.");
    enlist(this.schema.stores, new Store(name, keyPath, Boolean(autoIncrement)), transaction.undo);
    return transaction.objectStore(name);
  }

  deleteObjectStore(name: unknown): void {
    const transaction = this.activeUpgrade();
    delist(this.schema.stores, transaction.objectStore(name).store, transaction.undo);
  }

  // What the database and the transactions call

  /** `onFinished` must call `notify`, which fires the event `complete` or `abort`. */
  beginUpgrade(version: number, line: string | undefined, onFinished: Upgrade["onFinished"]): Transaction {
    this.schema = { version, stores: new Map(this.schema.stores) };
    const transaction = new TransactionWithStores(this, "versionchange", [], "default", line);
    this.transactions.add(transaction);
    this.upgrade = { transaction, onFinished };
    return transaction;
  }

  upgradeSettled(): void {
    const { transaction } = this.upgrade!;
    if (!transaction.isAborted) this.database.schema = this.schema;
    else {
      this.schema.version = this.database.schema.version;
      for (const handle of transaction.handles.values()) handle.revert();
    }
  }

  isOverQuota(): boolean {
    return this.database.isOverQuota();
  }

  finish(transaction: Transaction, notify: () => void): void {
    const { upgrade } = this;
    this.transactions.delete(transaction);
    this.upgrade = undefined;
    if (upgrade === undefined) notify();
    else upgrade.onFinished(notify);
    this.closeIfIdle();
  }

  private activeUpgrade(): TransactionWithStores {
    if (this.upgrade === undefined)
      throw failure("InvalidStateError", "The database is not running a version change transaction.");
    this.upgrade.transaction.checkActive();
    return this.upgrade.transaction;
  }

  private closeIfIdle(): void {
    if (this.isClosePending && this.transactions.size === 0) this.database.closed(this);
  }
}
