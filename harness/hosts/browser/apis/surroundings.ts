/** `document`, `location` and `navigator`, as far as they do not need a DOM. */

import { endRun } from "../../nodejs/builtins/refused.ts";
import { defineHandlers } from "../../nodejs/events.ts";
import type { MissingApis } from "../missing-apis.ts";
import type { PageRequests } from "../network/fetch.ts";
import { userAgent } from "../network/policy.ts";
import type { Opfs } from "../opfs/handles.ts";
import type { PageLoad } from "../page-load.ts";
import { PageTarget } from "./events.ts";
import { createLocks } from "./locks.ts";

const quotaBytes = 10 * 1024 ** 3;

export class PageDocument extends PageTarget {
  readyState = "interactive";
  title = "";
  readonly referrer = "";
  readonly characterSet = "UTF-8";
  readonly nodeType = 9;
}

defineHandlers(PageDocument, ["visibilitychange", "readystatechange", "freeze", "resume"]);

/** Gives a document the members that follow the state of its tab. */
export function equipDocument(document: object, load: PageLoad, window: object): void {
  const { url, profile, app } = load;
  Object.defineProperties(document, {
    hasFocus: { value: () => !load.isHidden, configurable: true, writable: true },
    defaultView: { value: window, configurable: true },
    prerendering: { value: false, configurable: true },
    wasDiscarded: { value: false, configurable: true },
    hidden: { get: () => load.isHidden, configurable: true },
    visibilityState: { get: () => (load.isHidden ? "hidden" : "visible"), configurable: true },
    cookie: {
      get: () => profile.cookies.textFor(url, app.host.now(), "script"),
      set: (field: unknown) => profile.cookies.add(url, [String(field)], app.host.now(), "script"),
    },
  });
}

/** The document of a page without a DOM. */
export function createDocument(load: PageLoad, missing: MissingApis, window: object, location: object): PageDocument {
  const document = Object.assign(new PageDocument(), { location, URL: load.url.href, baseURI: load.url.href });
  equipDocument(document, load, window);
  return missing.watch("document", document);
}

/** Ends the run without a verdict. */
export function refuseNavigation(app: PageLoad["app"], href: string): never {
  endRun(app, `the page navigates to ${href}, and a simulated tab can only reload; leave that navigation out of the tested page`);
}

/** Assigning the page's own URL reloads it, and a new fragment changes nothing else. Any other navigation ends the run without a verdict. */
export function createLocation({ url, app }: PageLoad, missing: MissingApis, reload: () => void): { href: string } {
  let current = url;
  const navigate = (next: URL): void => {
    if (next.href.split("#")[0] !== current.href.split("#")[0]) refuseNavigation(app, next.href);
    if (next.href.includes("#")) current = next;
    else reload();
  };
  const location = { origin: url.origin, reload, toString: () => current.href };
  for (const part of ["href", "protocol", "host", "hostname", "port", "pathname", "search", "hash"] as const) {
    const set = (value: unknown): void => {
      const text = part === "hash" ? `#${String(value).replace(/^#/, "")}` : String(value);
      navigate(part === "href" || part === "hash" ? new URL(text, current) : Object.assign(new URL(current), { [part]: text }));
    };
    Object.defineProperty(location, part, { get: () => current[part], set, enumerable: true });
  }
  return missing.watch("location", location as typeof location & { href: string });
}

export function createNavigator(
  load: PageLoad,
  missing: MissingApis,
  sendBeacon: PageRequests["sendBeacon"],
  { getDirectory }: Opfs,
  serviceWorker: (() => unknown) | undefined,
): object {
  const later =
    <T>(value: T) =>
    (): Promise<T> =>
      new Promise((resolve) => load.post("page", () => resolve(value), load.hopMs()));
  // Chromium grants persistence only to a site that is installed, bookmarked or much used.
  const storage = {
    estimate: later({ quota: quotaBytes, usage: 0 }),
    persist: later(false),
    persisted: later(false),
    getDirectory,
  };
  const navigator = {
    userAgent,
    appName: "Netscape",
    appVersion: userAgent.replace("Mozilla/", ""),
    platform: "Linux x86_64",
    product: "Gecko",
    vendor: "Google Inc.",
    language: "en-US",
    languages: ["en-US", "en"],
    hardwareConcurrency: 4,
    maxTouchPoints: 0,
    cookieEnabled: true,
    webdriver: false,
    get onLine(): boolean {
      return load.isOnline;
    },
    locks: createLocks(load),
    storage,
    ...(load.worker === undefined && { sendBeacon }),
  };
  if (serviceWorker !== undefined)
    Object.defineProperty(navigator, "serviceWorker", { get: serviceWorker, enumerable: true, configurable: true });
  return missing.watch("navigator", navigator);
}
