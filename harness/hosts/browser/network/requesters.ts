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
 * The last two apply only to the path of the event, so that the worker still gets its own files from its own version.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import type { Code } from "../../nodejs/modules/code.ts";

/** For the request of a fetch event, for a key of a cache, and for their copies: the version of the page that has made the request. */
export const pageVersions: WeakMap<object, Code | undefined> = new WeakMap();

interface Asked {
  readonly worker: Requesters;
  readonly path: string;
  readonly version: Code;
}

/** The fetch event that the running code continues. */
const current = new AsyncLocalStorage<Asked>();

/** Returns a function that continues the same fetch event as the running code, if there is one. */
export function continuingEvent(work: () => void): () => void {
  const asked = current.getStore();
  return asked === undefined ? work : () => current.run(asked, work);
}

/** The fetch events of one worker. */
export class Requesters {
  private unfinished: readonly Asked[] = [];

  /** `dispatch` calls the listeners for a request from a page of this version. Call the result when the event has ended. */
  during(path: string, version: Code, dispatch: () => void): () => void {
    const asked = { worker: this, path, version };
    this.unfinished = [asked, ...this.unfinished];
    current.run(asked, dispatch);
    return () => {
      this.unfinished = this.unfinished.filter((other) => other !== asked);
    };
  }

  /** The versions for which the running code may want this path. Empty if it is the worker's own request. */
  of(path: string): Code[] {
    const asked = current.getStore();
    const candidates = asked?.worker === this && asked.path === path ? [asked] : this.unfinished;
    return candidates.filter((one) => one.path === path).map(({ version }) => version);
  }
}
