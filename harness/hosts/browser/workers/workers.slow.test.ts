import { expect, test } from "vitest";
import { asDrawn, withProfileLanes } from "../../../report/servers/html/profiles.ts";
import { runPage, runPages } from "../testing/pages.ts";

const start = (file: string, options = '{ type: "module" }'): string =>
  `new Worker(new URL("./${file}", import.meta.url), ${options})`;
const factsOf = ({ run }: Awaited<ReturnType<typeof runPage>>): string[] =>
  run.trace.flatMap((record) =>
    record.kind === "fact" && record.page?.worker !== undefined ? [`${record.page.worker} ${record.page.text}`] : [],
  );

test("a worker has globals of its own, and none of a document", async () => {
  const { lines } = await runPage({
    page: `globalThis.ofPage = 1; const worker = ${start("worker.ts")};
      worker.onmessage = ({ data }) => console.log(data, typeof ofWorker, typeof importScripts); worker.postMessage("a");`,
    files: {
      "worker.ts": `import { twice } from "./twice.js"; (self as Scope).ofWorker = 2;
        onmessage = ({ data }) => postMessage([twice(data), ofWorker, typeof ofPage, typeof document, typeof localStorage, typeof window].join());`,
      "twice.js": "export const twice = (text) => text + text;",
    },
  });
  expect(lines("tab")).toEqual(["aa,2,undefined,undefined,undefined,undefined undefined undefined"]);
});

test("?worker, ?sharedworker, a file in public and importScripts are found", async () => {
  const { lines } = await runPage({
    page: `import Own from "./own.js?worker"; import Shared from "./shared.js?sharedworker";
      for (const port of [new Own({ name: "n" }), new Shared().port, new Worker("/classic.js")]) port.onmessage = ({ data }) => console.log(data);`,
    files: {
      "own.js": 'postMessage("own " + self.name); export {};',
      "shared.js": 'onconnect = ({ ports }) => ports[0].postMessage("shared");',
      "public/classic.js":
        'var base = 1; importScripts("lib.js"); setTimeout(() => postMessage("classic " + add(2) + limit + self.base));',
      "public/lib.js": "const limit = 7; function add(n) { return base++ + n; }",
    },
  });
  expect(lines("tab").sort()).toEqual(["classic 372", "own n", "shared"]);
});

test("an uncaught error of a worker names its source line", async () => {
  const { run } = await runPage({
    page: `${start("worker.ts")};`,
    files: { "worker.ts": "type Unused = 1;\n\nsetTimeout(() => (undefined as Unused).field);" },
  });
  const errors = run.trace.flatMap((record) => (record.kind === "fact" && record.name === "uncaught-error" ? [record.page] : []));
  expect(errors).toMatchObject([{ worker: "worker worker.ts", line: expect.stringMatching(/worker\.ts:3$/) }]);
});

test("an uncaught value that is not an Error is shown with its fields", async () => {
  const result = await runPage({
    page: `${start("worker.js")};`,
    files: {
      "worker.js":
        'const failure = { code: "full", detail: { table: "notes" } }; failure.self = failure; Promise.reject(failure);',
    },
  });
  expect(result.run.violation?.sentence).toContain("code: 'full', detail: { table: 'notes' }");
});

test("the seed decides how the tasks of two workers interleave", async () => {
  const results = await runPages({
    page: `for (const name of "ab") ${start("worker.js", "{ name }")}.onmessage = ({ data }) => console.log(data);`,
    files: { "worker.js": "postMessage(name);" },
    seeds: 8,
  });
  expect(new Set(results.map(({ lines }) => lines("tab").join("")))).toEqual(new Set(["ab", "ba"]));
});

