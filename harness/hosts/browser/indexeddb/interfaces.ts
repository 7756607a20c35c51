/** The interfaces of IndexedDB, as its specification declares them. */

export interface Members {
  /** "EventTarget", or an interface that is listed earlier. */
  readonly parent?: string;
  readonly attributes?: readonly string[];
  /** Attributes that a page may set. */
  readonly settable?: readonly string[];
  /** The events that have an attribute like `onsuccess`. */
  readonly events?: readonly string[];
  /** The number of required arguments, by name. */
  readonly methods?: Readonly<Record<string, number>>;
}

const reads = { get: 1, getKey: 1, getAll: 0, getAllKeys: 0, getAllRecords: 0, count: 0, openCursor: 0, openKeyCursor: 0 };

export const interfaces = {
  DOMStringList: { attributes: ["length"], methods: { item: 1, contains: 1 } },
  IDBFactory: { methods: { open: 1, deleteDatabase: 1, databases: 0, cmp: 2 } },
  IDBRequest: {
    parent: "EventTarget",
    attributes: ["result", "error", "source", "transaction", "readyState"],
    events: ["success", "error"],
  },
  IDBOpenDBRequest: { parent: "IDBRequest", events: ["blocked", "upgradeneeded"] },
  IDBDatabase: {
    parent: "EventTarget",
    attributes: ["name", "version", "objectStoreNames"],
    events: ["abort", "close", "error", "versionchange"],
    methods: { transaction: 1, close: 0, createObjectStore: 1, deleteObjectStore: 1 },
  },
  IDBTransaction: {
    parent: "EventTarget",
    attributes: ["objectStoreNames", "mode", "durability", "db", "error"],
    events: ["abort", "complete", "error"],
    methods: { objectStore: 1, commit: 0, abort: 0 },
  },
  IDBObjectStore: {
    attributes: ["keyPath", "indexNames", "transaction", "autoIncrement"],
    settable: ["name"],
    methods: { put: 1, add: 1, delete: 1, clear: 0, ...reads, index: 1, createIndex: 2, deleteIndex: 1 },
  },
  IDBIndex: { attributes: ["objectStore", "keyPath", "multiEntry", "unique"], settable: ["name"], methods: reads },
  IDBKeyRange: { attributes: ["lower", "upper", "lowerOpen", "upperOpen"], methods: { includes: 1 } },
  IDBRecord: { attributes: ["key", "primaryKey", "value"] },
  IDBCursor: {
    attributes: ["source", "direction", "key", "primaryKey", "request"],
    methods: { advance: 1, continue: 0, continuePrimaryKey: 2, update: 1, delete: 0 },
  },
  IDBCursorWithValue: { parent: "IDBCursor", attributes: ["value"] },
} as const satisfies Record<string, Members>;

export type InterfaceName = keyof typeof interfaces;

/** The global variables of IndexedDB. */
export const indexedDbGlobals: readonly string[] = ["indexedDB", "IDBVersionChangeEvent", ...Object.keys(interfaces)];
