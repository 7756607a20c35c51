/** The cookies of a profile. Each belongs to the host that has set it. */

import { CookieJar } from "../../clients/http/cookies.ts";

export class CookieStore {
  /** By host name. `visible` has the same cookies, but those with HttpOnly have expired in it. */
  private readonly jars = new Map<string, { readonly all: CookieJar; readonly visible: CookieJar }>();

  /** Takes the Set-Cookie fields of a response, or what a page assigns to `document.cookie`. */
  add(url: URL, fields: readonly string[], nowMs: number): void {
    const jars = this.jars.get(url.hostname) ?? { all: new CookieJar(), visible: new CookieJar() };
    this.jars.set(url.hostname, jars);
    jars.all.add(fields, url.pathname, nowMs);
    const hidden = fields.map((field) => (/;\s*httponly\s*(?:;|$)/i.test(field) ? `${field}; Max-Age=0` : field));
    jars.visible.add(hidden, url.pathname, nowMs);
  }

  /** The value of a request's Cookie field, or with "visible" that of `document.cookie`. */
  textFor(url: URL, nowMs: number, which: "all" | "visible" = "all"): string {
    const pairs = this.jars.get(url.hostname)?.[which].pairsFor(url.pathname, nowMs) ?? [];
    return pairs.map(([name, value]) => `${name}=${value}`).join("; ");
  }
}
