/** What the network clients of pages and roles do under faults, which the probes in Chromium and Node.js cannot have. */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type PageRun, runPage } from "../testing/pages.ts";

const server = `
  import { createServer } from "node:http";
  import { createHash } from "node:crypto";
  import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from "node:zlib";
  const packers = { gzip: gzipSync, deflate: deflateSync, raw: deflateRawSync, br: brotliCompressSync, broken: (text) => text };
  createServer((request, response) => {
    const [, path, more] = request.url.split("/");
    const { referer = "-", origin = "-", authorization = "-", "sec-fetch-site": site } = request.headers;
    request.on("error", () => {}).resume();
    if (request.method === "POST") console.log("stores", path);
    if (path === "crash") request.socket.resetAndDestroy();
    else if (path === "stream") response.write("data");
    else if (path === "late") setTimeout(() => response.end("late"), Number(more));
    else if (path === "packed") response.setHeader("content-encoding", { raw: "deflate", broken: "gzip" }[more] ?? more).end(packers[more]("plain"));
    else if (path === "large") response.end("x".repeat(8e6), () => console.log("sent"));
    else if (path === "away") response.writeHead(302, { location: "http://server:3000/" }).end();
    else if (path === "moved") response.writeHead(308, { location: "/new" }).end();
    else if (path === "hint") response.setHeader("connection", "keep-alive").setHeader("keep-alive", "timeout=" + more).end(String(request.socket.remotePort));
    else if (path === "port") response.setHeader("connection", "keep-alive").end(String(request.socket.remotePort));
    else response.end([referer, origin, site, authorization].join(" "));
  }).on("upgrade", (request, socket) => {
    const accept = createHash("sha1").update(request.headers["sec-websocket-key"] + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").digest("base64");
    socket.on("error", () => {});
    socket.write("HTTP/1.1 101 OK\\r\\nUpgrade: websocket\\r\\nConnection: Upgrade\\r\\nSec-WebSocket-Protocol: a\\r\\nSec-WebSocket-Accept: " + accept + "\\r\\n\\r\\n");
    if (request.url === "/bye") socket.write(Buffer.from([0x88, 2, 0x03, 0xf4]));
    console.log("socket", request.headers.authorization);
  }).listen(3000);`;

const start = `const { log } = console;
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
  const text = (...args) => fetch(...args).then((response) => response.text()).catch((error) => error.cause?.code ?? error.message);
  setInterval(() => {}, 1e6);
  await sleep(100);`;

const roles = { page: {}, role: { page: undefined, entry: "./page.js" } };

/** Runs `code` for so many seconds, with the timeouts of Linux. */
function run(code: string, seconds: number, { faults = [], ...more }: Partial<PageRun> = {}) {
  const last = { pause: "server", at: `${seconds}s`, for: "1ms" };
  const scenario = { network: { "stream-timeout": "15m" } };
  return runPage({ page: `${start} ${code}`, server, forMs: seconds * 1_000, faults: [...faults, last], scenario, ...more });
}

const inSeconds = (line: string): string => line.replace(/^\d+/, (ms) => `${Math.floor(Number(ms) / 1_000)} s:`);

describe("TCP keep-alive", () => {
  it.each([
    ["page", "45 s: 1006"],
    ["role", "60 s: 1006"],
  ] as const)("closes the idle WebSocket of a %s that the server has forgotten", async (kind, expected) => {
    const code = `new WebSocket("ws://server:3000", "a").onclose = ({ code }) => log(code);`;
    const { timed } = await run(code, 70, { role: roles[kind], faults: [{ "power-cut": "server", at: "1s", for: "1s" }] });
    expect(timed("tab").map(inSeconds)).toEqual([expected]);
  });

  it.each(["page", "role"] as const)("lets the waiting fetch of a %s outlast a partition of 30 s", async (kind) => {
    const code = `await text("http://server:3000/"); log(await text("http://server:3000/late/40000"));`;
    const { lines } = await run(code, 45, { role: roles[kind], faults: [{ partition: "server", at: "1s", for: "30s" }] });
    expect(lines("tab")).toEqual(["late"]);
  });
});

