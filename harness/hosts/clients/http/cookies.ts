/** The cookies of one client, as RFC 6265 keeps them for a single host. */

interface Cookie {
  readonly name: string;
  readonly value: string;
  readonly path: string;
  readonly expiresAtMs: number;
}

export const withoutQuery = (target: string): string => target.split(/[?#]/)[0]!;

function cut(pair: string): [name: string, value: string] {
  const at = pair.indexOf("=");
  return at < 0 ? [pair.trim(), ""] : [pair.slice(0, at).trim(), pair.slice(at + 1).trim()];
}

function expiryOf(attributes: ReadonlyMap<string, string>, nowMs: number): number {
  const maxAge = attributes.get("max-age") ?? "";
  if (/^-?\d+$/.test(maxAge)) return nowMs + Number(maxAge) * 1_000;
  const atMs = Date.parse((attributes.get("expires") ?? "").replaceAll("-", " "));
  return Number.isNaN(atMs) ? Number.POSITIVE_INFINITY : atMs;
}

function isBelow(path: string, { path: own }: Cookie): boolean {
  return path === own || path.startsWith(own.endsWith("/") ? own : `${own}/`);
}

/** It ignores Domain and Secure, because the public name and TLS often belong to a proxy that is not simulated. */
export class CookieJar {
  private readonly cookies = new Map<string, Cookie>();

  /** Takes the Set-Cookie fields of the response to a request for `target`. */
  add(fields: readonly string[], target: string, nowMs: number): void {
    for (const field of fields) {
      const [pair = "", ...rest] = field.split(";");
      const [name, value] = cut(pair);
      if (name === "" || !pair.includes("=")) continue;
      const attributes = new Map(rest.map(cut).map(([key, text]) => [key.toLowerCase(), text]));
      const given = attributes.get("path");
      const path = given?.startsWith("/") ? given : withoutQuery(target).replace(/\/[^/]*$/, "") || "/";
      this.cookies.set(`${name};${path}`, { name, value, path, expiresAtMs: expiryOf(attributes, nowMs) });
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