const counting = {
  page: `const { port } = new SharedWorker(new URL("./shared.js", import.meta.url));
    port.onmessage = ({ data }) => console.log(data); setTimeout(() => port.postMessage(0), 1500);`,
  files: {
    "shared.js": `let echoes = 0; const socket = new WebSocket("ws://server:3000/");
      onconnect = ({ ports: [port] }) => { port.onmessage = () => fetch("http://server:3000/").then((r) => r.text()).then((text) => port.postMessage(text + " " + socket.readyState)); };`,
  },
  server: `import { createServer } from "node:http"; import { createHash } from "node:crypto"; let sockets = 0;
    createServer((_, response) => response.end("sockets " + sockets)).on("upgrade", ({ headers }, socket) => {
      const accept = createHash("sha1").update(headers["sec-websocket-key"] + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").digest("base64");
      sockets++; socket.on("error", () => {}).on("end", () => console.log("closed")).resume();
      socket.write("HTTP/1.1 101 OK\\r\\nUpgrade: websocket\\r\\nConnection: Upgrade\\r\\nSec-WebSocket-Accept: " + accept + "\\r\\n\\r\\n");
    }).listen(3000);`,
  role: { tabs: 2, url: "http://server:3000/" },
};

test.each(["close", "kill", "terminate"])(
  "a shared worker and its socket outlive the tab that has started it: %s",
  async (word) => {
    for (const [gone, other] of [
      ["tab1", "tab2"],
      ["tab2", "tab1"],
    ] as const) {
      const { lines } = await runPage({ ...counting, faults: [{ [word]: gone, at: "500ms", for: "2s" }] });
      expect([lines(other)[0], lines("server")]).toEqual(["sockets 1 1", []]);
    }
  },
);

/** It prints after 1.5 s, and when `slowServer` has responded. */
const busy = (name: string): string => `setTimeout(() => console.log("${name} timer"), 1500);
  fetch("http://server:3000/").then((response) => response.text()).then(() => console.log("${name} response"));`;
const slowServer =
  'import { createServer } from "node:http"; createServer((_, response) => setTimeout(() => response.end("late"), 1000)).listen(3000);';

test.each([
  ["shared", 'new SharedWorker("/other.js");'],
  ["service", 'navigator.serviceWorker.register("/other.js");'],
])("a pause of a tab stops its page and its dedicated worker, but not a %s worker", async (_, create) => {
  const { timed, run } = await runPage({
    page: `setTimeout(() => { ${create} new Worker("/own.js"); ${busy("page")} }, 200);`,
    files: { "public/own.js": busy("own"), "public/other.js": busy("other") },
    server: slowServer,
    faults: [{ pause: "tab", at: "500ms", for: "2500ms" }],
    forMs: 4_000,
  });
  const lines = timed("tab").map((line) => ({ ms: Number.parseInt(line, 10), text: line.replace(/^\d+ /, "") }));
  const between = (fromMs: number, toMs: number): string[] =>
    [...new Set(lines.flatMap(({ ms, text }) => (ms > fromMs && ms < toMs ? text : [])))].sort();
  expect(between(500, 3_000)).toEqual(["other response", "other timer"]);
  expect(between(2_999, 3_010)).toEqual(["own response", "own timer", "page response", "page timer"]);
  expect(run.verdict).toBe("valid");
});

test.each([
  ["tab", "nothing", false, "", "setInterval(() => {}, 100);"],
  ["tab", "a timer after its end", false, "setTimeout(() => {}, 1500);", ""],
  ["tab", "a timer", true, "setTimeout(() => {}, 700);", ""],
  ["tab", "a dedicated worker", true, 'new Worker("/own.js");', ""],
  [
    "tab",
    "a message",
    true,
    "port.onmessage = () => {};",
    "onconnect = ({ ports }) => setTimeout(() => ports[0].postMessage(0), 700);",
  ],
  ["tab", "a response", true, 'fetch("http://server:3000/");', ""],
  ["shared-worker", "nothing", false, "setInterval(() => {}, 100);", "setTimeout(() => {}, 1500);"],
  [
    "shared-worker",
    "a message",
    true,
    "setTimeout(() => port.postMessage(0), 700);",
    "onconnect = ({ ports }) => ports[0].start();",
  ],
])("a pause of %s with %s to hold back has an effect: %s", async (pause, _, hasEffect, page, shared) => {
  const { run } = await runPage({
    page: `const { port } = new SharedWorker("/other.js"); ${page}`,
    files: { "public/other.js": shared, "public/own.js": "setTimeout(() => {}, 700);" },
    server: slowServer,
    faults: [{ pause, at: "500ms", for: "800ms" }],
  });
  expect(Object.values(run.effects).some((count) => count > 0)).toBe(hasEffect);
});

