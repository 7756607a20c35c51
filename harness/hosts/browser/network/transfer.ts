/** Carries out one call of a page's `fetch`: its cookies, its redirects, its signal, and the decompression of its response. */

import type { Transform } from "node:stream";
import type zlib from "node:zlib";
import type { HttpMessage } from "../../clients/http/message-reader.ts";
import { Body, BodyFeed } from "./body.ts";
import type { Call } from "./call.ts";
import type { HttpClient, ResponseListener } from "./http-client.ts";
import { encodeRequest } from "./request.ts";
import { createResponse, type ResponseHead } from "./response.ts";

const redirectStatuses: readonly number[] = [301, 302, 303, 307, 308];
const maxRedirects = 20;

/** The call that follows a redirect. Undefined if `location` is no URL of HTTP. */
function redirected(call: Call, status: number, location: string): Call | undefined {
  const text = Buffer.from(location, "latin1").toString();
  const url = URL.canParse(text, call.url.href) ? new URL(text, call.url) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol)) return undefined;
  const becomesGet = status === 303 ? call.method !== "HEAD" : status < 303 && call.method === "POST";
  const isDropped = (name: string): boolean =>
    name === "authorization"
      ? url.origin !== call.url.origin
      : becomesGet && /^content-(?:encoding|language|location|type)$/.test(name);
  const headers = Object.fromEntries(Object.entries(call.headers).filter(([name]) => !isDropped(name)));
  return { ...call, url, headers, ...(becomesGet && { method: "GET", body: undefined }) };
}

/** What follows a response: "none" if it is no redirect, the next call, the response that ends the call, or undefined for a network error. */
export function redirectOf(
  call: Call,
  { status, headers }: Pick<ResponseHead, "status" | "headers">,
): "none" | Call | Response | undefined {
  const location: string | undefined = headers["location"];
  if (!redirectStatuses.includes(status) || (location === undefined && call.redirect === "follow")) return "none";
  if (call.redirect !== "manual") return call.redirect === "follow" ? redirected(call, status, location!) : undefined;
  // The page learns only that there was a redirect.
  const url = call.url.href.replace(/#.*/, "");
  return createResponse({ type: "opaqueredirect", url, redirected: false, status: 0, statusText: "", headers: {} });
}

type BodyListener = Omit<ResponseListener, "onHead">;

function decompressorOf({ constants, ...create }: typeof zlib, encoding: string, first: number): Transform {
  if (encoding === "br") return create.createBrotliDecompress({ finishFlush: constants.BROTLI_OPERATION_FLUSH });
  const options = { finishFlush: constants.Z_SYNC_FLUSH };
  // Some servers leave out the header of zlib, whose first byte names the method 8.
  return encoding === "deflate" && (first & 15) !== 8 ? create.createInflateRaw(options) : create.createUnzip(options);
}

/** Returns what takes the bytes of a body that has this Content-Encoding. */
function decoding(client: HttpClient, encoding: string, feed: BodyFeed): BodyListener {
  if (!/^(?:(?:x-)?gzip|deflate|br)$/.test(encoding))
    return { onData: (bytes) => feed.add(bytes), onEnd: (isComplete) => feed.end(isComplete) };
  let stream: Transform | undefined;
  return {
    onData(bytes) {
      stream ??= decompressorOf(client.builtin("zlib") as typeof zlib, encoding, bytes[0]!)
        .on("data", (plain: Buffer) => feed.add(plain))
        .on("error", () => {
          feed.end(false);
          feed.source?.abort();
        });
      stream.write(bytes);
    },
    onEnd(isComplete) {
      if (stream === undefined) feed.end(isComplete);
      else stream.on("end", () => feed.end(isComplete)).end();
    },
  };
}

/** Sends one request. `onHead` returns what takes the body, and `onEnd` is called after that has got its end. */
function sendOnce(client: HttpClient, call: Call, onHead: (head: HttpMessage) => BodyListener | undefined, onEnd: () => void) {
  const { profile, app, url: page } = client.scope;
  const { url, method, keepalive, credentials, signal, onSent } = call;
  const usesCookies = credentials === "include" || (credentials === "same-origin" && url.origin === page.origin);
  const encode = (): Buffer => encodeRequest(call, page, usesCookies ? profile.cookies.textFor(url, app.host.now()) : "");
  let body: BodyListener | undefined;
  const abort = (): void => exchange.abort();
  const exchange = client.send(
    { url, method, keepalive, encode, onSent },
    {
      onHead(head) {
        if (usesCookies && head.setCookies.length > 0) profile.cookies.add(url, head.setCookies, app.host.now());
        body = onHead(head);
      },
      onData: (bytes) => body?.onData(bytes),
      onEnd(isComplete) {
        signal?.removeEventListener("abort", abort);
        body?.onEnd(isComplete);
        onEnd();
      },
    },
  );
  signal?.addEventListener("abort", abort);
  return exchange;
}

/**
 * Follows redirects without a task of the page, because a request with `keepalive` goes on after its page has ended.
 * `settle` gets the response when its head has arrived, or undefined for a network error.
 */
function follow(client: HttpClient, call: Call | undefined, redirects: number, settle: (response?: Response) => void): void {
  const { scope } = client;
  const isSameOrigin = call?.url.origin === scope.url.origin;
  if (call === undefined || redirects > maxRedirects || (call.mode === "same-origin" && !isSameOrigin)) {
    settle();
    return;
  }
  let hasHead = false;
  const onHead = ({ status, statusText, headers }: HttpMessage): BodyListener | undefined => {
    hasHead = true;
    const url = call.url.href.replace(/#.*/, "");
    const next = redirectOf(call, { status, headers });
    if (next !== "none") {
      exchange.skipBody();
      if (next instanceof Response) settle(next);
      else if (scope.isAlive || call.keepalive) follow(client, next, redirects + 1, settle);
      return undefined;
    }
    if (!scope.isAlive) return undefined;
    const feed = new BodyFeed(scope, call.signal);
    feed.source = exchange;
    const type = isSameOrigin ? "basic" : "cors";
    settle(createResponse({ type, url, redirected: redirects > 0, status, statusText, headers }, new Body(feed)));
    return decoding(client, headers["content-encoding"]?.toLowerCase() ?? "", feed);
  };
  const exchange = sendOnce(client, call, onHead, () => hasHead || settle());
}

/**
 * Resolves in a task, and to undefined for a network error.
 * @throws the reason of the call's signal, at once and not in a task.
 */
export async function transfer(client: HttpClient, call: Call, redirects = 0): Promise<Response | undefined> {
  const response = await new Promise<Response | undefined>((resolve) =>
    follow(client, call, redirects, (result) =>
      call.signal?.aborted === true ? resolve(undefined) : client.scope.post("network", () => resolve(result)),
    ),
  );
  call.signal?.throwIfAborted();
  return response;
}
