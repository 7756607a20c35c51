/** Notices that a request of an app's own `operate` has succeeded at first, and gets only redirects at the end of the run. */

import { routeOf } from "../../../text/route.ts";
import type { OwnOperation } from "../client.ts";
import { withoutQuery } from "./cookies.ts";
import { classOf, excerpt, type Response, shownLength } from "./response.ts";

/** A client that logs in again after a redirect has fewer in a row. */
const minRedirects = 3;

export class RedirectWatch {
  /** This is the operation that is in progress. */
  operation: OwnOperation | undefined;
  /** By request: its first status, and how many final requests in a row were redirected. */
  private readonly requests = new Map<string, { readonly usual: number; redirects: number }>();

  onResponse(method: string, target: string, response: Response): void {
    const { status, headers } = response;
    const route = routeOf(method, target);
    const seen = this.requests.get(route) ?? { usual: status, redirects: 0 };
    this.requests.set(route, seen);
    const isRedirected = classOf(status) === 3 && !leadsToPeer(target, response) && this.operation?.isFinal === true;
    seen.redirects = isRedirected && headers["location"] !== undefined ? seen.redirects + 1 : 0;
    if (classOf(seen.usual) !== 2 || seen.redirects !== minRedirects) return;
    const location = excerpt(withoutQuery(headers["location"]!), shownLength);
    this.operation?.observe?.({
      code: "lasting-redirect",
      text: `${route} got HTTP ${seen.usual} at first, but only redirects after the faults (HTTP ${status} to ${location}), as when users are logged out`,
      place: route,
    });
  }
}

/** A former leader sends its clients to the same path on another server. */
function leadsToPeer(target: string, { headers: { location = "" } }: Response): boolean {
  return URL.canParse(location) && new URL(location).pathname === withoutQuery(target);
}