describe("a role", () => {
  it("may add members of any name to its sockets", async () => {
    const own = `import { createServer } from "node:net";
      createServer((socket) => {
        for (const name of ["accepted", "peerNode", "hostName"]) if (name in socket) console.log("has", name);
        Object.assign(socket, { idle: true, connection: {}, waiting: 0, send: (text) => socket.write(text, () => socket.destroy()) });
        socket.on("error", (error) => console.log(error.message)).send("hello");
      }).listen(3000);`;
    const code = `const { connect } = await import("node:net"); for await (const data of connect(3000, "server")) log(String(data)); log("end");`;
    const { lines } = await run(code, 1, { role: roles.role, server: own });
    expect([lines("tab"), lines("server")]).toEqual([["hello", "end"], []]);
  });

  it("connects for only 10 s", async () => {
    const code = `new WebSocket("ws://server:3000").onerror = ({ error }) => log(error.code); log(await text("http://server:3000/"));`;
    const { timed } = await run(code, 20, { role: roles.role, faults: [{ partition: "server", at: "10ms", for: "15s" }] });
    expect(timed("tab").map(inSeconds)).toEqual(Array(2).fill("10 s: UND_ERR_CONNECT_TIMEOUT"));
  });

  it("uses a connection again for only 4 s", async () => {
    const code = `const port = () => text("http://server:3000/port"); let last = await port();
      for (const ms of [3800, 4200]) { await sleep(ms); log(last === (last = await port())); }`;
    expect((await run(code, 10, { role: roles.role })).lines("tab")).toEqual(["true", "false"]);
  });

  it.each([
    [5, 2_800, 3_200],
    [65, 62_800, 63_200],
  ])("uses a connection again for 2 s less than a stated timeout of %i s", async (seconds, ...pauses) => {
    const code = `const port = () => text("http://server:3000/hint/${seconds}"); let last = await port();
      for (const ms of [${pauses}]) { await sleep(ms); log(last === (last = await port())); }`;
    const patient = server.replace(".listen(3000);", ".listen(3000).keepAliveTimeout = 0;");
    expect((await run(code, 2 * seconds, { role: roles.role, server: patient })).lines("tab")).toEqual(["true", "false"]);
  });

  it("may give a WebSocket headers", async () => {
    const code = `const socket = new WebSocket("ws://server:3000", { protocols: ["a"], headers: [["Authorization", "me"]] });
      socket.onopen = () => log(socket.protocol);`;
    const { lines } = await run(code, 1, { role: roles.role });
    expect([lines("tab"), lines("server")]).toEqual([["a"], ["socket me"]]);
  });
});

describe("a page's WebSocket", () => {
  // Chromium 156 fired the same event after 2.1 s.
  it("closes although the server keeps the connection open after its close frame", async () => {
    const code = `new WebSocket("ws://server:3000/bye", "a").onclose = ({ code, wasClean }) => log(code, wasClean);`;
    expect((await run(code, 5)).timed("tab").map(inSeconds)).toEqual(["2 s: 1012 true"]);
  });

  it("is closing from the server's close frame on", async () => {
    const code = `const socket = new WebSocket("ws://server:3000/bye", "a"); await sleep(1000); log(socket.readyState);`;
    expect((await run(code, 2)).lines("tab")).toEqual(["2"]);
  });
});

describe("a page's Blob", () => {
  // In Chromium 156, the second read ended first in none of 30 tries with 100 kB, and in all with 10 MB.
  it.each([
    [1e5, ["first", "second"]],
    [1e7, ["second", "first"]],
  ])("of %i bytes is read in the order %s", async (bytes, order) => {
    const code = `new Blob([new Uint8Array(${bytes})]).arrayBuffer().then(() => log("first")); new Blob(["second"]).text().then(log);`;
    expect((await run(code, 1)).lines("tab")).toEqual(order);
  });

  it("is overtaken also when a Response reads it", async () => {
    const code = `for (const size of [8e6, 1]) new Response(new Blob([new Uint8Array(size)])).arrayBuffer().then((all) => log(all.byteLength));`;
    expect((await run(code, 1)).lines("tab")).toEqual(["1", "8000000"]);
  });
});

