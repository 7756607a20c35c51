/** What the global objects of pages and of workers have in common. What they do not define, such as `Array`, they share with Node.js. */

import { defineHandlers } from "../nodejs/events.ts";
import { publish, publishAccessor } from "../nodejs/globals.ts";
import type { Rebind } from "../nodejs/modules/code.ts";
import type { Runtime } from "../nodejs/modules/loader.ts";
import { allowBlobUrls } from "./apis/blob-urls.ts";
import { delayBlobReads } from "./apis/blobs.ts";
import { createBroadcastChannel } from "./apis/broadcast.ts";
import { createEventTarget, eventClasses, PageTarget } from "./apis/events.ts";
import { createFileReader } from "./apis/file-reader.ts";
import { lockClasses } from "./apis/locks.ts";
import { createNotification } from "./apis/notifications.ts";
import { createChannels } from "./apis/ports.ts";
import { createNavigator } from "./apis/surroundings.ts";
import { createTimers } from "./apis/timers.ts";
import type { ScriptHost } from "./bundle/run.ts";
import { createCaches } from "./caches/index.ts";
import { hiddenGlobals, pageGlobals, readOnlyGlobals, sharedWithNode, storageGlobals, workerGlobals } from "./global-names.ts";
import { ProfileDatabases } from "./indexeddb/databases.ts";
import { MissingApis } from "./missing-apis.ts";
import { createEventSource } from "./network/event-source.ts";
import { createFetch } from "./network/fetch.ts";
import { setRedirectBase } from "./network/redirect.ts";
import { createWebSocket } from "./network/websocket.ts";
import { createXhr } from "./network/xhr.ts";
import { createOpfs } from "./opfs/handles.ts";
import type { PageLoad } from "./page-load.ts";
import { isStandard } from "./standard-names.ts";
import { createAtomics } from "./workers/atomics.ts";
import { createWorker } from "./workers/dedicated.ts";
import { joinServiceWorkers } from "./workers/service/index.ts";

export interface GlobalScope<T> {
  /** `target` behind a proxy. */
  readonly global: T;
  readonly missing: MissingApis;
  readonly scriptHost: ScriptHost;
  closeSockets(): void;
}

/** `onerror` of a global object gets the fields of its event as arguments. */
export function defineErrorHandler(type: { readonly prototype: EventTarget }): void {
  defineHandlers(type, ["error"], (handler, target, event) => {
    const { message, filename, lineno, colno, error } = Object(event) as Record<string, unknown>;
    if (handler.call(target, message, filename, lineno, colno, error) === true) event.preventDefault();
  });
}

const [namesOfPage, namesOfWorker] = [new Set(pageGlobals), new Set(workerGlobals)];
const hiddenNames: ReadonlySet<PropertyKey> = new Set([...hiddenGlobals, ...storageGlobals, "global"]);

/** The copies of the global variables in a page's modules. Dexie replaces `Promise` thousands of times a second, so each name has its own list. */
class Bindings {
  private readonly all: Rebind[] = [];
  private readonly users = new Map<string, Rebind[]>();

  add(rebind: Rebind): void {
    this.all.push(rebind);
    for (const users of this.users.values()) users.push(rebind);
  }

  set(name: string, value: unknown): void {
    const users = this.users.get(name);
    if (users === undefined)
      this.users.set(
        name,
        this.all.filter((rebind) => rebind(name, value)),
      );
    else for (const rebind of users) rebind(name, value);
  }
}

/** Each property that the page defines on the result becomes a global variable. */
function asGlobalObject<T extends object>(target: T, load: PageLoad, missing: MissingApis, bindings: Bindings): T {
  const ownNames = load.worker === undefined ? namesOfPage : namesOfWorker;
  const holderOf = (name: PropertyKey): object => {
    const isShared = typeof name === "string" && !(name in target) && !hiddenNames.has(name) && !isStandard("window", name);
    return isShared && !(name in load.scriptGlobals.lexical) ? globalThis : target;
  };
  return new Proxy(target, {
    get(_, name, receiver) {
      const holder = holderOf(name);
      const value: unknown = Reflect.get(holder, name, holder === target ? receiver : holder);
      if (value === undefined && !(name in target)) missing.noteRead("window", name);
      return value;
    },
    has(_, name) {
      const isThere = name in target || Reflect.get(holderOf(name), name) !== undefined;
      if (!isThere) missing.noteTest("window", name);
      return isThere;
    },
    defineProperty(_, name, descriptor) {
      if (!Reflect.defineProperty(target, name, descriptor)) return false;
      // A script's `let` hides a property of the same name.
      if (typeof name !== "string" || !("value" in descriptor) || name in load.scriptGlobals.lexical) return true;
      if (ownNames.has(name)) bindings.set(name, descriptor.value);
      else if (Reflect.getOwnPropertyDescriptor(target, name)!.writable) publish(load.app, name, descriptor.value);
      else publishAccessor(load.app, name, target);
      return true;
    },
    deleteProperty(_, name) {
      if (load.scriptGlobals.properties.has(String(name)) || !Reflect.deleteProperty(target, name)) return false;
      if (typeof name !== "string" || name in load.scriptGlobals.lexical) return true;
      if (ownNames.has(name)) bindings.set(name, undefined);
      else load.app.published.delete(name);
      return true;
    },
  });
}

