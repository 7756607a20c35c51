/** The cookies of one client, as RFC 6265 keeps them for a single host. */

import { type ParsedCookie, parseCookie } from "./cookie-parser.ts";

type Cookie = ParsedCookie & { readonly path: string };

export const withoutQuery = (target: string): string => target.split(/[?#]/)[0]!;

function isBelow(path: string, { path: own }: Cookie): boolean {
  return path === own || path.startsWith(own.endsWith("/") ? own : `${own}/`);
}

/** Fields are read as Latin-1, and requests are written as UTF-8, so raw UTF-8 would be encoded twice. */
const asUtf8 = (field: string): string => Buffer.from(field, "latin1").toString();

/** Browsers ignore a cookie whose name and value have more bytes. */
const maxCookieBytes = 4_096;

/** A script can neither read, create nor replace a cookie with HttpOnly. */
export type CookieUser = "http" | "script";

/** It ignores Domain and Secure, because the public name and TLS often belong to a proxy that is not simulated. */
export class CookieJar {
  private readonly cookies = new Map<string, Cookie>();

  copy(): CookieJar {
    const jar = new CookieJar();
    for (const [key, cookie] of this.cookies) jar.cookies.set(key, cookie);
    return jar;
  }

  /** Takes the Set-Cookie fields of the response to a request for `target`, or the texts that a script at `target` assigns. */
  add(fields: readonly string[], target: string, nowMs: number, user: CookieUser = "http"): void {
    for (const field of fields) {
      const cookie = parseCookie(user === "http" ? asUtf8(field) : field, nowMs);
      if (cookie === undefined || Buffer.byteLength(cookie.name + cookie.value) > maxCookieBytes) continue;
      const path = cookie.path ?? (withoutQuery(target).replace(/\/[^/]*$/, "") || "/");
      const key = `${cookie.name};${path}`;
      const isProtected = [cookie, this.cookies.get(key)].some((one) => one?.isHttpOnly === true && one.expiresAtMs > nowMs);
      if (user === "http" || !isProtected) this.cookies.set(key, { ...cookie, path });
    }
  }

  /** Returns the names and values for a request or a script, those with the longest path first. */
  pairsFor(target: string, nowMs: number, user: CookieUser = "http"): [name: string, value: string][] {
    return [...this.cookies.values()]
      .filter((cookie) => cookie.expiresAtMs > nowMs && isBelow(withoutQuery(target), cookie))
      .filter(({ isHttpOnly }) => user === "http" || !isHttpOnly)
      .sort((a, b) => b.path.length - a.path.length)
      .map(({ name, value }) => [name, value]);
  }
}
