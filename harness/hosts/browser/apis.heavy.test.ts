import { describe, expect, it, onTestFinished, vi } from "vitest";
import { runPage, runPages } from "./testing/pages.ts";

const helpers = `
  const tab = process.env.HOSTNAME;
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
  const log = console.log;
`;

describe("what tabs share", () => {
  it("is shared within a profile only", async () => {
    const page = `${helpers}
      const channel = new BroadcastChannel("c");
      channel.onmessage = ({ data }) => log("message", data.get(1));
      window.onstorage = (event) => log(event.key, event.oldValue, event.newValue, event.storageArea === localStorage);
      await sleep(100);
      if (tab === "tab1") { localStorage.a = 1; sessionStorage.b = 2; document.cookie = "c=3"; await sleep(50); channel.postMessage(new Map([[1, "x"]])); }
      await sleep(200);
      log(JSON.stringify([localStorage, sessionStorage]), document.cookie);`;
    const { lines } = await runPage({ page, role: { profiles: 2, tabs: 2 } });
    expect(lines("tab1")).toEqual(['[{"a":"1"},{"b":"2"}] c=3']);
    expect(lines("tab2")).toEqual(["a null 1 true", "message x", '[{"a":"1"},{}] c=3']);
    expect(lines("tab3")).toEqual(["[{},{}] "]);
  });

  it("loses updates of localStorage under a lock, but all copies agree in the end", async () => {
    const page = `${helpers}
      await sleep(100 - performance.now());
      for (let i = 0; i < 40; i++) await navigator.locks.request("n", () => { localStorage.n = Number(localStorage.n ?? 0) + 1; });
      await sleep(1000);
      log(localStorage.n);`;
    const counts = (await runPages({ page, role: { tabs: 2 }, seeds: 4 })).map(({ lines }) => {
      expect(lines("tab1")).toEqual(lines("tab2"));
      return Number(lines("tab1")[0]);
    });
    expect(Math.min(...counts)).toBeLessThan(80);
    expect(Math.min(...counts)).toBeGreaterThan(40);
  });

  it("passes a lock on when its holder is killed", async () => {
    const page = `${helpers} await sleep(tab === "tab1" ? 0 : 100); navigator.locks.request("leader", () => { log("leads"); return new Promise(() => {}); });`;
    const faults = [{ kill: "tab1", between: "handlers", at: "1s", for: "100ms" }];
    const { timed } = await runPage({ page, role: { tabs: 2 }, faults });
    expect([timed("tab1").length, timed("tab2")]).toEqual([1, [expect.stringMatching(/^100\d leads/)]]);
  });

  it("has the options of Web Locks", async () => {
    const page = `${helpers}
      const { locks } = navigator;
      const forever = (lock) => { log(lock.mode); return new Promise(() => {}); };
      for (const _ of "ab") locks.request("l", { mode: "shared" }, forever).catch((error) => log("held:", error.name));
      log(await locks.request("l", { ifAvailable: true }, (lock) => lock));
      await locks.request("l", { signal: AbortSignal.timeout(50) }, forever).catch((error) => log(error.name));
      log((await locks.query()).held.length);
      log(await locks.request("l", { steal: true }, () => "stolen"));
      await locks.request("-l", () => {}).catch((error) => log(error.name));`;
    expect((await runPage({ page })).lines("tab")).toEqual([
      ...["shared", "shared", "null", "TimeoutError", "2"],
      ...["held: AbortError", "held: AbortError", "stolen", "NotSupportedError"],
    ]);
  });
});