function createIndexedDb(load: PageLoad): Record<string, unknown> {
  const { profile, url } = load;
  const databases = profile.shared(url.origin, ProfileDatabases, () => new ProfileDatabases({ isFull: () => profile.isFull }));
  load.onEnd.push((how) => databases.endTab(load, how));
  return databases.globalsFor(load);
}

function commonGlobals(load: PageLoad, node: Runtime, global: PageTarget, missing: MissingApis) {
  const ofNode = node.variables as Readonly<Record<string, unknown>>;
  const service = joinServiceWorkers(load, missing);
  const { fetch, request, Request, sendBeacon } = createFetch(load, node.builtin, global, service.intercept);
  const { WebSocket, closeAll } = createWebSocket(load, node.builtin);
  const opfs = createOpfs(load, load.worker?.kind === "dedicated");
  const { addEventListener, removeEventListener, dispatchEvent } = PageTarget.prototype;
  // A list, because spreading so many properties into one object is slow.
  const globals = [
    Object.fromEntries(sharedWithNode.map((name) => [name, ofNode[name]])),
    { globalThis: global, self: global, origin: load.url.origin, isSecureContext: true, crossOriginIsolated: false, Promise },
    { navigator: createNavigator(load, missing, sendBeacon, opfs, service.container) },
    service.globals,
    createCaches(load, fetch),
    { fetch, Request, WebSocket, EventSource: createEventSource(load, fetch) },
    load.worker?.kind === "service" ? {} : createXhr(load, request),
    createFileReader(load),
    opfs.globals,
    eventClasses,
    { EventTarget: createEventTarget() },
    lockClasses,
    createTimers(load, global),
    createIndexedDb(load),
    createChannels(load),
    { BroadcastChannel: createBroadcastChannel(load), Atomics: createAtomics(load), Notification: createNotification(load) },
    // Chromium lets only pages and dedicated workers start a worker.
    (load.worker?.kind ?? "dedicated") === "dedicated" ? { Worker: createWorker(load) } : {},
    {
      reportError: (error: unknown) => load.reportError(error),
      addEventListener: addEventListener.bind(global),
      removeEventListener: removeEventListener.bind(global),
      dispatchEvent: dispatchEvent.bind(global),
    },
  ];
  return { globals, closeSockets: closeAll };
}

/** Call it when a global object is complete. As in a browser, a page can still replace these with `Object.defineProperty`. */
export function protectGlobals(global: object): void {
  for (const name of readOnlyGlobals)
    if (Object.hasOwn(global, name)) Object.defineProperty(global, name, { value: Reflect.get(global, name), writable: false });
}

/** Makes `target` the global object of a page or a worker. `node`: the runtime of its process as a Node.js program. */
export function openScope<T extends PageTarget>(load: PageLoad, node: Runtime, target: T): GlobalScope<T> {
  const missing = new MissingApis(load.app, load.worker !== undefined);
  const bindings = new Bindings();
  const global = asGlobalObject(target, load, missing, bindings);
  const { globals, closeSockets } = commonGlobals(load, node, global, missing);
  Object.assign(target, ...globals);
  delayBlobReads(load);
  allowBlobUrls(load.app, load.url.origin);
  setRedirectBase(load.app, load.baseUrl);
  node.proc.showsWarningsOfNode = false;
  const scriptHost: ScriptHost = {
    proc: node.proc,
    builtin: node.builtin,
    // As in webpack, `global` is a variable of each module, but no property of the global object.
    variables: Object.assign(Object.create(target) as object, { global }),
    globals: load.scriptGlobals.over(global),
    origin: load.url.origin,
    queueTask: (work) => load.post("page", work),
    rebindWith: (rebind) => bindings.add(rebind),
  };
  return { global, missing, scriptHost, closeSockets };
}
