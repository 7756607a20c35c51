/** The global variables that each load of a page has to itself. A module reads them once, and is told when the page assigns one. */

import { indexedDbGlobals } from "./indexeddb/interfaces.ts";

/** The same as in a Node.js process, where they follow the simulated clock and the seed. */
export const sharedWithNode = [
  "console",
  "Date",
  "Math",
  "Intl",
  "Reflect",
  "performance",
  "crypto",
  "AbortController",
  "AbortSignal",
  "WeakRef",
  "FinalizationRegistry",
];

/** The globals of Node.js that are undefined in a page or a worker, unless it has its own. See also `lackedDespiteNode`. */
export const hiddenGlobals = ["process", "Buffer", "setImmediate", "clearImmediate", "Navigator"];

/** What Node.js and pages have. In a worker they are not declared, so that `try { store = localStorage; } catch {}` takes its fallback. */
export const storageGlobals: readonly string[] = ["Storage", "localStorage", "sessionStorage"];

/** Those of pages and of workers. */
const scopeGlobals: readonly string[] = [
  ...sharedWithNode,
  ...hiddenGlobals,
  ...indexedDbGlobals,
  ...["globalThis", "global", "self", "location", "navigator", "origin", "isSecureContext", "crossOriginIsolated"],
  ...["EventTarget", "addEventListener", "removeEventListener", "dispatchEvent", "reportError"],
  ...["setTimeout", "setInterval", "clearTimeout", "clearInterval", "requestAnimationFrame", "cancelAnimationFrame"],
  ...["Lock", "LockManager", "Atomics", "Worker", "Notification"],
  ...["BroadcastChannel", "MessageChannel", "MessagePort", "postMessage"],
  ...["caches", "Cache", "CacheStorage", "ServiceWorker", "ServiceWorkerRegistration", "SyncManager"],
  ...["fetch", "Request", "WebSocket", "EventSource"],
  ...["XMLHttpRequest", "XMLHttpRequestEventTarget", "XMLHttpRequestUpload", "FileReader", "ProgressEvent"],
  ...["FileSystemHandle", "FileSystemFileHandle", "FileSystemDirectoryHandle", "FileSystemWritableFileStream"],
  "FileSystemSyncAccessHandle",
  ...["CloseEvent", "ErrorEvent", "MessageEvent", "PromiseRejectionEvent"],
  // Dexie and Zone.js replace it.
  "Promise",
];

export const pageGlobals: readonly string[] = [
  ...scopeGlobals,
  ...["window", "top", "parent", "opener", "Window", "document", "devicePixelRatio", "SharedWorker"],
  ...["requestIdleCallback", "cancelIdleCallback"],
  ...storageGlobals,
  ...["BeforeUnloadEvent", "FocusEvent", "PageTransitionEvent", "StorageEvent", "ServiceWorkerContainer"],
];

export const workerGlobals: readonly string[] = [
  ...scopeGlobals,
  ...["WorkerGlobalScope", "DedicatedWorkerGlobalScope", "SharedWorkerGlobalScope", "ServiceWorkerGlobalScope"],
  ...["importScripts", "close", "FileReaderSync"],
];

/** What no script of a page can declare, except with `var`. */
export const reservedGlobals: readonly string[] = ["window", "top", "document", "location"];

/** The globals that cannot be assigned. */
export const readOnlyGlobals: readonly string[] = [
  ...["window", "top", "document", "history", "closed", "customElements", "localStorage", "sessionStorage"],
  ...["navigator", "indexedDB", "caches", "crypto", "isSecureContext", "crossOriginIsolated"],
];

/** What the global object of a worker only inherits. A `var` with such a name is a new variable there, which begins as undefined. */
export const inheritedByWorkers: readonly string[] = [
  ...["self", "location", "navigator", "origin", "indexedDB", "caches", "crypto", "performance", "isSecureContext"],
  ...["fetch", "importScripts", "setTimeout", "setInterval", "clearTimeout", "clearInterval", "atob", "btoa"],
];

/** The events for which a window has an attribute such as `onload`, apart from `error`. */
export const windowEvents: readonly string[] = [
  ...["beforeunload", "blur", "focus", "load", "message", "messageerror", "offline", "online"],
  ...["pagehide", "pageshow", "storage", "unload", "unhandledrejection"],
];

/** What the script of a page may assign without `window`. */
export const pageHandlers: readonly string[] = [...windowEvents, "error"].map((type) => `on${type}`);

/** What the script of a worker may assign without `self`. */
export const workerHandlers: readonly string[] = [
  ...["onmessage", "onmessageerror", "onconnect", "onerror", "onunhandledrejection"],
  ...["oninstall", "onactivate", "onfetch", "onsync"],
];

/** The global variables that a load has to itself only if it has a DOM. */
export const domGlobals: readonly string[] = ["FormData"];
