/** Writes the requests for a URL. */

import type { Target } from "../target.ts";

/** An app's own `operate` may change these parts of the request. */
export interface RequestOptions {
  readonly method?: string;
  /** It includes the query. */
  readonly path?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

export interface Request {
  readonly method: string;
  readonly text: string;
  /** So much of the response's body is kept. */
  readonly keptBytes: number;
  /** Whether it may be sent again. Otherwise it could fail when an idle connection closes, so it takes a new one. */
  readonly mayRepeat: boolean;
}

/** The text of an error page may follow its styles. */
const keptBodyBytes = 4_096;

/** Returns what follows "Basic" in the Authorization header. */
export function basicCredentials(target: Pick<Target, "user" | "password">): string | undefined {
  const { user = "", password = "" } = target;
  return user + password === "" ? undefined : Buffer.from(`${user}:${password}`).toString("base64");
}

/** Without options, this is the client's own GET. @throws TypeError if the options are not valid in HTTP */
export function requestOf(target: Target, options?: RequestOptions): Request {
  const { path = target.requestTarget!, headers = {}, body = "" } = options ?? {};
  const method = options?.method?.toUpperCase() ?? "GET";
  if (typeof body !== "string") throw new TypeError("expected a string as the body; use JSON.stringify");
  if (!/^\/[!-~]*$/.test(path)) throw new TypeError('expected a percent-encoded path that begins with "/"');
  const credentials = basicCredentials(target);
  const fields = Object.entries({
    Host: target.options["host"],
    "User-Agent": "seedquake",
    Accept: "*/*",
    ...(credentials !== undefined && { Authorization: `Basic ${credentials}` }),
    ...((body !== "" || method !== "GET") && { "Content-Length": Buffer.byteLength(body) }),
    ...headers,
  });
  const byName = new Map(fields.map(([name, value]) => [name.toLowerCase(), `${name}: ${value}`]));
  const lines = [`${method} ${path} HTTP/1.1`, ...byName.values()];
  if (lines.some((line) => /[\r\n]/.test(line))) throw new TypeError("a header has a line break; remove it");
  const keptBytes = options === undefined ? keptBodyBytes : Number.POSITIVE_INFINITY;
  return { method, text: `${lines.join("\r\n")}\r\n\r\n${body}`, keptBytes, mayRepeat: method === "GET" };
}
