/** The global variables that each load of a page has to itself. A module reads them once, and is told when the page assigns one. */

import { indexedDbGlobals } from "./indexeddb/databases.ts";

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

/** What some version of Node.js has, and a simulated page does not. */
export const hiddenGlobals = ["process", "Buffer", "setImmediate", "clearImmediate", "Navigator"];

/** The same for standard APIs. They are no variables of a module, so that their use can be seen. */
export const hiddenClasses = ["PerformanceObserver", "URLPattern"];

export const pageGlobals: readonly string[] = [
  ...sharedWithNode,
  ...hiddenGlobals,
  ...indexedDbGlobals,
  ...["globalThis", "global", "window", "self", "top", "parent", "opener", "Window"],
  ...["document", "location", "navigator", "origin", "isSecureContext", "crossOriginIsolated", "devicePixelRatio"],
  ...["EventTarget", "addEventListener", "removeEventListener", "dispatchEvent", "reportError"],
  ...["setTimeout", "setInterval", "clearTimeout", "clearInterval"],
  ...["requestAnimationFrame", "cancelAnimationFrame", "requestIdleCallback", "cancelIdleCallback"],
  ...["Storage", "localStorage", "sessionStorage", "Lock", "LockManager"],
  ...["BroadcastChannel", "MessageChannel", "MessagePort", "postMessage"],
  ...["fetch", "Request", "WebSocket", "EventSource"],
  ...["XMLHttpRequest", "XMLHttpRequestEventTarget", "XMLHttpRequestUpload", "FileReader", "ProgressEvent"],
  ...["FileSystemHandle", "FileSystemFileHandle", "FileSystemDirectoryHandle", "FileSystemWritableFileStream"],
  "FileSystemSyncAccessHandle",
  ...["BeforeUnloadEvent", "CloseEvent", "ErrorEvent", "FocusEvent", "MessageEvent", "PageTransitionEvent"],
  ...["PromiseRejectionEvent", "StorageEvent"],
  // Dexie and Zone.js replace it.
  "Promise",
];
