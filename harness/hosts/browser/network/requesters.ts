/**
 * Finds the page on whose behalf a service worker fetches a file, or looks for one in a cache.
 *
 * In an upgrade, an old and a new tab may ask one worker for /assets/data.txt at the same time. On a real site the two URLs would have different
 * hashes. Here they are equal, so the version of the page, the *requester*, has to travel with the request. The first of these that applies decides:
 *
 *     fetch(event.request)                       the request and its copies have the version
 *     await ready; fetch(event.request.url)      promises and timers carry the version from the event's listener
 *     read.onsuccess = () => fetch(url)          the pages whose events for this path are unfinished, the latest first
 *
 * The last two apply only to the path of a fetch event, and to the paths that a page's message contains. So the worker still gets its own files
 * from its own version.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import type { Code } from "../../nodejs/modules/code.ts";

/** For the request of a fetch event, for a key of a cache, and for their copies: the version of the page that has made the request. */
export const pageVersions: WeakMap<object, Code | undefined> = new WeakMap();

/** The page that has caused an event. */
export interface Requester {
  readonly version: Code;
  /** Whether the page has given the worker a URL with this path. */
  names(path: string): boolean;
}

/** The requester of the event that the running code continues. */
const current = new AsyncLocalStorage<{ readonly worker: Requesters; readonly requester: Requester }>();

/** Returns a function that continues the same event as the running code, if there is one. */
export function continuingEvent(work: () => void): () => void {
  const event = current.getStore();
  return event === undefined ? work : () => current.run(event, work);
}

/** The requesters of one worker's events. */
export class Requesters {
  private unfinished: readonly Requester[] = [];

  /** `dispatch` calls the listeners of the requester's event. */
  begin(requester: Requester, dispatch: () => void): void {
    this.unfinished = [requester, ...this.unfinished];
    current.run({ worker: this, requester }, dispatch);
  }

  end(requester: Requester): void {
    this.unfinished = this.unfinished.filter((other) => other !== requester);
  }

  /** The versions for which the running code may want this path. Empty if it is the worker's own request. */
  of(path: string): Code[] {
    const event = current.getStore();
    if (event?.worker === this && event.requester.names(path)) return [event.requester.version];
    return this.unfinished.filter((requester) => requester.names(path)).map(({ version }) => version);
  }
}
