/**
 * A client's fetch takes a fast path where it can. It is compared with Node's own fetch: the same bytes at the same times, and
 * the same results.
 */

import type * as Http from "node:http";
import type * as Net from "node:net";
import { gzipSync } from "node:zlib";
import { beforeAll, expect, test } from "vitest";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import type { HttpModule } from "../builtins/http.ts";
import { type Around, host } from "../testing/hosted.ts";
import { exchange } from "./exchange.ts";
import { makeFetch } from "./fetch.ts";
import { learnUsualHeaders, plainRequest } from "./plain-request.ts";

beforeAll(() => inMacrotask(learnUsualHeaders));

const url = "http://server:3000/a?b=ü";

/** What the server writes for one request, a piece every 5 ms. */
type ScriptedResponse = readonly (string | typeof close | typeof reset)[];
const close = (socket: Net.Socket): unknown => socket.end();
const reset = (socket: Net.Socket): unknown => socket.resetAndDestroy();

const rawResponse = (status: string, body: string, ...headers: string[]): string =>
  [`HTTP/1.1 ${status}`, ...headers, `Content-Length: ${body.length}`, "", body].join("\r\n");
const ok = rawResponse("200 OK", '{"n":1}', "Content-Type: application/json", "Set-Cookie: a=1", "Set-Cookie: b=2");

type Use = (fetch: typeof globalThis.fetch, around: Around) => Promise<unknown>;

async function play(isClient: boolean, responses: readonly ScriptedResponse[], use: Use, forMs = 300) {
  const server = ({ require, setTimeout, console }: Around): void => {
    let count = 0;
    const serve = (socket: Net.Socket): void => {
      socket.on("error", () => {});
      socket.on("data", (bytes) => {
        console.log(JSON.stringify(bytes.toString("latin1")));
        if (!bytes.includes(" HTTP/1.1\r\n")) return;
        for (const [i, piece] of responses[count++ % responses.length]!.entries())
          setTimeout(() => (typeof piece === "string" ? socket.write(piece, "latin1") : piece(socket)), 5 * i);
      });
    };
    require<typeof Net>("node:net").createServer(serve).listen(3000);
  };
  const client = async (around: Around): Promise<void> => {
    around.setTimeout(() => {}, 60_000);
    const { request, globalAgent } = around.require<typeof Http>("node:http");
    const route = { http: { request } as unknown as HttpModule, agent: globalAgent };
    const fetch = makeFetch((outgoing, receive) => exchange(route, outgoing, receive), isClient ? () => globalAgent : undefined);
    // The second time shows what has become of the connection.
    for (const _ of [1, 2]) around.console.log(JSON.stringify(await use(fetch, around).catch(describe)));
  };
  const { cluster, printed } = await host({ server, client }, forMs);
  const sent = cluster.trace.flatMap((one) => (one.kind === "send" ? [[one.atUs, one.message]] : []));
  return { results: printed("client"), requests: printed("server"), sent };
}

function describe(error: Error & { readonly code?: unknown }): unknown {
  return [error.name, error.message, error.code, error.cause && describe(error.cause as Error)];
}

async function expectAsInFull(responses: readonly ScriptedResponse[], use: Use, forMs?: number): Promise<void> {
  const full = await play(false, responses, use, forMs);
  expect(full.results).toHaveLength(2);
  expect(await play(true, responses, use, forMs)).toEqual(full);
}

async function allOf(response: Response): Promise<unknown> {
  const { status, statusText, ok, type, url, redirected, headers } = response;
  return [status, statusText, ok, type, url, redirected, [...headers], await response.text(), response.bodyUsed];
}

const plainCalls: readonly (RequestInit | undefined)[] = [
  undefined,
  { method: "POST" },
  { method: "PUT", body: "" },
  { method: "PATCH", body: "{}" },
  { method: "DELETE", body: "why" },
  { method: "POST", body: "grüße \ud800" },
  { method: "POST", body: "x".repeat(100_000) },
  { method: "POST", body: "{}", headers: { "Content-Type": "application/json", Authorization: "Bearer a b" } },
  { headers: { "User-Agent": "me", ACCEPT: "a/b", "accept-language": "de", "accept-encoding": "br", cookie: "a=1" } },
];

test.each(plainCalls)("a plain call sends what Node's fetch sends: %#", async (init) => {
  expect(plainRequest(url, init)).toBeDefined();
  await expectAsInFull([[ok]], async (fetch) => allOf(await fetch(url, init)));
});

