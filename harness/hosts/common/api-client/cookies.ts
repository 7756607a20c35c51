/** The cookies of one user. Every request of the user carries all of them, whatever their domain and path. */

import { Cookie } from "tough-cookie";

/** A server removes a cookie with an expiry date such as 1970. Dates after 2001 are ignored, so that no clock decides. */
const removedBeforeMs = 1e12;

/** Applies the Set-Cookie headers of a response. `cookies` maps each name to its "name=value". */
export function storeCookies(cookies: Map<string, string>, setCookieHeaders: readonly string[] = []): void {
  for (const header of setCookieHeaders) {
    // `creation` holds the real time, and must stay unused.
    const cookie = Cookie.parse(header, { loose: true });
    if (cookie === undefined) continue;
    const { key, value, maxAge, expires } = cookie;
    const isExpired =
      maxAge === null
        ? typeof expires === "object" && expires !== null && expires.getTime() < removedBeforeMs
        : Number(maxAge) <= 0;
    if (value === "" || isExpired) cookies.delete(key);
    else cookies.set(key, cookie.cookieString());
  }
}