describe("one page", () => {
  it("has a window of its own, and nothing of Node.js", async () => {
    const page = `${helpers}
      log(typeof process, typeof Buffer, typeof setImmediate, "process" in self, window === globalThis, typeof setTimeout(() => {}));
      window.mine = tab;
      const original = fetch;
      window.fetch = () => "patched";
      await sleep(100);
      log(mine, fetch(), original === fetch, import.meta.env.MODE, process.env.LEVEL, location.href);`;
    const { lines } = await runPage({ page, role: { tabs: 2, env: { LEVEL: "3" } } });
    for (const tab of ["tab1", "tab2"])
      expect(lines(tab)).toEqual([
        "undefined undefined undefined false true number",
        `${tab} patched false production 3 https://app.test/`,
      ]);
  });

  it("queues the messages of a port until it starts, and transfers ports", async () => {
    const page = `${helpers}
      const [outer, inner] = [new MessageChannel(), new MessageChannel()];
      outer.port1.postMessage({ port: inner.port2 }, [inner.port2]);
      inner.port1.postMessage("hello");
      await sleep(10);
      outer.port2.onmessage = ({ data, ports }) => { log(data.port === ports[0]); data.port.onmessage = (event) => log(event.data); };`;
    expect((await runPage({ page })).lines("tab")).toEqual(["true", "hello"]);
  });

  it("gets no warning of Node.js for many listeners", async () => {
    const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    const page = `const { signal } = new AbortController();
      for (let i = 0; i < 20; i++) signal.addEventListener("abort", () => i);
      console.log("done");`;
    expect((await runPage({ page })).lines("tab")).toEqual(["done"]);
    expect(warn).not.toHaveBeenCalled();
  });

  it("does not stop the clock by polling", async () => {
    const page = `const { port1, port2 } = new MessageChannel();
      let isDone = false;
      setTimeout(() => { isDone = true; console.log("done"); }, 20);
      port2.onmessage = () => isDone || port1.postMessage(0);
      port1.postMessage(0);`;
    expect((await runPage({ page })).lines("tab")).toEqual(["done"]);
  });

  it("is resolved as a bundler for browsers does it", async () => {
    const pack = (name: string, manifest: object, files: Record<string, string>) =>
      Object.entries({ "package.json": JSON.stringify({ name, ...manifest }), ...files }).map(([file, text]) => [
        `node_modules/${name}/${file}`,
        text,
      ]);
    const says = (word: string): string => `module.exports = "${word}";`;
    const files = Object.fromEntries([
      ...pack("a", { exports: { node: "./n.js", browser: "./b.js" } }, { "n.js": says("node"), "b.js": says("condition") }),
      ...pack("b", { main: "n.js", browser: "b.js" }, { "n.js": says("node"), "b.js": says("field") }),
      ...pack("c", { main: "n.js", module: "m.js" }, { "n.js": says("node"), "m.js": 'export default "module";' }),
      ...pack(
        "d",
        { browser: { "./n.js": "./b.js", fs: false } },
        {
          "index.js": 'module.exports = require("./n") + JSON.stringify(require("fs"));',
          "n.js": says("node"),
          "b.js": says("map"),
        },
      ),
      ...pack("events", {}, { "index.js": says("polyfill") }),
      ...pack("e", {}, { "index.js": 'try { require("crypto"); } catch { module.exports = "absent"; }' }),
      ["style.css", "a { color: red }"],
    ]);
    const names = ["a", "b", "c", "d", "events", "e"];
    const page = `import "./style.css";\n${names.map((name) => `import ${name} from "${name}";\n`).join("")}console.log(${names});`;
    expect((await runPage({ page, files })).lines("tab")).toEqual(["condition field module map{} polyfill absent"]);
    await expect(runPage({ page: 'import "node:fs";' })).rejects.toThrow(/page.js:1:8: .*a page has no modules of Node.js/);
  });

  it("imports WebAssembly, with an instance for each tab", async () => {
    // Every byte is below 128, so the text is the file. `next` adds the import `step` to a global variable, and returns that.
    const section = (id: number, body: string): string => String.fromCharCode(id, body.length) + body;
    const wasm = [
      "\0asm\x01\0\0\0",
      section(1, "\x01\x60\0\x01\x7f"),
      section(2, "\x01\x09./host.js\x04step\0\0"),
      section(3, "\x01\0"),
      section(6, "\x01\x7f\x01\x41\0\x0b"),
      section(7, "\x01\x04next\0\x01"),
      section(10, "\x01\x0b\0\x23\0\x10\0\x6a\x24\0\x23\0\x0b"),
    ].join("");
    const page = 'import * as wasm from "./counter.wasm";\nconsole.log(wasm.next(), wasm.next());';
    const files = { "counter.wasm": wasm, "host.js": "export const step = () => 3;" };
    const { lines } = await runPage({ page, files, role: { tabs: 2 } });
    expect([lines("tab1"), lines("tab2")]).toEqual([["3 6"], ["3 6"]]);
    await expect(runPage({ page, files: { "counter.wasm": "<html>" } })).rejects.toThrow(/counter.wasm: .*not valid WebAssembly/);
  });

  it.each([
    [{ tabs: 0 }, "expected a whole number above 0 as `tabs`, found 0"],
    [{ profiles: 11, tabs: 10 }, "at most 100 tabs in all, found 110"],
    [{ nodes: 2 }, "the unknown field `nodes`; expected one of page, profiles, tabs"],
    [{ url: "/app" }, "expected an http or https URL"],
    [{ page: [] }, "expected a script or an HTML file as `page`"],
    [{ page: "./other.js" }, "there is no such file"],
  ])("refuses the role %j", async (role, message) => {
    await expect(runPage({ page: "", role })).rejects.toThrow(message);
  });
});