test("a Content-Length of the caller is sent once", async () => {
  const init = { method: "PUT", body: "abc", headers: { "Content-Length": "3" } };
  const { requests } = await play(true, [[ok]], async (fetch) => (await fetch(url, init)).text());
  expect(
    requests
      .join()
      .toLowerCase()
      .match(/content-length: [\d, ]+/g),
  ).toEqual(Array(2).fill("content-length: 3"));
});

const otherCalls: readonly (readonly [string, unknown?])[] = [
  ["/relative"],
  ["http://me:secret@server:3000/"],
  ["http://server:3000/#part"],
  ["http://server:6000/"],
  ["http://server:3000//other:3000/"],
  ["https://server:3000/"],
  ["http://localhost:3000/"],
  ["http://api.localhost:3000/"],
  ["http://127.0.0.1:3000/"],
  ["http://[::1]:3000/"],
  [url, null],
  [url, { method: "post" }],
  [url, { method: "PATCH" }],
  [url, { headers: { connection: "close" } }],
  [url, { body: "with GET" }],
  [url, { method: "POST", body: new URLSearchParams("a=1") }],
  [url, { redirect: "manual" }],
  [url, { headers: new Headers({ a: "1" }) }],
  [url, { headers: { a: "1", A: "2" } }],
  [url, { headers: { a: " 1", b: 2 } }],
  [url, { headers: { a: "1\r\nb: 2" } }],
  [url, { headers: { host: "other" } }],
  [url, { headers: { range: "bytes=0-1" } }],
  [url, { headers: { "If-None-Match": "x" } }],
  [url, { signal: AbortSignal.abort() }],
];

test("every other call is left to Node", () => {
  expect(otherCalls.filter(([input, init]) => plainRequest(input, init) !== undefined)).toEqual([]);
});

const chunked = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n";
const responses: Readonly<Record<string, readonly ScriptedResponse[]>> = {
  "an error of the server": [[rawResponse("503 Service Unavailable", "later")]],
  "no content": [["HTTP/1.1 204 No Content\r\n\r\n"]],
  "reset content": [[rawResponse("205 Reset Content", "x")]],
  "not modified": [["HTTP/1.1 304 Not Modified\r\n\r\n"]],
  "a status that no Response can be made with": [[rawResponse("799 Odd", "x")]],
  "a challenge": [[rawResponse("401 Unauthorized", "", "WWW-Authenticate: Basic")]],
  "the challenge of a proxy": [[rawResponse("407 Proxy", "")]],
  "a misdirected request": [[rawResponse("421 Misdirected", "")], [ok]],
  "early hints": [["HTTP/1.1 103 Early Hints\r\n\r\n", ok]],
  "a byte order mark and bytes that are no UTF-8": [[rawResponse("200 Très bien", "\xef\xbb\xbfa\xff", "X: \xe9")]],
  "a redirect to GET": [[rawResponse("303 See Other", "gone", "Location: /b")], [ok]],
  "a redirect with the body": [[rawResponse("307 Temporary", "", "Location: /b")], [ok]],
  "a compressed body": [[rawResponse("200 OK", gzipSync("packed").toString("latin1"), "Content-Encoding: gzip")]],
  "chunks at once": [[`${chunked}0\r\n\r\n`]],
  "chunks one by one": [[chunked, "1\r\nc\r\n", "0\r\n\r\n"]],
  "a body that fills the buffers": [[rawResponse("200 OK", "x".repeat(200_000))]],
  "a body that ends with the connection": [["HTTP/1.1 200 OK\r\n\r\nall", close]],
  "the last answer of a connection": [[rawResponse("200 OK", "bye", "Connection: close"), close]],
  "HTTP/1.0": [[ok.replace("1.1", "1.0")]],
  "a close after the answer": [[ok, close]],
  "bytes after the answer": [[ok, "more"]],
  "many headers and a trailer": [[`${chunked.replace("\r\n", "\r\nX: 1".repeat(70) + "\r\n")}0\r\nT: 1\r\n\r\n`]],
  "headers in pieces": [[ok.slice(0, 25), ok.slice(25)]],
  "too long a header": [[rawResponse("200 OK", "", `X: ${"x".repeat(20_000)}`)]],
  "an upgrade": [["HTTP/1.1 101 Switching\r\nConnection: upgrade\r\nUpgrade: ws\r\n\r\n"]],
  "a body that fills the first buffer": [[rawResponse("200 OK", "x".repeat(17_000))]],
  "more than the kernel holds": [[rawResponse("200 OK", "x".repeat(1_100_000))]],
  "a reset within the body": [[chunked, reset]],
  "a body that breaks off": [[chunked, close]],
  "a malformed body": [[chunked, "zz\r\n"]],
  "no HTTP": [["hello\r\n\r\n"]],
  "a close": [[close]],
  "a reset": [[reset]],
};

