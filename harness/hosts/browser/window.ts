/** The global object of one load of a page. What it does not define, such as `Array` or `URL`, it shares with Node.js. */

import { nodeHostKey } from "../common/node-host.ts";
import { defineHandlers } from "../nodejs/events.ts";
import { publish } from "../nodejs/globals.ts";
import type { Rebind } from "../nodejs/modules/code.ts";
import type { Runtime } from "../nodejs/modules/loader.ts";
import { delayBlobReads } from "./apis/blobs.ts";
import { createBroadcastChannel } from "./apis/broadcast.ts";
import { createEventTarget, dispatch, eventClasses, hasListener, PageTarget, setParent } from "./apis/events.ts";
import { createFileReader } from "./apis/file-reader.ts";
import { lockClasses } from "./apis/locks.ts";
import { createMessaging } from "./apis/ports.ts";
import { createDocument, createLocation, createNavigator, type PageDocument } from "./apis/surroundings.ts";
import { createTimers } from "./apis/timers.ts";
import { createWebStorage } from "./apis/web-storage.ts";
import type { ScriptHost } from "./bundle/run.ts";
import { hiddenGlobals, pageGlobals, sharedWithNode } from "./global-names.ts";
import { ProfileDatabases } from "./indexeddb/databases.ts";
import { MissingApis } from "./missing-apis.ts";
import { createEventSource } from "./network/event-source.ts";
import { createFetch } from "./network/fetch.ts";
import { createWebSocket } from "./network/websocket.ts";
import { createXhr } from "./network/xhr.ts";
import { createOpfs } from "./opfs/handles.ts";
import { handleErrors } from "./page-errors.ts";
import type { PageLoad } from "./page-load.ts";
import { isStandard } from "./standard-names.ts";

export interface PageWindow {
  readonly scriptHost: ScriptHost;
  /** Queues the events that follow the page's script. */
  finishLoading(): void;
  hasListener(type: string): boolean;
  fire(type: "beforeunload" | "pagehide" | "unload"): void;
  closeSockets(): void;
}

class Window extends PageTarget {
  get [Symbol.toStringTag](): string {
    return "Window";
  }
}

const windowEvents = "beforeunload blur focus load message messageerror offline online pagehide pageshow storage unload";
defineHandlers(Window, [...windowEvents.split(" "), "unhandledrejection"]);
defineHandlers(Window, ["error"], (handler, target, event) => {
  const { message, filename, lineno, colno, error } = Object(event) as Record<string, unknown>;
  if (handler.call(target, message, filename, lineno, colno, error) === true) event.preventDefault();
});

