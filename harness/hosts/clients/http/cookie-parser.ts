/** Parses a Set-Cookie field. */

import { Cookie } from "tough-cookie";

export interface ParsedCookie {
  readonly name: string;
  readonly value: string;
  readonly path: string | undefined;
  readonly expiresAtMs: number;
  readonly isHttpOnly: boolean;
}

/** Returns undefined for a field that browsers ignore. No clock is read, so the caller gives the time. */
export function parseCookie(field: string, nowMs: number): ParsedCookie | undefined {
  const cookie = Cookie.parse(field);
  if (cookie === undefined) return undefined;
  const expiresAtMs = cookie.expiryTime(new Date(nowMs)) ?? Number.POSITIVE_INFINITY;
  return { name: cookie.key, value: cookie.value, path: cookie.path ?? undefined, expiresAtMs, isHttpOnly: cookie.httpOnly };
}
