/** Arguments, addresses, classes, headers and time-outs are those of Node, which runs each program too. */

import type * as consoles from "node:console";
import type * as files from "node:fs";
import type * as web from "node:http";
import type * as sockets from "node:net";
import { Writable } from "node:stream";
import type * as compression from "node:zlib";
import { it } from "vitest";
import { codeOf, expectAsInNode } from "../testing/twin.ts";

it("fs refuses wrong arguments at once, and knows links, /dev/null and the empty path", () =>
  expectAsInNode(async ({ require }, folder) => {
    const fs = require<typeof files>("node:fs");
    const fd = fs.openSync(`${folder}/a`, "w+");
    fs.linkSync(`${folder}/a`, `${folder}/b`);
    fs.fchmodSync(fd, 0o600);
    const wrong = [
      () => fs.writeSync(fd, Buffer.from("abc"), 100),
      () => fs.readSync(fd, Buffer.alloc(2), 0, 3, 0),
      () => fs.unlink(5 as never, () => {}),
      () => fs.readFile(`${folder}/a\0`, () => {}),
      () => fs.readFileSync(`${folder}/a`, "utf9" as never),
      () => fs.closeSync(-1),
      () => fs.statSync(""),
      () => fs.writeFileSync("/dev/null", "x"),
    ];
    const codes = await Promise.all(wrong.map(codeOf));
    fs.closeSync(fd);
    const { nlink, mode } = fs.statSync(`${folder}/a`);
    return [codes, nlink, mode, fs.existsSync("")];
  }));

it("fs writes at the current position if the given one is not a whole number", () =>
  expectAsInNode(async ({ require }, folder) => {
    const fs = require<typeof files>("node:fs");
    const fd = fs.openSync(`${folder}/a`, "w+");
    fs.writeSync(fd, "abcd");
    for (const position of [1.5, Number.NaN]) fs.writeSync(fd, "x", position);
    fs.closeSync(fd);
    return fs.readFileSync(`${folder}/a`, "utf8");
  }));

it("a slow request is answered with 408, and a quick one with Node's headers in Node's order", () =>
  expectAsInNode(async ({ require }) => {
    const [http, net] = [require<typeof web>("node:http"), require<typeof sockets>("node:net")];
    const options = { requestTimeout: 1_000, headersTimeout: 1_000, connectionsCheckingInterval: 20 };
    const server = http.createServer(options, (request, response) => {
      request.resume().on("end", () => response.writeHead(200, ["A", "1", "A", "2"]).end(request.socket.remoteAddress));
    });
    await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
    const ask = async (body: string): Promise<string> => {
      const socket = net.connect((server.address() as sockets.AddressInfo).port, "127.0.0.1");
      socket.write(`POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: 2\r\n\r\n${body}`);
      return (await socket.toArray()).join("").replace(/Date: .*/, "Date");
    };
    const responses = [await ask("xy"), await ask("x")];
    server.close();
    return [responses, server instanceof net.Server, await codeOf(() => net.createServer().listen(70_000))];
  }));

it("the promises that a socket's last data settles run before it closes", () =>
  expectAsInNode(async ({ require, setTimeout }) => {
    const net = require<typeof sockets>("node:net");
    const server = net.createServer((socket) => socket.end("last"));
    await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
    const socket = net.connect((server.address() as sockets.AddressInfo).port, "127.0.0.1");
    const events: string[] = [];
    const closed = new Promise((done) => socket.on("close", () => done(events.push("close"))));
    await new Promise((done) => setTimeout(done, 100));
    await new Promise((done) => socket.on("data", done));
    for (let i = 0; i < 10; i++) await undefined;
    events.push("continued");
    await closed;
    server.close();
    return events;
  }));

it("the promises that a socket's last data settles run before it reports a reset", () =>
  expectAsInNode(async ({ require, setTimeout }) => {
    const net = require<typeof sockets>("node:net");
    const server = net.createServer({ pauseOnConnect: true });
    await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
    const client = net.connect((server.address() as sockets.AddressInfo).port, "127.0.0.1");
    const socket = await new Promise<sockets.Socket>((done) => server.on("connection", done));
    const events: string[] = [];
    const failed = new Promise((done) => socket.on("error", () => done(events.push("error"))).on("end", done));
    client.write("last");
    await new Promise((done) => setTimeout(done, 50));
    client.resetAndDestroy();
    await new Promise((done) => setTimeout(done, 50));
    await new Promise((done) => socket.on("data", done).resume());
    for (let i = 0; i < 10; i++) await undefined;
    events.push("continued");
    await failed;
    server.close();
    return events[0];
  }));

it("a timer is the `this` of its callback, a Console has its own stream, and the environment holds text", () =>
  expectAsInNode(async ({ require, setTimeout, process }) => {
    let text = "";
    const stream = new Writable({
      write(chunk, _encoding, done) {
        text += chunk;
        done();
      },
    });
    new (require<typeof consoles>("node:console").Console)(stream).log("line");
    Reflect.set(process.env, "SOME_PORT", 3000);
    const port = process.env["SOME_PORT"];
    delete process.env["SOME_PORT"];
    const isOwn = await new Promise((done) => {
      const timer = setTimeout(function (this: unknown) {
        done(this === timer);
      }, 1);
    });
    return [text, port, isOwn];
  }));

it.each(["refused", "destroyed"])("writes that wait for a connection fail when it is %s", (how) =>
  expectAsInNode(async ({ require }) => {
    const net = require<typeof sockets>("node:net");
    const server = net.createServer();
    await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
    const { port } = server.address() as sockets.AddressInfo;
    await new Promise((done) => server.close(done));
    const events: string[] = [];
    const note = (what: string) => (error?: unknown) => void events.push(`${what} ${(error as NodeJS.ErrnoException)?.code}`);
    const socket = net.connect(port, "127.0.0.1").on("error", note("error"));
    socket.write("a", note("first"));
    socket.write("b", note("second"));
    const ended = new Promise((done) => socket.end(() => done(note("end")())));
    if (how === "destroyed") socket.destroy();
    await ended;
    return events;
  }),
);

it.runIf(process.platform === "linux")("gzip writes the bytes that it writes on Linux, also in pieces", () =>
  expectAsInNode(async ({ require }) => {
    const zlib = require<typeof compression>("node:zlib");
    const stream = zlib.createGzip({ chunkSize: 64, level: 0 });
    const pieces = stream.toArray();
    await new Promise((done) => stream.write("a".repeat(200), done));
    stream.end("b".repeat(200));
    return [Buffer.concat(await pieces), zlib.gzipSync("a"), zlib.gzipSync("a", { info: true }).buffer];
  }),
);
