/** Reads the arguments of a page's `fetch`. The Request of Node.js validates all but the simplest calls, for which it would cost more than the rest. */

import { findRandomBoundary, replaceInBytes } from "../../nodejs/fetch/form-boundary.ts";
import type { Code } from "../../nodejs/modules/code.ts";

/** A request as the page has described it. A redirect changes a copy. */
export interface Call
  extends Readonly<
    Pick<Request, "method" | "cache" | "credentials" | "keepalive" | "mode" | "redirect" | "referrer" | "referrerPolicy">
  > {
  readonly url: URL;
  /** By their names in lower case, without those that a page may not set. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer | undefined;
  readonly signal: AbortSignal | undefined;
  /** Called outside any task, whenever the whole request has been handed to a connection. */
  readonly onSent?: (() => void) | undefined;
  /** If a service worker passes on the request of a page: the version of that page. */
  readonly pageVersion?: Code | undefined;
}

/** For the request of a fetch event and for its copies: the version of the page that has made it. */
export const pageVersions: WeakMap<object, Code | undefined> = new WeakMap();

const defaults = {
  cache: "default",
  credentials: "same-origin",
  keepalive: false,
  mode: "cors",
  redirect: "follow",
  referrer: "about:client",
  referrerPolicy: "",
} as const;

/** What Chromium accepts for a page. It stays with the request when a service worker copies that. */
export const acceptOfNavigation =
  "text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,image/webp,image/apng,*/*;q=0.8,application/signed-exchange;v=b3;q=0.7";

/** The request with which a tab loads a page. */
export function navigationTo(url: URL): Call {
  const options = { method: "GET", mode: "navigate", credentials: "include", redirect: "manual", referrer: "" } as const;
  return { ...defaults, ...options, url, headers: { accept: acceptOfNavigation }, body: undefined, signal: undefined };
}

const simpleOptions = new Set(["method", "headers", "body", "signal"]);
const methodsWithBody = new Set<unknown>(["POST", "PUT", "PATCH", "DELETE"]);
/** The Fetch standard's forbidden request headers, and User-Agent, which Chromium also ignores. */
const forbiddenName =
  /^(?:accept-(?:charset|encoding)|access-control-request-.*|connection|content-length|cookie2?|date|dnt|expect|host|keep-alive|origin|proxy-.*|referer|sec-.*|set-cookie|te|trailer|transfer-encoding|upgrade|user-agent|via)$/;

function allowed(headers: Headers): Record<string, string> {
  return Object.fromEntries([...headers].filter(([name]) => !forbiddenName.test(name)));
}

function isSimple(url: URL, init: RequestInit): boolean {
  const { method = "GET", body, signal } = init;
  if (url.username !== "" || url.password !== "" || (signal != null && !(signal instanceof AbortSignal))) return false;
  if (Object.getPrototypeOf(init) !== Object.prototype || !Object.keys(init).every((name) => simpleOptions.has(name)))
    return false;
  return methodsWithBody.has(method) ? body == null || typeof body === "string" : method === "GET" && body == null;
}

/**
 * Returns the call, and the Request whose body it still lacks, if that must be read first.
 * @throws a TypeError for invalid arguments.
 */
export function readCall(input: URL | Request, given: RequestInit | null | undefined): readonly [Call, Request?] {
  const init = given ?? {};
  if (input instanceof URL && isSimple(input, init)) {
    const headers = init.headers === undefined ? {} : allowed(new Headers(init.headers));
    const body = typeof init.body === "string" ? Buffer.from(init.body) : undefined;
    if (body !== undefined) headers["content-type"] ??= "text/plain;charset=UTF-8";
    return [{ ...defaults, url: input, method: init.method ?? "GET", headers, body, signal: init.signal ?? undefined }];
  }
  const request = new Request(input, init);
  const { method, cache, credentials, keepalive, mode, redirect, referrer, referrerPolicy } = request;
  // The signal of the copy follows the page's own only until the copy is collected as garbage.
  const signal = (init.signal === undefined && input instanceof Request ? input.signal : init.signal) ?? undefined;
  const options = { method, cache, credentials, keepalive, mode, redirect, referrer, referrerPolicy, signal };
  const call = {
    ...options,
    url: new URL(request.url),
    headers: allowed(request.headers),
    body: undefined,
    pageVersion: pageVersions.get(input),
  };
  return request.body === null ? [call] : [call, request];
}

/**
 * Gives a form the boundary that Chromium would. Node.js generates its own from real randomness, so two runs with one seed would differ.
 * `random` returns a number in 0..1.
 */
export function withChromiumBoundary(call: Call, random: () => number): Call {
  const { headers, body } = call;
  const boundary = findRandomBoundary(headers["content-type"]);
  if (boundary === undefined || body === undefined) return call;
  const own = `----WebKitFormBoundary${Array.from({ length: 16 }, () => Math.floor(random() * 36).toString(36)).join("")}`;
  return {
    ...call,
    headers: { ...headers, "content-type": headers["content-type"]!.replace(boundary, own) },
    body: replaceInBytes(body, boundary, own),
  };
}