test.each([
  ["100ms", ["starts"], 300],
  ["1s", ["starts", "is killed"], 1_200],
])("a kill for %s waits only that long for a worker", async (lasts, facts, endMs) => {
  const result = await runPage({
    page: 'setTimeout(() => navigator.serviceWorker.register("/sw.js"), 500);',
    files: { "public/sw.js": "" },
    faults: [{ kill: "service-worker", at: "200ms", for: lasts }],
  });
  const lives = factsOf(result).flatMap((text) => /starts|is killed/.exec(text) ?? []);
  expect(lives.slice(0, 2)).toEqual(facts);
  const end = result.run.trace.find((record) => record.kind === "fault" && record.fault === "kill" && record.phase === "end");
  expect(end?.atUs).toBe(endMs * 1_000);
});

test("a reload of a paused tab waits for the end of the pause, although its shared worker runs", async () => {
  const { timed } = await runPage({
    page: 'new SharedWorker("/other.js"); onpagehide = () => console.log("leaves");',
    files: { "public/other.js": "setInterval(() => {}, 100);" },
    faults: [
      { pause: "tab", at: "500ms", for: "1s" },
      { terminate: "tab", at: "700ms", for: "50ms" },
    ],
  });
  expect(timed("tab")).toEqual(["1500 leaves"]);
});

test("a shared worker ends with its last tab, and closes its socket", async () => {
  const faults = [
    { close: "tab1", at: "300ms", for: "2s" },
    { close: "tab2", at: "600ms", for: "200ms" },
  ];
  const result = await runPage({ ...counting, faults });
  expect([result.lines("tab2")[0], result.lines("server")]).toEqual(["sockets 2 1", ["closed"]]);
  expect(factsOf(result)).toEqual(
    ["starts", "ends, since no page uses it any more", "starts"].map((text) => `shared worker shared.js ${text}`),
  );
});

test.each([
  [
    "Atomics.wait(new Int32Array(new WebAssembly.Memory({ initial: 1, maximum: 1, shared: true }).buffer), 0, 0);",
    /needs Atomics\.wait \(.*worker\.js:1\)/,
  ],
  ["new SharedArrayBuffer(4);", /needs SharedArrayBuffer/],
  ['importScripts("https://cdn.example/a.js");', /needs the script https:\/\/cdn\.example\/a\.js/],
  ['import "not-installed";', /could not resolve "not-installed"/],
  ['importScripts("/lazy.js");', /a classic script imports "\.\/a\.js"/],
])("a run ends without a verdict for %s", async (script, message) => {
  const files = { "worker.js": script, "public/lazy.js": 'import("./a.js");' };
  const { run } = await runPage({ page: `${start("worker.js", "{}")};`, files });
  expect(run).toMatchObject({ verdict: "unknown", unknown: expect.stringMatching(message) });
});

const writing = {
  page: `${start("worker.js")}.onmessage = ({ data }) => console.log(data); setTimeout(() => console.log("page"), 500);`,
  files: {
    "worker.js": `const request = indexedDB.open("db"); request.onupgradeneeded = () => request.result.createObjectStore("s");
      const put = (n) => { const writing = request.result.transaction("s", "readwrite"); writing.objectStore("s").put(n, n);
        writing.oncomplete = () => { postMessage(n); if (n < 3) put(n + 1); }; };
      request.onsuccess = () => put(1);`,
  },
};
// The first commit is that of the upgrade.
const atThirdCommit = { when: { fact: "storage-commit", nth: 3 }, for: "1s" };

test.each([
  ["kill", ["1", "page"]],
  ["pause", ["1", "page", "2", "3"]],
])("%s hits only the worker, between a commit and its event", async (word, expected) => {
  const { lines } = await runPage({ ...writing, faults: [{ [word]: "worker", ...atThirdCommit }] });
  expect(lines("tab")).toEqual(expected);
});

