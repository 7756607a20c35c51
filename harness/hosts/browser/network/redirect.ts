/** `Response.redirect` in pages and workers. That of Node.js has no base for a relative URL, and throws. */

import { currentProcess } from "../../nodejs/app-process.ts";
import { afterRun } from "../../nodejs/leftovers.ts";

/** By the process of a page or a worker. */
const bases = new WeakMap<object, URL>();

export function setRedirectBase(process: object, url: URL): void {
  bases.set(process, url);
}

/** `Response` is shared with Node.js, so this replaces its function until the run ends. */
export function simulateRedirects(): void {
  const { redirect } = Response;
  Response.redirect = (url, ...rest) => {
    const base = bases.get(currentProcess() ?? {});
    return redirect.call(Response, base === undefined ? url : new URL(url, base), ...rest);
  };
  afterRun(() => Object.assign(Response, { redirect }));
}
