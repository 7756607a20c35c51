/** What a program finds around it behaves as in Node, and is the same on every machine. */

import type hooks from "node:async_hooks";
import type nodeCrypto from "node:crypto";
import { once } from "node:events";
import type fs from "node:fs";
import type http from "node:http";
import type https from "node:https";
import type net from "node:net";
import { text } from "node:stream/consumers";
import type threads from "node:worker_threads";
import { gzipSync } from "node:zlib";
import { afterEach, describe, expect, it, vi } from "vitest";
import { useChannels } from "../../sim/testing/channels.ts";
import { codeOf, expectAsInNode, hostedResult, type Probe } from "./testing/twin.ts";

const packed = gzipSync("hello");
const loopback = "127.0.0.1";

async function listen(server: net.Server): Promise<number> {
  await once(server.listen(0, loopback), "listening");
  return (server.address() as net.AddressInfo).port;
}

const probes: Readonly<Record<string, Probe>> = {
  "AsyncLocalStorage follows timers and callbacks"({ require, setTimeout }, at) {
    const storage = new (require<typeof hooks>("node:async_hooks").AsyncLocalStorage)();
    const follow = (name: string) =>
      new Promise((resolve) =>
        storage.run(name, () => setTimeout(() => require<typeof fs>("node:fs").stat(at, () => resolve(storage.getStore())), 1)),
      );
    return Promise.all(["a", "b"].map(follow)).finally(() => storage.disable());
  },
  async "time passes while a loop polls with setImmediate"({ setTimeout, setImmediate }) {
    let isDone = false;
    setTimeout(() => (isDone = true), 5);
    while (!isDone) await new Promise((resolve) => setImmediate(resolve));
    return isDone;
  },
  "the process of a stale pid file does not exist": ({ process }) =>
    Promise.all([process.pid, 2 ** 30].map((pid) => codeOf(() => process.kill(pid, 0)))),
  async "a class that is patched after the server was made serves its next request"({ require }) {
    const web = require<typeof http>("node:http");
    const seen: unknown[] = [];
    const server = web.createServer((request, response) => {
      seen.push(request instanceof web.IncomingMessage, request.socket instanceof require<typeof net>("node:net").Socket);
      seen.push(response.constructor.name, Reflect.get(response, "marked"));
      response.end();
    });
    const port = await listen(server);
    const ask = async () => text((await once(web.get({ host: loopback, port, agent: false }), "response"))[0]);
    await ask();
    Reflect.set(web.ServerResponse.prototype, "marked", true);
    await ask();
    Reflect.deleteProperty(web.ServerResponse.prototype, "marked");
    server.close();
    return [...seen, web.globalAgent instanceof web.Agent];
  },
  async "a socket connects again after it has closed"({ require }) {
    const { createServer, Socket } = require<typeof net>("node:net");
    const server = createServer((socket) => socket.once("data", (data) => socket.end(data)));
    const port = await listen(server);
    const heard: string[] = [];
    const socket = new Socket().on("data", (data) => heard.push(String(data)));
    for (const word of ["one", "two"])
      await once(
        socket.connect(port, loopback, () => socket.write(word)),
        "close",
      );
    server.close();
    return heard;
  },
  async "a socket that is destroyed with an error just closes for its peer"({ require }) {
    const { createServer, connect } = require<typeof net>("node:net");
    const server = createServer((socket) => socket.on("error", () => {}).destroy(new Error("enough")));
    const port = await listen(server);
    return codeOf(() => text(connect(port, loopback))).finally(() => server.close());
  },
  async "a socket times out again after new traffic"({ require }) {
    const { createServer, connect } = require<typeof net>("node:net");
    const server = createServer((socket) => socket.resume());
    const socket = connect(await listen(server), loopback);
    await once(socket, "connect");
    await once(socket.setTimeout(5), "timeout");
    socket.write("ping");
    await once(socket, "timeout");
    socket.end();
    server.close();
    return "twice";
  },
  async "a server inherits in the old way, and has its own class of requests"({ require, fetch }) {
    const { Server, IncomingMessage } = require<typeof http>("node:http");
    const server = Object.create(Server.prototype) as http.Server;
    Reflect.apply(Server, server, [{ IncomingMessage: class extends IncomingMessage {} }]);
    server.on("request", (_, response) => response.end("hello"));
    const reply = await (await fetch(`http://${loopback}:${await listen(server)}`)).text();
    server.close().closeAllConnections();
    return reply;
  },
  async "fetch unpacks a compressed answer"({ require, fetch }) {
    const server = require<typeof http>("node:http").createServer((_, response) =>
      response.setHeader("content-encoding", "gzip").end(packed),
    );
    const reply = await (await fetch(`http://${loopback}:${await listen(server)}`)).text();
    server.close().closeAllConnections();
    return reply;
  },
  async "fetch tells a server that hangs up, and a signal closes that server"({ require, fetch }) {
    const server = require<typeof http>("node:http").createServer(({ socket }) => socket.destroy());
    const stop = new AbortController();
    await once(server.listen({ port: 0, host: loopback, signal: stop.signal }), "listening");
    const code = await fetch(`http://${loopback}:${(server.address() as net.AddressInfo).port}`).catch(({ cause }) => cause.code);
    stop.abort();
    return [code, server.listening];
  },
  "an agent for https may be made and never used": ({ require }) =>
    new (require<typeof https>("node:https").Agent)({ maxSockets: 3 }).maxSockets,
  async "Web Crypto signs, verifies, encrypts and rejects"({ crypto: { subtle } }) {
    const data = Buffer.from("token");
    const key = await subtle.importKey("raw", data, { name: "HMAC", hash: "SHA-256" }, false, ["sign", "verify"]);
    const signature = await subtle.sign("HMAC", key, data);
    const secret = await subtle.generateKey({ name: "AES-GCM", length: 128 }, false, ["encrypt", "decrypt"]);
    const how = { name: "AES-GCM", iv: Buffer.alloc(12) };
    return [
      Buffer.from(signature).toString("hex"),
      key.algorithm.name,
      await subtle.verify("HMAC", key, signature, data),
      String(Buffer.from(await subtle.decrypt(how, secret, await subtle.encrypt(how, secret, data)))),
      await subtle.exportKey("raw", key).catch((error: Error) => error.name),
    ];
  },
  async "a BroadcastChannel sends copies to the other open channels of its name"({ globalThis: own, require }) {
    const Channel = own["BroadcastChannel"] as typeof threads.BroadcastChannel;
    const channels = ["a", "a", "a", "b", "a"].map((name) => new Channel(name));
    const heard = channels.map((channel) => {
      const all: unknown[] = [];
      channel.onmessage = (event) => all.push(Object(event).data);
      return all;
    });
    const last = (channel: unknown) =>
      new Promise((resolve) =>
        (channel as EventTarget).addEventListener("message", (event) => Object(event).data === 2 && resolve(0)),
      );
    const sent = { n: 1 };
    channels[0]!.postMessage(sent);
    sent.n = 0;
    channels[0]!.postMessage(2);
    channels[4]!.close();
    const early = heard.flat().length;
    await Promise.all([last(channels[1]), last(channels[2])]);
    for (const channel of channels) channel.close();
    const errors = [await codeOf(() => channels[0]!.postMessage(1)), await codeOf(() => Reflect.construct(Channel, []))];
    const isExported = require<typeof threads>("node:worker_threads").BroadcastChannel === Channel;
    return [early, heard.slice(0, 4), heard[1]![0] === heard[2]![0], channels[3]!.name, errors, isExported];
  },
  async "fetch sends a Blob, an empty one, and a form with a file"({ require, fetch }) {
    const server = require<typeof http>("node:http").createServer((request, response) => request.pipe(response));
    const url = `http://${loopback}:${await listen(server)}`;
    const form = new FormData();
    form.set("file", new Blob(["contents"]));
    const echoes: string[] = [];
    for (const body of [new Blob(["a", new Blob(["b"]), "c"]), new Blob([]), form])
      echoes.push(await (await fetch(url, { method: "POST", body })).text());
    server.close().closeAllConnections();
    return [echoes[0], echoes[1], echoes[2]!.includes("\r\n\r\ncontents\r\n")];
  },
  "channels have Node's interface": ({ globalThis: own, require }) => useChannels(own, require("node:worker_threads")),
  "AbortSignal is a class": ({ AbortSignal }) => [typeof AbortSignal, AbortSignal.abort() instanceof AbortSignal],
};