test("a worker has a lane, and its commits are on that of the storage", async () => {
  const { trace } = (await runPage(writing)).run;
  const lanes = withProfileLanes([{ id: "tab", kind: "server", role: "tab" }], trace);
  expect(lanes.map(({ id }) => id)).toEqual(["tab", "tab's worker worker.js", "profile1"]);
  const drawn = trace.map(asDrawn).flatMap((record) => (record.kind === "fact" ? `${record.node}: ${record.name}` : []));
  expect(drawn).toContain("tab's worker worker.js: starts");
  expect(drawn).toContainEqual(expect.stringMatching(/^profile1: tab's worker worker\.js writes s/));
});

test.each([
  ["public/worker.js", '"/worker.js"', "sent undefined"],
  ["worker.js", 'new URL("./worker.js", import.meta.url)', "sent production"],
])("%s sees what its imported script declares, and process.env only outside public", async (file, url, line) => {
  const script = 'importScripts("/client.js"); try { send(process.env.NODE_ENV); } catch { send(undefined); }';
  const files = { [file]: script, "public/client.js": 'function send(mode) { postMessage("sent " + mode); }' };
  const { lines } = await runPage({ page: `new Worker(${url}).onmessage = ({ data }) => console.log(data);`, files });
  expect(lines("tab")).toEqual([line]);
});

test("an old worker imports the new script after an upgrade", async () => {
  const page = 'new Worker("/worker.js").onmessage = ({ data }) => console.log(data);';
  const worker = 'setInterval(() => { importScripts("/version.js"); postMessage(version); }, 1000);';
  const app = `import { defineApp } from "seedquake/app";
    export default defineApp({ roles: { tab: { page: "./page.js", tabs: 2 } }, operate: () => 0 });`;
  const files = {
    ...{ "public/worker.js": worker, "public/version.js": 'self.version = "new";' },
    ...{ "old/public/worker.js": `${worker} postMessage("old worker");`, "old/public/version.js": 'self.version = "old";' },
    ...{ "old/package.json": '{ "type": "module" }', "old/test.app.js": app, "old/page.js": page },
  };
  const scenario = { old: { app: "./old/test.app.js" } };
  const faults = [{ upgrade: ["tab1"], at: "1500ms" }];
  const { timed } = await runPage({ page, files, role: { tabs: 2 }, faults, forMs: 4_000, scenario });
  expect(timed("tab2").slice(0, 3).join()).toMatch(/^\d+ old worker,1\d{3} old,2\d{3} new$/);
});

test.each(['const later = () => import("./a.js");', 'const isTest = typeof process !== "undefined" && process.env.TEST;'])(
  "an imported script sees the variables of a worker with %s",
  async (line) => {
    const files = { "worker.js": `${line} var id = 7; importScripts("/client.js");`, "public/client.js": "postMessage(id);" };
    const { lines } = await runPage({ page: `${start("worker.js", "{}")}.onmessage = ({ data }) => console.log(data);`, files });
    expect(lines("tab")).toEqual(["7"]);
  },
);

test("a worker sees neither the globals of its page nor those of the server", async () => {
  const page = `window.isDebug = true; ${start("worker.js", "{}")}.onmessage = ({ data }) => console.log(isDebug, data);`;
  const reads = "for (const read of [() => isDebug, () => isVerbose])";
  const files = { "worker.js": `${reads} try { postMessage(read()); } catch (error) { postMessage(error.name); }` };
  const server = 'globalThis.isVerbose = true; (await import("node:http")).createServer().listen(80); console.log(isVerbose);';
  const { lines } = await runPage({ page, files, server });
  expect([...lines("server"), ...lines("tab")]).toEqual(["true", "true ReferenceError", "true ReferenceError"]);
});

test("a var hides what a worker only inherits", async () => {
  const files = { "worker.js": "var caches = 1, indexedDB = self.indexedDB; postMessage([caches, typeof indexedDB].join());" };
  const { lines } = await runPage({ page: `${start("worker.js", "{}")}.onmessage = ({ data }) => console.log(data);`, files });
  expect(lines("tab")).toEqual(["1,undefined"]);
});

test("a module of a worker cannot assign indexedDB, and an error names a global as the page does", async () => {
  const files = { "worker.js": "export {}; try { indexedDB = null; } catch (error) { postMessage(error.name); }" };
  const page = `${start("worker.js", '{ type: "module" }')}.onmessage = ({ data }) => { console.log(data); navigator.onLine(); };`;
  const { run, lines } = await runPage({ page, files });
  expect(lines("tab")[0]).toBe("TypeError");
  expect(run.violation?.sentence).toContain("TypeError: navigator.onLine is not a function");
});
