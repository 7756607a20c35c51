/** The global object of one load of a page. */

import { nodeHostKey } from "../common/node-host.ts";
import { refuse } from "../nodejs/builtins/refused.ts";
import { defineHandlers } from "../nodejs/events.ts";
import { publishAccessor } from "../nodejs/globals.ts";
import type { Runtime } from "../nodejs/modules/loader.ts";
import { dispatch, eventClasses, hasListener, PageTarget, setParent } from "./apis/events.ts";
import { createPostMessage } from "./apis/ports.ts";
import { createDocument, createLocation, type PageDocument } from "./apis/surroundings.ts";
import { createWebStorage } from "./apis/web-storage.ts";
import type { ScriptHost } from "./bundle/run.ts";
import { openDom } from "./dom/index.ts";
import { windowEvents } from "./global-names.ts";
import { defineErrorHandler, openScope, protectGlobals } from "./global-scope.ts";
import { handleErrors } from "./page-errors.ts";
import type { PageLoad } from "./page-load.ts";
import { createSharedWorker } from "./workers/shared.ts";

export interface PageWindow {
  readonly scriptHost: ScriptHost;
  /** Queues the events that follow the page's script. */
  finishLoading(): void;
  /** Fills the document of a page that has a DOM, and runs its classic scripts. */
  parseHtml(): void;
  hasListener(type: string): boolean;
  fire(type: "beforeunload" | "pagehide" | "unload"): void;
  closeSockets(): void;
}

class Window extends PageTarget {
  get [Symbol.toStringTag](): string {
    return "Window";
  }
}

defineHandlers(Window, windowEvents);
defineErrorHandler(Window);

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

/** A property that converts what it is given to a string, so that `var status = 1` does not keep a number. */
function defineText(load: PageLoad, window: Window, name: string): void {
  let text = "";
  const set = (value: unknown): void => {
    text = String(value);
  };
  publishAccessor(
    load.app,
    name,
    Object.defineProperty(window, name, { get: () => text, set, enumerable: true, configurable: true }),
  );
}

/** No browser allows the assignment. But a page may make it only because it has found no DOM, so it must not be blamed. */
function refuseDocument(): never {
  refuse("the page assigns `document`, which no browser allows; to give it a DOM, name its HTML file under `page`");
}

/** `node`: the runtime of the process as a Node.js program. `reload`: what `location.reload` does. */
export function openWindow(load: PageLoad, node: Runtime, reload: () => void): PageWindow {
  const target = new Window();
  Object.defineProperty(target, nodeHostKey, { value: load.app.nodeHost });
  const { global: window, missing, scriptHost, closeSockets } = openScope(load, node, target);
  const html = load.site?.packed.document;
  const dom = html && openDom(load, window, missing, html, reload);
  const location = dom?.location ?? createLocation(load, missing, reload);
  const document = dom?.document ?? createDocument(load, missing, window, location);
  Object.assign(target, {
    ...{ window, top: window, parent: window, opener: null, closed: false, Window, devicePixelRatio: 1, document },
    ...createWebStorage(load, window),
    postMessage: createPostMessage(load, window),
    SharedWorker: createSharedWorker(load),
  });
  for (const owner of [target, document])
    Object.defineProperty(owner, "location", {
      get: () => location,
      set: (href) => Object.assign(location, { href }),
      enumerable: true,
    });
  for (const name of ["name", "status"]) defineText(load, target, name);
  protectGlobals(window);
  Object.defineProperty(
    target,
    "document",
    dom === undefined ? { get: () => document, set: refuseDocument } : { configurable: false },
  );
  handleErrors(load, window, missing);
  const { BeforeUnloadEvent, PageTransitionEvent } = eventClasses;
  const types = { beforeunload: BeforeUnloadEvent, pagehide: PageTransitionEvent, unload: Event };
  return {
    scriptHost,
    finishLoading: connectEvents(load, window, document),
    parseHtml: () => dom?.start(),
    hasListener: (type) => hasListener(target, type),
    fire: (type) => void dispatch(load, window, new types[type](type, { cancelable: type === "beforeunload" })),
    closeSockets,
  };
}