describe("as in Node", () => {
  it.each(Object.entries(probes))("%s", (_, probe) => expectAsInNode(probe));
});

describe("on every machine", () => {
  it("a new File has the simulated time", async () => {
    const probe: Probe = (own) => {
      const form = new FormData();
      form.set("file", new Blob([]));
      const files = [new File([], "a"), form.get("file") as File, new (process.getBuiltinModule("node:buffer").File)([], "b")];
      return [...files.map((file) => file.lastModified - own.Date.now()), files[0]!.constructor === File];
    };
    expect(await hostedResult(probe)).toBe("[0,0,0,true]");
  });

  it("a form has the same boundary in every run", async () => {
    const probe: Probe = async ({ require, fetch }) => {
      const server = require<typeof http>("node:http").createServer((request, response) =>
        request.pipe(response.setHeader("content-type", request.headers["content-type"]!)),
      );
      const body = new FormData();
      body.set("file", new Blob(["contents"]));
      const echo = await fetch(`http://${loopback}:${await listen(server)}`, { method: "POST", body });
      const form = await echo.formData();
      server.close().closeAllConnections();
      return [echo.headers.get("content-type"), await (form.get("file") as Blob).text()];
    };
    const first = await hostedResult(probe);
    expect(first).toMatch(/boundary=----formdata.*"contents"/);
    expect(await hostedResult(probe)).toEqual(first);
  });

  afterEach(() => void vi.unstubAllEnvs());

  it("local time is UTC", async () => {
    const probe: Probe = ({ Date: OwnDate, globalThis: own }) => {
      const date = new OwnDate(2026, 5, 1, 12);
      date.setHours(13);
      const format = new (own["Intl"] as typeof Intl).DateTimeFormat();
      return [date, date.getHours(), `${date}`, new OwnDate("2026-06-01T12:00"), OwnDate.parse("June 1, 2026"), format.format()];
    };
    vi.stubEnv("TZ", "Asia/Tokyo");
    expect(new Date(0).getHours()).toBe(9);
    expect(JSON.parse(await hostedResult(probe))).toEqual([
      "2026-06-01T13:00:00.000Z",
      13,
      "Mon Jun 01 2026 13:00:00 GMT+0000 (Coordinated Universal Time)",
      "2026-06-01T12:00:00.000Z",
      Date.UTC(2026, 5, 1),
      "1/12/2026",
    ]);
    expect(new Date(0).getHours()).toBe(9);
  });

  it("what a process adds to the classes of node:net and node:http stays its own", async () => {
    const probe: Probe = ({ require }) => {
      const { Agent, ClientRequest, IncomingMessage, ServerResponse } = require<typeof http>("node:http");
      const types = [Agent, ClientRequest, IncomingMessage, ServerResponse, require<typeof net>("node:net").Socket];
      const found = types.map(({ prototype }) => "marked" in prototype);
      for (const { prototype } of types) Reflect.set(prototype, "marked", true);
      // The class above is the one that all processes share.
      return [...found, ...types.map(({ prototype }) => "marked" in Object.getPrototypeOf(prototype))];
    };
    for (const seed of [1, 2]) expect(JSON.parse(await hostedResult(probe, seed))).toEqual(Array(10).fill(false));
  });

  it("Temporal and UUIDs of version 7, where Node has them, read the simulated clock", async () => {
    const probe: Probe = ({ Date: OwnDate, globalThis: own, require }) => {
      const uuid: string | undefined = Object(require("node:crypto")).randomUUIDv7?.();
      const times = [
        Object(own["Temporal"]).Now?.instant().epochMilliseconds,
        uuid && Number.parseInt(uuid.replace("-", "").slice(0, 12), 16),
      ];
      return times.map((ms) => (ms ?? OwnDate.now()) - OwnDate.now());
    };
    expect(await hostedResult(probe)).toBe("[0,0]");
  });

  it("a generated key follows from the seed", async () => {
    const probe: Probe = async ({ crypto: { subtle } }) =>
      subtle.exportKey("jwk", await subtle.generateKey({ name: "HMAC", hash: "SHA-256" }, true, ["sign"]));
    expect(await hostedResult(probe, 1)).toBe(await hostedResult(probe, 1));
    expect(await hostedResult(probe, 1)).not.toBe(await hostedResult(probe, 2));
  });

  it("a key exchange, which would draw real randomness, is refused", async () => {
    const probe: Probe = ({ require }) => require<typeof nodeCrypto>("node:crypto").createECDH("prime256v1").generateKeys();
    expect(await hostedResult(probe)).toContain("generateKeys needs real randomness");
  });
});
