/** A page's `fetch`, `Request` and `sendBeacon`. There is no CORS. */

import { noteRequest } from "../../nodejs/diagnostics/request-lines.ts";
import { realFetch } from "../../nodejs/fetch/dispatcher.ts";
import { sizeOfBody } from "../../nodejs/network/body-size.ts";
import { blobAt } from "../apis/blob-urls.ts";
import { isCallOn } from "../apis/receivers.ts";
import { Body, BodyFeed, networkError } from "./body.ts";
import { type Call, readCall, withChromiumBoundary } from "./call.ts";
import { HttpClient } from "./http-client.ts";
import { createRequestClass } from "./request-class.ts";
import { createResponse } from "./response.ts";
import type { NetworkScope } from "./scope.ts";
import { fetchSiteFile, urlOfRequest } from "./site-files.ts";
import { transfer } from "./transfer.ts";

/** The Fetch standard's limit for the bodies of all unfinished requests of a page that have `keepalive`, in bytes. */
const keepaliveQuota = 65_536;

export type PageFetch = (input: unknown, init?: RequestInit) => Promise<Response>;

/** `fetch` for other APIs. See `Call` for `onSent`. */
export type StartRequest = (input: unknown, init?: RequestInit, onSent?: () => void) => Promise<Response>;

/** Makes a request without a service worker, after so many redirects. Resolves to undefined for a network error. */
export type Send = (call: Call, redirects: number) => Promise<Response | undefined>;

/** Lets a service worker handle a request. */
export type Interceptor = (call: Call, send: Send) => ReturnType<Send>;

export interface PageRequests {
  readonly fetch: PageFetch;
  readonly request: StartRequest;
  readonly Request: unknown;
  sendBeacon(url: unknown, body?: RequestInit["body"]): boolean;
}

/** data: and blob: URLs need no network. Resolves to undefined for a network error. */
async function fetchLocal(scope: NetworkScope, { url, method, headers, signal }: Call): Promise<Response | undefined> {
  const blob = method === "GET" ? blobAt(url) : undefined;
  const ofBlob = blob && new Response(blob, { statusText: "OK", headers: { "content-length": String(blob.size) } });
  const local = url.protocol === "data:" ? await realFetch(url, { method, headers }).catch(() => undefined) : ofBlob;
  const feed = new BodyFeed(scope, signal);
  const body = new Body(feed);
  if (local !== undefined) feed.add(new Uint8Array(await local.arrayBuffer()));
  feed.end(true);
  await new Promise<void>((resolve) => scope.post("network", resolve));
  signal?.throwIfAborted();
  if (local === undefined) return undefined;
  const head = {
    url: local.url || url.href,
    status: local.status,
    statusText: local.statusText,
    headers: Object.fromEntries(local.headers),
  };
  return createResponse({ ...head, type: "basic", redirected: false }, body);
}

/** `global`: the only object besides none on which `fetch` may be called. */
export function createFetch(
  scope: NetworkScope,
  builtin: (name: string) => unknown,
  global: object,
  intercept: Interceptor,
): PageRequests {
  const client = new HttpClient(scope, builtin);
  const send: Send = (call, redirects) => fetchSiteFile(scope, call) ?? transfer(client, call, redirects);
  const absolute = (input: unknown): URL | Request => (input instanceof Request ? input : urlOfRequest(scope, String(input)));
  let keepaliveBytes = 0;
  const request: StartRequest = async (input, init, onSent) => {
    const [given, unread] = readCall(absolute(input), init);
    const bytes = given.keepalive ? sizeOfBody(init?.body) : 0;
    if (keepaliveBytes + bytes > keepaliveQuota) throw new TypeError("Failed to fetch");
    keepaliveBytes += bytes;
    noteRequest();
    try {
      // Nothing is sent if the code that has called aborts at once.
      const body = await unread?.arrayBuffer().catch(() => null);
      given.signal?.throwIfAborted();
      // No fault has caused this error.
      if (body === null) throw new TypeError("Failed to fetch");
      const call = withChromiumBoundary({ ...given, onSent, ...(body && { body: Buffer.from(body) }) }, () => scope.random());
      const response = await (/^https?:$/.test(call.url.protocol) ? intercept(call, send) : fetchLocal(scope, call));
      if (response === undefined) throw networkError();
      return response;
    } finally {
      keepaliveBytes -= bytes;
    }
  };
  function fetch(this: unknown, input: unknown, init?: RequestInit): Promise<Response> {
    if (isCallOn(global, this)) return request(input, init);
    return Promise.reject(new TypeError("Failed to execute 'fetch' on 'Window': Illegal invocation"));
  }
  const sendBeacon: PageRequests["sendBeacon"] = (url, body = null) => {
    if (keepaliveBytes + sizeOfBody(body) > keepaliveQuota) return false;
    fetch(url, { method: "POST", body, keepalive: true, credentials: "include" }).catch(() => {});
    return true;
  };
  return { fetch, request, sendBeacon, Request: createRequestClass(absolute) };
}