describe("a page's fetch", () => {
  it("follows the redirect of a beacon after the page has ended", async () => {
    const code = `addEventListener("pagehide", () => navigator.sendBeacon("/moved", "edit"));`;
    const { lines } = await run(code, 2, { faults: [{ terminate: "tab", at: "1s", for: "500ms" }] });
    expect(lines("server")).toEqual(["stores moved", "stores new"]);
  });

  it.each(["request", "request.clone().clone()", "new Request(request)"])(
    "of %s is aborted after a garbage collection",
    async (input) => {
      setFlagsFromString("--expose-gc");
      vi.stubGlobal("collectGarbage", runInNewContext("gc"));
      onTestFinished(() => void vi.unstubAllGlobals());
      const code = `const controller = new AbortController();
      const send = (request) => fetch(${input});
      const reading = (await send(new Request("/stream", { signal: controller.signal }))).text();
      for (let i = 0; i < 2; i++) { await sleep(10); collectGarbage(); }
      controller.abort();
      log(await reading.catch((error) => error.name));`;
      expect((await run(code, 1)).lines("tab")).toEqual(["AbortError"]);
    },
  );

  it("resends a request only if its connection was reused, and states that", async () => {
    const code = `const post = () => text("/crash", { method: "POST" }); log(await post()); await text("/"); log(await post());`;
    const { lines, run: result } = await run(code, 1);
    expect(lines("tab")).toEqual(["Failed to fetch", "Failed to fetch"]);
    expect(lines("server")).toHaveLength(3);
    expect(result.trace.filter((record) => record.kind === "fact" && record.name === "request-resend")).toHaveLength(1);
  });

  it("shares six connections among the tabs of a profile, until a tab ends", async () => {
    const code = `if (process.env.HOSTNAME === "tab1" && !sessionStorage.getItem("loaded")) for (let i = 0; i < 6; i++) fetch("/stream");
      sessionStorage.setItem("loaded", "yes");
      await sleep(1000);
      if (process.env.HOSTNAME !== "tab1") log((await fetch("/")).status);`;
    const { timed } = await run(code, 5, {
      role: { profiles: 2, tabs: 2, url: "http://server:3000/" },
      faults: [{ kill: "tab1", at: "3s", for: "1s" }],
    });
    expect([...timed("tab2"), ...timed("tab3")].map(inSeconds)).toEqual(["3 s: 200", "1 s: 200"]);
  });

  it("decompresses a body", async () => {
    const { lines } = await run(
      `for (const how of ["gzip", "deflate", "raw", "br", "broken"]) log(await text("/packed/" + how));`,
      1,
    );
    expect(lines("tab")).toEqual([...Array(4).fill("plain"), "Failed to fetch"]);
  });

  it("stops reading a large body until the page does", async () => {
    const code = `const response = await fetch("/large"); await sleep(3000); log((await response.arrayBuffer()).byteLength);`;
    const { lines, timed } = await run(code, 5);
    expect([lines("tab"), timed("server").map(inSeconds)]).toEqual([["8000000"], ["3 s: sent"]]);
  });

  it("tells another origin only the page's origin", async () => {
    const headers = `{ headers: { authorization: "me", referer: "forged" } }`;
    const code = `log(await text("/", ${headers})); log(await text("/away", ${headers})); log(await text("/", { referrerPolicy: "no-referrer" }));`;
    const { lines } = await run(code, 1, { role: { url: "http://server/notes?open=1#top" } });
    expect(lines("tab")).toEqual([
      "http://server/notes?open=1 - same-origin me",
      "http://server/ http://server same-site -",
      "- - same-origin -",
    ]);
  });
});
