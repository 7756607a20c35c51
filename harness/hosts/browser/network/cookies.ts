/** The cookies of a profile. Each belongs to the host that has set it. */

import { CookieJar, type CookieUser } from "../../clients/http/cookies.ts";

export class CookieStore {
  /** By host name. */
  private readonly jars = new Map<string, CookieJar>();

  /** Takes the Set-Cookie fields of a response, or with "script" what a page assigns to `document.cookie`. */
  add(url: URL, fields: readonly string[], nowMs: number, user: CookieUser = "http"): void {
    const jar = this.jars.get(url.hostname) ?? new CookieJar();
    this.jars.set(url.hostname, jar);
    jar.add(fields, url.pathname, nowMs, user);
  }

  /** The value of a request's Cookie field, with one character for each byte, or with "script" that of `document.cookie`. */
  textFor(url: URL, nowMs: number, user: CookieUser = "http"): string {
    const pairs = this.jars.get(url.hostname)?.pairsFor(url.pathname, nowMs, user) ?? [];
    const text = pairs.map(([name, value]) => `${name}=${value}`).join("; ");
    return user === "script" ? text : Buffer.from(text).toString("latin1");
  }
}
