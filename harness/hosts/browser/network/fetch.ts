/** A page's `fetch`: that of Node.js with relative URLs, the profile's cookies, a browser's errors, and going offline. There is no CORS. */

import type http from "node:http";
import type { HttpModule } from "../../nodejs/builtins/http.ts";
import { standingFor } from "../../nodejs/builtins/like.ts";
import { fetchInFull, type Send } from "../../nodejs/fetch/dispatcher.ts";
import { makeEncryption } from "../../nodejs/fetch/encryption.ts";
import { exchange, type Flow, type Head, type Receiver } from "../../nodejs/fetch/exchange.ts";
import { watchSignal } from "../aborts.ts";
import type { PageLoad } from "../page-load.ts";
import { sizeOfBody } from "./body-size.ts";
import { sendDetached } from "./keepalive.ts";
import { networkError, withBrowserErrors } from "./response.ts";

export const userAgent = "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36";

/** Node.js has other values and another order for these in each version, and a page cannot set them. */
const usualFields = { "user-agent": userAgent, "accept-encoding": "gzip, deflate" };
const browserFields = /^(?:cookie|origin|user-agent|accept-encoding|sec-.*)$/i;

/** The Fetch standard's limit for the bodies of all unfinished requests of a page that have `keepalive`, in bytes. */
const keepaliveQuota = 65_536;
const redirectStatuses: readonly number[] = [301, 302, 303, 307, 308];

export type PageFetch = (input: unknown, init?: RequestInit) => Promise<Response>;

/** Returns the head without its Set-Cookie fields, which a page never sees, and the values of those. */
function takeCookies(head: Head): readonly [Head, string[]] {
  const { statusCode, statusMessage, rawHeaders: raw } = head;
  const isCookie = (i: number): boolean => raw[i - (i % 2)]!.toLowerCase() === "set-cookie";
  const cookies = raw.filter((_, i) => i % 2 === 1 && isCookie(i));
  return [{ statusCode, statusMessage, rawHeaders: raw.filter((_, i) => !isCookie(i)) }, cookies];
}

/** Passes each step of a response on in a task of its own. `onOver` is called when no further one will come. */
function inTasks(load: PageLoad, receiver: Receiver, onHead: (head: Head) => Head, onOver: () => void): Receiver {
  const later = (step: () => void): void => load.post("network", step);
  return {
    head(head) {
      const shown = onHead(head);
      later(() => receiver.head(shown));
    },
    data: (chunk) => later(() => receiver.data(chunk)),
    end() {
      onOver();
      later(() => receiver.end());
    },
    error(error) {
      onOver();
      later(() => receiver.error(error));
    },
  };
}

/** Returns the function that sends the requests of one call, with its redirects. */
function createSender(load: PageLoad, builtin: (name: string) => unknown): (init: RequestInit) => Send {
  const { app, profile } = load;
  const encryption = makeEncryption(app, builtin);
  const request = (module: string, options: object): http.ClientRequest => (builtin(module) as typeof http).request(options);
  const client = {
    request: (options: object) => request("http", options),
    requestWith: (agent: unknown, [options]: readonly object[]) => request("https", { ...options, agent }),
  } as HttpModule;
  const open = new Set<Flow>();
  const disconnected = (): Error => new Error("net::ERR_INTERNET_DISCONNECTED");
  load.onNetwork.push(() => {
    if (!load.isOnline) for (const flow of [...open]) flow.abort(disconnected());
  });
  return ({ credentials = "same-origin", keepalive }) =>
    (outgoing, receive) => {
      const { url, method } = outgoing;
      if (!load.isOnline) {
        const receiver = receive({ pause() {}, resume() {}, abort() {} });
        load.post("network", () => receiver.error(disconnected()), 1 + load.hopMs());
        return;
      }
      const isSameOrigin = url.origin === load.url.origin;
      const usesCookies = credentials === "include" || (credentials === "same-origin" && isSameOrigin);
      const cookie = usesCookies ? profile.cookies.textFor(url, app.host.now()) : "";
      const own = Object.entries(outgoing.headers).filter(([name]) => !browserFields.test(name));
      const headers = { ...Object.fromEntries(own), ...usualFields, ...(cookie !== "" && { cookie }) };
      if (!isSameOrigin || (method !== "GET" && method !== "HEAD")) Object.assign(headers, { origin: load.url.origin });
      const onHead = (head: Head): Head => {
        const [shown, cookies] = takeCookies(head);
        if (usesCookies) profile.cookies.add(url, cookies, app.host.now());
        return shown;
      };
      const follow = (flow: Flow): Receiver => {
        open.add(flow);
        return inTasks(load, receive(flow), onHead, () => open.delete(flow));
      };
      const agent = encryption.agentFor(url);
      if (keepalive === true && agent === undefined) sendDetached(load, { ...outgoing, headers }, follow);
      else exchange(client, { ...outgoing, headers }, follow, agent);
    };
}

/** With `redirect: "manual"`, a page learns only that there was a redirect. */
function opaqueRedirect({ url, body }: Response): Response {
  body?.cancel().catch(() => {});
  return Object.defineProperties(Response.error(), { type: { value: "opaqueredirect" }, url: { value: url } });
}

export interface PageRequests {
  readonly fetch: PageFetch;
  readonly Request: unknown;
  sendBeacon(url: unknown, body?: RequestInit["body"]): boolean;
}

export function createFetch(load: PageLoad, builtin: (name: string) => unknown): PageRequests {
  const senderFor = createSender(load, builtin);
  const absolute = (input: unknown): URL | Request => (input instanceof Request ? input : new URL(String(input), load.url));
  let keepaliveBytes = 0;
  const fetch: PageFetch = async (input, init) => {
    const { credentials, keepalive, redirect, signal } = input instanceof Request ? input : ({} as RequestInit);
    const options = { credentials, keepalive, redirect, ...init } as RequestInit;
    const bytes = options.keepalive ? sizeOfBody(options.body) : 0;
    if (keepaliveBytes + bytes > keepaliveQuota) throw new TypeError("Failed to fetch");
    keepaliveBytes += bytes;
    const onError = watchSignal(load.machine, init?.signal ?? signal);
    try {
      const response = await fetchInFull(absolute(input), init, senderFor(options));
      return options.redirect === "manual" && redirectStatuses.includes(response.status)
        ? opaqueRedirect(response)
        : withBrowserErrors(response);
    } catch (error) {
      onError(error);
      // Libraries know a network error by Chromium's message.
      throw error instanceof TypeError && error.message === "fetch failed" ? networkError("Failed to fetch") : error;
    } finally {
      keepaliveBytes -= bytes;
    }
  };
  const sendBeacon: PageRequests["sendBeacon"] = (url, body = null) => {
    if (keepaliveBytes + sizeOfBody(body) > keepaliveQuota) return false;
    fetch(url, { method: "POST", body, keepalive: true, credentials: "include" }).catch(() => {});
    return true;
  };
  class PageRequest extends Request {
    constructor(input: unknown, init?: RequestInit) {
      super(absolute(input), init);
    }
  }
  return { fetch, sendBeacon, Request: standingFor(Request, Object.defineProperty(PageRequest, "name", { value: "Request" })) };
}
