/** The cookies of one client, as RFC 6265 keeps them for a single host. */

import { type ParsedCookie, parseCookie } from "./cookie-parser.ts";

type Cookie = ParsedCookie & { readonly path: string };

export const withoutQuery = (target: string): string => target.split(/[?#]/)[0]!;

function isBelow(path: string, { path: own }: Cookie): boolean {
  return path === own || path.startsWith(own.endsWith("/") ? own : `${own}/`);
}

/** Fields are read as Latin-1, and requests are written as UTF-8, so raw UTF-8 would be encoded twice. */
const asUtf8 = (field: string): string => Buffer.from(field, "latin1").toString();

/** It ignores Domain and Secure, because the public name and TLS often belong to a proxy that is not simulated. */
export class CookieJar {
  private readonly cookies = new Map<string, Cookie>();

  /** Takes the Set-Cookie fields of the response to a request for `target`. */
  add(fields: readonly string[], target: string, nowMs: number): void {
    for (const field of fields) {
      const cookie = parseCookie(asUtf8(field), nowMs);
      if (cookie === undefined) continue;
      const path = cookie.path ?? (withoutQuery(target).replace(/\/[^/]*$/, "") || "/");
      this.cookies.set(`${cookie.name};${path}`, { ...cookie, path });
    }
  }

  /** Returns the names and values for a request, those with the longest path first. */
  pairsFor(target: string, nowMs: number): [name: string, value: string][] {
    return [...this.cookies.values()]
      .filter((cookie) => cookie.expiresAtMs > nowMs && isBelow(withoutQuery(target), cookie))
      .sort((a, b) => b.path.length - a.path.length)
      .map(({ name, value }) => [name, value]);
  }
}