test.each(Object.keys(responses))("the caller gets the same of %s", async (name) => {
  await expectAsInFull(responses[name]!, async (fetch) => allOf(await fetch(url, { method: "POST", body: "a" })));
  await expectAsInFull(responses[name]!, async (fetch) => (await fetch(url)).status);
});

test("a refused connection and an unknown host fail alike", async () => {
  await expectAsInFull([[ok]], (fetch) => fetch("http://server:3001/"));
  await expectAsInFull([[ok]], (fetch) => fetch("http://nobody:3000/"));
});

test("plain calls and others share their connections, also when they overlap", async () => {
  const full = { redirect: "manual" } as const;
  await expectAsInFull([[ok], ["", ok]], async (fetch) => {
    const read = async (init?: RequestInit): Promise<string> => (await fetch(url, init)).text();
    return [await read(), await read(full), await Promise.all([read(), read(full), read()]), await read(full), await read()];
  });
});

test.each([1, 2, 60])("an idle connection is given up at the same time, if the server would wait %i s", (seconds) => {
  const use: Use = async (fetch, { setTimeout }) => {
    const text = await (await fetch(url)).text();
    return new Promise((resolve) => setTimeout(resolve, 1_500, text));
  };
  return expectAsInFull([[rawResponse("200 OK", "a", `Keep-Alive: timeout=${seconds}`)]], use, 7_000);
});

const textOf = async (stream: ReadableStream | null): Promise<string> => new Response(stream).text();
const readings: Readonly<Record<string, (response: Response) => Promise<unknown>>> = {
  JSON: (response) => response.json(),
  "its class": async (response) => [response instanceof Response, response.constructor.name, String(response), { ...response }],
  cookies: async (response) => response.headers.getSetCookie(),
  "a change of a header": async (response) => response.headers.set("a", "b"),
  "a stream": async (response) => [response.bodyUsed, await textOf(response.body), response.bodyUsed],
  "a blob": async (response) => (await response.blob()).type,
  bytes: async (response) => (await response.arrayBuffer()).byteLength,
  "a clone": async (response) => [await allOf(response.clone()), await response.json()],
  "a copy": async (response) => allOf(new Response(response.body, response)),
  "a second reading": async (response) => [await response.text(), await response.json()],
  "a clone after a reading": async (response) => [await response.text(), response.clone()],
  "text from a locked stream": async (response) => [response.body!.getReader(), await response.text()],
};

test.each(Object.keys(readings))("a whole answer is a Response: %s", (name) =>
  expectAsInFull([[ok]], async (fetch) => readings[name]!(await fetch(url))),
);

test.each([1, 3, 5, 7, 12, 30])("an abort after %i ms has the same effect", async (ms) => {
  const use: Use = async (fetch, { setTimeout }) => {
    const controller = new AbortController();
    const abort = (): void => controller.abort(new RangeError("enough"));
    const coming = fetch(url, { signal: controller.signal });
    setTimeout(abort, ms);
    const response = await coming;
    await new Promise((resolve) => setTimeout(resolve, 20));
    return ms % 2 === 0 ? response.text() : (await response.arrayBuffer()).byteLength;
  };
  await expectAsInFull([[ok]], use);
  await expectAsInFull([[chunked, "1\r\nc\r\n", "0\r\n\r\n"]], use);
});

test("a request that is aborted at once is never sent", async () => {
  const { results, requests } = await play(true, [[ok]], (fetch) => {
    const controller = new AbortController();
    const coming = fetch(url, { signal: controller.signal });
    controller.abort(new RangeError("enough"));
    return coming;
  });
  expect(results).toEqual(Array(2).fill('0 ["RangeError","enough",null,null]'));
  expect(requests).toEqual(["0 listens on port 3000"]);
});