const ownNames: ReadonlySet<PropertyKey> = new Set(pageGlobals);
const hiddenNames: ReadonlySet<PropertyKey> = new Set([...hiddenGlobals, "global"]);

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
function asGlobalObject(target: Window, node: Runtime, missing: MissingApis, bindings: Bindings): Window {
  const holderOf = (name: PropertyKey): object => {
    const isShared = typeof name === "string" && !(name in target) && !hiddenNames.has(name) && !isStandard("window", name);
    return isShared ? globalThis : target;
  };
  return new Proxy(target, {
    get(_, name, receiver) {
      const holder = holderOf(name);
      const value: unknown = Reflect.get(holder, name, holder === target ? receiver : holder);
      if (value === undefined) missing.noteRead("window", name);
      return value;
    },
    has(_, name) {
      const isThere = name in target || Reflect.get(holderOf(name), name) !== undefined;
      if (!isThere) missing.noteTest("window", name);
      return isThere;
    },
    defineProperty(_, name, descriptor) {
      if (!Reflect.defineProperty(target, name, descriptor)) return false;
      if (typeof name !== "string" || !("value" in descriptor)) return true;
      if (ownNames.has(name)) bindings.set(name, descriptor.value);
      else publish(node.proc, name, descriptor.value);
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

/** Makes the window's events follow the state of its tab. Returns `finishLoading`. */
function connectEvents(load: PageLoad, window: Window, document: PageDocument): () => void {
  const fire = (target: EventTarget, event: Event): void => load.app.act(() => dispatch(load, target, event));
  const bubble = (type: string): void => fire(document, new Event(type, { bubbles: true }));
  setParent(document, window);
  load.onVisibility.push(() => {
    if (load.isHidden && !load.isLeaving) fire(window, new eventClasses.FocusEvent("blur"));
    bubble("visibilitychange");
    if (!load.isHidden) fire(window, new eventClasses.FocusEvent("focus"));
  });
  load.onNetwork.push(() => fire(window, new Event(load.isOnline ? "online" : "offline")));
  return () => {
    load.post("page", () => bubble("DOMContentLoaded"));
    load.post("page", () => {
      document.readyState = "complete";
      fire(document, new Event("readystatechange"));
      fire(window, new Event("load"));
      fire(window, new eventClasses.PageTransitionEvent("pageshow"));
    });
  };
}

/** `node`: the runtime of the process as a Node.js program. `reload`: what `location.reload` does. */
export function openWindow(load: PageLoad, node: Runtime, reload: () => void): PageWindow {
  const ofNode = node.variables as Readonly<Record<string, unknown>>;
  const missing = new MissingApis(load.app);
  const bindings = new Bindings();
  const target = new Window();
  Object.defineProperty(target, nodeHostKey, { value: load.app.nodeHost });
  const window = asGlobalObject(target, node, missing, bindings);
  const { fetch, Request, sendBeacon } = createFetch(load, node.builtin, window);
  const { WebSocket, closeAll } = createWebSocket(load, node.builtin);
  const opfs = createOpfs(load, false);
  const location = createLocation(load, missing, reload);
  const document = createDocument(load, missing, window, location);
  const { addEventListener, removeEventListener, dispatchEvent } = PageTarget.prototype;
  Object.assign(target, {
    ...Object.fromEntries(sharedWithNode.map((name) => [name, ofNode[name]])),
    ...{ globalThis: window, window, self: window, top: window, parent: window, opener: null, name: "", closed: false, Window },
    ...{ origin: load.url.origin, isSecureContext: true, crossOriginIsolated: false, devicePixelRatio: 1, Promise },
    ...{ document, navigator: createNavigator(load, missing, sendBeacon, opfs) },
    ...{ fetch, Request, WebSocket, EventSource: createEventSource(load, fetch) },
    ...{ ...createXhr(load, fetch), ...createFileReader(load), ...opfs.globals },
    ...eventClasses,
    EventTarget: createEventTarget(),
    ...lockClasses,
    ...createTimers(load, window),
    ...createWebStorage(load, window),
    ...createIndexedDb(load),
    ...createMessaging(load, window),
    BroadcastChannel: createBroadcastChannel(load),
    reportError: (error: unknown) => load.reportError(error),
    addEventListener: addEventListener.bind(window),
    removeEventListener: removeEventListener.bind(window),
    dispatchEvent: dispatchEvent.bind(window),
  });
  for (const owner of [target, document])
    Object.defineProperty(owner, "location", {
      get: () => location,
      set: (href) => Object.assign(location, { href }),
      enumerable: true,
    });
  handleErrors(load, window, missing);
  delayBlobReads(load);
  node.proc.showsWarningsOfNode = false;
  const { BeforeUnloadEvent, PageTransitionEvent } = eventClasses;
  const types = { beforeunload: BeforeUnloadEvent, pagehide: PageTransitionEvent, unload: Event };
  return {
    scriptHost: {
      proc: node.proc,
      builtin: node.builtin,
      // As in webpack, `global` is a variable of each module, but no property of the window.
      variables: Object.assign(Object.create(target) as object, { global: window }),
      origin: load.url.origin,
      queueTask: (work) => load.post("page", work),
      rebindWith: (rebind) => bindings.add(rebind),
    },
    finishLoading: connectEvents(load, window, document),
    hasListener: (type) => hasListener(target, type),
    fire: (type) => void dispatch(load, window, new types[type](type, { cancelable: type === "beforeunload" })),
    closeSockets: closeAll,
  };
}