describe("the network", () => {
  const server = `
    import { createServer } from "node:http";
    import { createHash } from "node:crypto";
    createServer(async (request, response) => {
      const { url, headers } = request;
      let body = "";
      for await (const chunk of request) body += chunk;
      if (body !== "") console.log(url, body);
      if (url === "/login") return response.writeHead(302, { "set-cookie": ["id=7; HttpOnly", "theme=dark"], location: "/me" }).end();
      if (url !== "/events") return response.end(headers.cookie ?? "nobody");
      response.writeHead(200, { "content-type": "text/event-stream" }).write("retry: 100\\nid: 1\\ndata: after " + headers["last-event-id"] + "\\n\\n");
      setTimeout(() => response.end("event: bye\\ndata: a\\ndata: b\\n\\n"), 200);
    }).on("upgrade", (request, socket) => {
      const accept = createHash("sha1").update(request.headers["sec-websocket-key"] + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").digest("base64");
      socket.on("error", () => {}).on("data", (frame) => console.log("frame", frame[0] & 15));
      socket.write("HTTP/1.1 101 OK\\r\\nUpgrade: websocket\\r\\nConnection: Upgrade\\r\\nSec-WebSocket-Accept: " + accept + "\\r\\n\\r\\n");
      socket.write(Buffer.from([0x81, 1, 97, 0x82, 1, 98]));
    }).listen(3000);`;
  const start = `${helpers} await sleep(50);`;

  it("has relative URLs and the profile's cookies", async () => {
    const page = `${start}
      const text = async (...args) => (await fetch(...args)).text();
      if (tab === "tab1") log(await text(new Request("/login")));
      await sleep(500);
      log(await text("me"), "|", await text("/me", { credentials: "omit" }), "|", await text("/me", { keepalive: true }), "|", document.cookie);`;
    const { lines } = await runPage({ page, server, role: { profiles: 2, tabs: 2 } });
    expect(lines("tab1")[0]).toBe("id=7; theme=dark");
    expect(lines("tab2")).toEqual(["id=7; theme=dark | nobody | id=7; theme=dark | theme=dark"]);
    expect(lines("tab3")).toEqual(["nobody | nobody | nobody | "]);
  });

  it("streams events, and resumes them", async () => {
    const page = `${start}
      const source = new EventSource("/events");
      source.onmessage = ({ data }) => { log(data); if (data === "after 1") source.close(); };
      source.addEventListener("bye", ({ data, lastEventId }) => log(JSON.stringify(data), lastEventId));
      source.onerror = () => log("error", source.readyState);`;
    expect((await runPage({ page, server })).lines("tab")).toEqual(["after undefined", '"a\\nb" 1', "error 0", "after 1"]);
  });

  const socket = `${start}
    const socket = new WebSocket("ws://server:3000");
    socket.onmessage = async ({ data }) => log(typeof data === "string" ? data : "blob " + (await data.text()));
    socket.onclose = ({ code, wasClean }) => log("closed", code, wasClean);
    for (const type of ["online", "offline"]) addEventListener(type, () => log(type, navigator.onLine));`;

  it("breaks at once when the browser notices that it is offline, and hangs when it does not", async () => {
    const page = `${socket} await sleep(700); await fetch("/me").then(() => log("fetched"), (error) => log(String(error)));`;
    const under = async (fault: string) =>
      (await runPage({ page, server, role: { tabs: 2 }, faults: [{ [fault]: "profile1", at: "500ms", for: "1s" }] })).lines(
        "tab2",
      );
    expect(await under("offline")).toEqual([
      "a",
      "blob b",
      "offline false",
      "closed 1006 false",
      "TypeError: Failed to fetch",
      "online true",
    ]);
    expect(await under("partition")).toEqual(["a", "blob b", "fetched"]);
  });

  it("lets only beacons, keepalive and open sockets outlive pagehide", async () => {
    const page = `${socket} addEventListener("pagehide", () => {
      fetch("/plain", { method: "POST", body: "lost" });
      fetch("/kept", { method: "POST", body: "keepalive", keepalive: true });
      navigator.sendBeacon("/kept", new Blob(["beacon"]));
      socket.send("bye");
    });`;
    const { lines } = await runPage({ page, server, faults: [{ terminate: "tab", at: "500ms", for: "1ms" }] });
    expect(lines("server")).toEqual(expect.arrayContaining(["/kept keepalive", "/kept beacon", "frame 1"]));
    expect(lines("server")).not.toContain("/plain lost");
  });
});
