/** The cookies of a profile. Each belongs to the host that has set it. */

import { CookieJar, type CookieUser } from "../../clients/http/cookies.ts";

/** Gets the names of the cookies that were set, and a function that restores the earlier ones. */
type OnChange = (names: string, user: CookieUser, undo: () => void) => void;

export class CookieStore {
  /** By host name. */
  private readonly jars = new Map<string, CookieJar>();
  private readonly onChange: OnChange;

  constructor(onChange: OnChange) {
    this.onChange = onChange;
  }

  /** Takes the Set-Cookie fields of a response, or with "script" what a page assigns to `document.cookie`. */
  add(url: URL, fields: readonly string[], nowMs: number, user: CookieUser = "http"): void {
    if (fields.length === 0) return;
    const { hostname, pathname } = url;
    const before = this.jars.get(hostname) ?? new CookieJar();
    const jar = before.copy();
    this.jars.set(hostname, jar);
    jar.add(fields, pathname, nowMs, user);
    this.onChange(fields.map((field) => field.split(/[=;]/, 1)[0]!.trim()).join(", "), user, () =>
      this.jars.set(hostname, before),
    );
  }

  /** The value of a request's Cookie field, with one character for each byte, or with "script" that of `document.cookie`. */
  textFor(url: URL, nowMs: number, user: CookieUser = "http"): string {
    const pairs = this.jars.get(url.hostname)?.pairsFor(url.pathname, nowMs, user) ?? [];
    const text = pairs.map(([name, value]) => `${name}=${value}`).join("; ");
    return user === "script" ? text : Buffer.from(text).toString("latin1");
  }
}
