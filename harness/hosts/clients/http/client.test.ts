import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { parseConnectionString } from "../connection-string.ts";
import { http } from "./client.ts";

/** `number` counts the requests from 1. */
type Handler = (response: ServerResponse, number: number) => unknown;

const host = "127.0.0.1";

async function listen(handle: Handler) {
  const requests: IncomingMessage[] = [];
  const server = createServer({ keepAliveTimeout: 0 }, (request, response) => handle(response, requests.push(request)));
  await once(server.listen(0, host), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return { server, requests, port: (server.address() as AddressInfo).port };
}

async function serve(handle: Handler, url = "http://web/") {
  const { requests, port } = await listen(handle);
  const ports: Record<string, number> = { [host]: port };
  const client = http.create({}, { ...parseConnectionString(url, {}), tls: undefined, portOf: (name) => ports[name]! });
  const asked = { servers: [host], client: "c1", nodes: () => [host], signal: new AbortController().signal, session: undefined };
  const connection = await client.connect(host, asked);
  const get = (more = {}) =>
    client.operate({ f: "request" }, { ...asked, server: host, connection, ...more }).catch((error: Error) => error.message);
  /** Each request is given as the index of the first one on its connection. */
  const connections = () => requests.map(({ socket }) => requests.findIndex((one) => one.socket === socket));
  return { client, asked, connection, get, requests, connections, ports };
}

it("sends the URL's parts, on a kept and a new connection in turn", async () => {
  const { get, requests, connections } = await serve((response) => response.end(Buffer.alloc(300_000)), "http://a:b@web:81/x/?y");
  for (let i = 0; i < 5; i++) expect(await get()).toBe("HTTP 200");
  expect(connections()).toEqual([0, 1, 0, 3, 0]);
  expect(requests[0]).toMatchObject({ method: "GET", url: "/x/?y", headers: { host: "web:81", authorization: "Basic YTpi" } });
});

const raw =
  (text: string): Handler =>
  (response) =>
    response.socket!.end(text);

it.each<[string, Handler, number[], string, number]>([
  ["a close", raw(""), [3], "HTTP 200 on a second connection", 4],
  ["a reset", (response) => response.socket!.resetAndDestroy(), [3], "HTTP 200 on a second connection", 4],
  ["a second close", raw(""), [3, 4], "the connection was closed without a response", 4],
  ["one byte", raw("H"), [3], "the response was cut short", 3],
  ["half a body", raw("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\na"), [3], "HTTP 200, but the response was cut short", 3],
  ["a body that the close ends", raw("HTTP/1.1 201 OK\r\n\r\na"), [3], "HTTP 201", 3],
  ["an error", (response) => response.writeHead(503).end("no db"), [3], "HTTP 503: no db", 3],
  ["a redirect", (response) => response.writeHead(302, { location: "/oops" }).end(), [3], "HTTP 302 to /oops", 3],
])("handles %s on a kept connection", async (_name, handle, numbers, outcome, count) => {
  const { get, requests } = await serve((response, n) => (numbers.includes(n) ? handle(response, n) : response.end()));
  expect([await get(), await get(), await get()]).toEqual(["HTTP 200", "HTTP 200", outcome]);
  expect(requests).toHaveLength(count);
});

it("does not retry after a timeout", async () => {
  const timeout = new AbortController();
  const { get, requests } = await serve((response, n) => (n === 3 ? timeout.abort(new Error("late")) : response.end()));
  expect([await get(), await get(), await get({ signal: timeout.signal })]).toEqual(["HTTP 200", "HTTP 200", "late"]);
  expect(requests).toHaveLength(3);
});

it("tries another replica only if the connection is refused", async () => {
  const { get, ports, requests } = await serve((response) => response.end());
  const other = await listen(raw(""));
  ports["localhost"] = other.port;
  expect(await get({ server: "localhost" })).toContain("closed without a response");
  expect([other.requests.length, requests.length]).toEqual([1, 0]);
  await once(other.server.close(), "close");
  expect(await get({ server: "localhost" })).toBe("HTTP 200");
});

it("sends no request to see whether a restarted server is ready", async () => {
  const { client, asked, requests } = await serve((response) => response.end());
  await expect.poll(() => client.ready(asked)).toBe(true);
  expect(await client.ready(asked)).toBe(true);
  expect(requests).toHaveLength(1);
});

it("sends an app's own requests, and a POST always on a new connection", async () => {
  const { connection, requests, connections } = await serve((response, n) =>
    response.req.pipe(response.writeHead(n < 3 ? 201 : 409)),
  );
  const post = () => connection.request({ method: "POST", path: "/a", headers: { host: "shop" }, body: "é" });
  for (let i = 0; i < 2; i++) expect(await post()).toMatchObject({ status: 201, body: "é" });
  await expect(post()).rejects.toThrow("HTTP 409: é");
  expect(connections()).toEqual([0, 1, 2]);
  expect(requests[0]).toMatchObject({ url: "/a", headers: { host: "shop" } });
  await expect(connection.request({ headers: { a: "b\nc" } })).rejects.toThrow("line break");
});

it("gives an app each cookie, and a redirect even where it got 2xx before", async () => {
  const cookies = ["a=1; Expires=Thu, 01 Jan 2099 00:00:00 GMT", "b=2"];
  const { connection } = await serve((response, n) =>
    response.writeHead(n === 1 ? 200 : 302, { "set-cookie": cookies, location: "/login" }).end(),
  );
  expect((await connection.request({ path: "/items/1" })).setCookies).toEqual(cookies);
  expect((await connection.request({ path: "/items/2" })).status).toBe(302);
});

it("limits the bytes of a response", async () => {
  const { get } = await serve((response) => response.end(Buffer.alloc(17 * 2 ** 20)));
  expect(await get()).toContain("exceeds 16 MiB");
});
