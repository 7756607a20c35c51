/** Pages that are HTML files. */

import { createRequire } from "node:module";
import { expect, it, vi } from "vitest";
import { domFiles, domLines } from "../../../dev/testing/browser/probes/dom.ts";
import { type PageRun, runPage, runPages } from "../testing/pages.ts";

vi.setConfig({ testTimeout: 300_000 });

/** `page` runs after an HTML file with this body. */
const withHtml = (page: string, body = "<p></p>", more: Partial<PageRun> = {}): PageRun => ({
  page,
  ...more,
  role: { page: ["./index.html", "./page.js"], ...more.role },
  files: { "index.html": `<!doctype html>\n<body>${body}</body>`, ...more.files },
});

const outcomeOf = async (options: PageRun): Promise<string> =>
  runPage(options).then(
    ({ run: { trace: _, ...result } }) => JSON.stringify(result),
    (error: Error) => error.message,
  );

const laterError = 'setTimeout(() => { throw new Error("still waiting"); }, 100);';

it("does what Chromium does", async () => {
  const { lines } = await runPage({ page: "", role: { page: "./index.html" }, files: domFiles });
  expect(lines("tab")).toEqual(domLines);
});

it("runs the listed scripts around the app's modules, all in strict mode", async () => {
  const print = (name: string): string => `console.log("${name}", (function () { return this; })() === undefined);`;
  const files = {
    "package.json": '{ "type": "module", "sideEffects": false }',
    "before.js": print("before"),
    "lib/package.json": "{}",
    "lib/app.js": print("app"),
    "lib/sloppy.cjs": "exports.global = (function () { return this; })();",
  };
  const page = `import { global } from "./lib/sloppy.cjs"; ${print("glue")} console.log(global === window);`;
  const role = { page: ["./before.js", "./index.html", "./page.js"] };
  const { lines } = await runPage(withHtml(page, '<script type="module" src="/lib/app.js"></script>', { files, role }));
  expect(lines("tab")).toEqual(["before true", "app true", "glue true", "true"]);
});

it("shares no prototypes between loads, and keeps the route over a reload", async () => {
  const page = `console.log(Element.prototype.mark, location.pathname, history.state, history.length);
    Element.prototype.mark = 1;
    if (location.pathname === "/") { history.pushState(5, "", "/list"); location.reload(); }`;
  for (const { lines } of await runPages(withHtml(page, "", { seeds: 2 })))
    expect(lines("tab")).toEqual(["undefined / null 1", "undefined /list 5 2"]);
});

it("keeps visibility, storage events and the simulated clock", async () => {
  const page = `document.onvisibilitychange = () => console.log(document.visibilityState);
    addEventListener("storage", (event) => console.log(event.key, event instanceof Event));
    if (process.env.HOSTNAME === "tab2") setTimeout(() => localStorage.setItem("key", "1"), 100);
    setTimeout(() => console.log(new MouseEvent("click").timeStamp === performance.now()), 200);`;
  const { lines } = await runPage(withHtml(page, "", { role: { tabs: 2 }, faults: [{ hide: "tab1", at: "1s", for: "500ms" }] }));
  expect(lines("tab1")).toEqual(["key true", "true", "hidden", "visible"]);
});

it("gives the values of CSS modules and of variables in the HTML, and serves no hidden file", async () => {
  const page = `import styles from "./a.module.css";
    console.log(styles.big, document.querySelector("p").textContent, inline);
    for (const path of ["/", "/.env"]) console.log((await fetch(path)).headers.get("content-type"));`;
  const server = 'import http from "node:http"; http.createServer((_, response) => response.end()).listen(3000);';
  const files = { "a.module.css": ".big { margin: 0.5em }", ".env": "VITE_NAME=list" };
  const { lines } = await runPage(
    withHtml(
      `await new Promise((done) => setTimeout(done, 500)); ${page}`,
      '<p>%VITE_NAME%</p><script>var inline = "%VITE_NAME%";</script>',
      { files, server },
    ),
  );
  expect(lines("tab")).toEqual(["big list list", "text/html", "null"]);
});

it("reads files as Windows saves them", async () => {
  // `writeFiles` also writes bytes.
  const utf16 = (text: string) => Buffer.from(`\ufeff${text}`, "utf16le") as unknown as string;
  const files = {
    "PAGE.HTML": utf16('<!doctype html>\r\n<pre>é\r\nb</pre><script src="/a.js"></script>'),
    "public/a.js": utf16('console.log(JSON.stringify(document.querySelector("pre").textContent)); new Worker("/b.js");'),
    "public/b.js": utf16('console.log("ü");'),
  };
  const { lines } = await runPage({ page: "", role: { page: "./PAGE.HTML" }, files });
  expect(lines("tab")).toEqual(['"é\\nb"', "ü"]);
});

it.each([
  ["a link", 'document.querySelector("a").click();', '<a href="/other">a</a>', "navigates to https://app.test/other"],
  ["a form", 'document.querySelector("button").click();', "<form method=post><button></button></form>", "navigates to"],
  ["a new window", 'open("/other");', "", "navigates to https://app.test/other"],
  ["a script of another site", "", '<script src="https://cdn.test/a.js"></script>', "script element for https://cdn.test/a.js"],
  ["a new script", 'document.body.append(Object.assign(document.createElement("script"), { src: "/a" }));', "", "adds a script"],
  ["a frame", "", '<iframe src="/frame"></iframe>', "has an iframe for https://app.test/frame"],
  ["a missing method", "document.body.showPopover();", "", "needs HTMLElement.showPopover"],
  ["a layout", 'if (document.body.offsetHeight === 0) throw new Error("no rows");', "", "has no layout"],
  ...[
    ["transitionend", 'document.body.addEventListener("transitionend", () => {});', ""],
    ["animationend", 'window.onanimationend = () => {}; document.querySelector("p").className = "out";', "<p></p>"],
    ["load", "", '<img src="/a.png" onload="show()">'],
    ["canplay", 'const video = document.createElement("video"); video.oncanplay = () => {}; video.src = "/a.mp4";', ""],
  ].map(([type, page, body]) => [`the event ${type}`, `${page} ${laterError}`, body!, `waits for the event ${type}`]),
  ["a ResizeObserver", `new ResizeObserver(() => {}).observe(document.body); ${laterError}`, "", "uses ResizeObserver"],
  ["an error of the library", 'document.querySelector("p::");', "", "the simulated DOM has thrown"],
])("blames no page for %s", async (_, page, body, message) => {
  const outcome = await outcomeOf(withHtml(page, body));
  expect(outcome).toContain(message);
  expect(outcome).not.toContain('"violation":{');
});

it.each([
  ["<img src='/a.png' />", false],
  ["<img src='/a.png' onLoad={() => {}} />", true],
  ["<p onAnimationEnd={() => {}} />", true],
])("tells React's own listeners from those of %s", async (element, isWaiting) => {
  const [client, runtime] = ["react-dom/client", "react/jsx-runtime"].map((name) => createRequire(import.meta.url).resolve(name));
  const app = `import { createRoot } from ${JSON.stringify(client)};
    createRoot(document.querySelector("div")).render(${element});
    document.body.animate({ opacity: 0 }, 1000).cancel();`;
  const more = { files: { "app.jsx": app }, role: { replace: { "react/jsx-runtime": runtime } } };
  const outcome = await outcomeOf(withHtml(`import "./app.jsx"; ${laterError}`, "<div></div>", more));
  expect([outcome.includes("waits for the event"), outcome.includes('"violation":{')]).toEqual([isWaiting, !isWaiting]);
});

it("passes a page that only measures an element, and blames one that throws", async () => {
  const measuring = await outcomeOf(withHtml("document.body.getBoundingClientRect();"));
  expect(measuring).toContain("what a page does with getBoundingClientRect");
  expect(measuring).not.toContain("dom-limit");
  expect(await outcomeOf(withHtml("document.body.onclick = () => missing(); document.body.click();"))).toContain('"violation":{');
});

it.each(['document.body.classList.add("");', 'document.querySelector("#1");'])("blames a page for %s", async (page) => {
  const outcome = await outcomeOf(withHtml(page));
  expect(outcome).toContain('"violation":{');
  expect(outcome).toContain("page.js:1");
});

it.each([
  ["void document.body.offsetWidth;", false],
  ["function reflow(element) { return (element ?? document).body.offsetHeight; } window.top && (reflow(), reflow());", false],
  ["function height() { return document.body.offsetHeight; } height(); window.rows = height();", true],
  ["function height() { return document.body.offsetHeight; } window.rows = [1].map(height);", true],
  ["document.body.offsetHeight || console.log(0);", true],
])("knows whether a page uses the size in %s", async (page, isUsed) => {
  const outcome = await outcomeOf(withHtml(`${page} ${laterError}`));
  expect([outcome.includes("has no layout"), outcome.includes('"violation":{')]).toEqual([isUsed, !isUsed]);
});

it("still calls a getter of the page that has the name of a size", async () => {
  const { lines } = await runPage(withHtml('const state = { get clientWidth() { console.log("read"); } }; state.clientWidth;'));
  expect(lines("tab")).toEqual(["read"]);
});

it.each<[string, PageRun, string]>([
  [
    "a missing module",
    withHtml("", '<script type="module" src="/no.js"></script>'),
    'index.html:2: there is no file for the script "/no.js"',
  ],
  ["a list without HTML", { page: "", role: { page: ["./page.js", "./page.js"] } }, "exactly one HTML file"],
  ["an empty file", withHtml("", "", { files: { "index.html": "" } }), "index.html: expected HTML, found an empty file"],
  [
    "a base that the role's URL does not have",
    withHtml("", '<base target="_top"><base href="/todo/">'),
    "index.html:2: expected a <base> element that leads to a folder of the role's `url`, https://app.test/, found one that leads to https://app.test/todo/",
  ],
  [
    "a placeholder as the base of a deep link",
    {
      page: "",
      role: { page: "./index.html", url: "https://app.test/todos/7" },
      files: { "index.html": '<base href="%BASE_URL%">' },
    },
    "found the placeholder %BASE_URL%",
  ],
  ["a missing build", { page: "", role: { page: "./dist/index.html" } }, "build the app first"],
  ["a component of Vue", withHtml('import "./App.vue";', "", { files: { "App.vue": "" } }), "vite build --sourcemap"],
  [
    "a constant of Vite's configuration",
    withHtml("console.log(__VERSION__);", "", {
      files: { "vite.config.ts": "export default { define: { __VERSION__: '1' } };" },
    }),
    "vite.config.ts defines __VERSION__",
  ],
])("explains %s", async (_, options, message) => {
  await expect(runPage(options)).rejects.toThrow(message);
});

it("takes a base element with a placeholder of Vite to mean the folder of the role's URL", async () => {
  const { lines } = await runPage(withHtml('console.log(new Request("a").url);', '<base href="%VITE_BASE%/">'));
  expect(lines("tab")).toEqual(["https://app.test/a"]);
});

it("resolves relative URLs against the first base element, whatever the route is", async () => {
  const files = {
    "index.html": '<base href="/todo/"><base href="/ignored/"><script type="module" src="page.js"></script>',
    "data.txt": "data",
    "sw.js": "",
  };
  const page = `history.pushState(null, "", "/todo/lists/7/edit");
    console.log(await (await fetch("data.txt")).text(), (await navigator.serviceWorker.register("sw.js")).scope, document.baseURI);`;
  const { lines } = await runPage({ page, files, role: { page: "./index.html", url: "https://app.test/todo/lists/7" } });
  expect(lines("tab")).toEqual(["data https://app.test/todo/ https://app.test/todo/"]);
});

it("marks the result of an import() as a module, which Vue tests for", async () => {
  const page = 'console.log((await import("./late.js"))[Symbol.toStringTag]);';
  expect((await runPage(withHtml(page, "", { files: { "late.js": "export default 1;" } }))).lines("tab")).toEqual(["Module"]);
});

it("runs a script from above the page's folder, with its source map", async () => {
  const files = {
    "examples/list/index.html": '<script src="../../dist/lib.js?v=1"></script>',
    "dist/lib.js": "try { new AudioContext(); } catch {}",
    "dist/lib.js.map": JSON.stringify({ version: 3, sources: ["../src/lib.ts"], names: [], mappings: "AAMA" }),
  };
  const outcome = await outcomeOf({ page: "", role: { page: "./examples/list/index.html" }, files });
  expect(outcome).toContain("src/lib.ts:7");
});

it("keeps the denial of notifications over a reload, and in its own profile", async () => {
  const page = `console.log(Notification.permission);
    if (process.env.HOSTNAME === "tab2") setTimeout(() => console.log(Notification.permission), 1000);
    else if (Notification.permission === "default") Notification.requestPermission(() => location.reload());`;
  const { lines } = await runPage({ page, role: { profiles: 2 } });
  expect([...lines("tab1"), ...lines("tab2")]).toEqual(["default", "denied", "default", "default"]);
});

it("still blames a page after a selection in a field for numbers, as user-event tries it", async () => {
  const page = `try { document.querySelector("input").setSelectionRange(0, 0); } catch {} ${laterError}`;
  expect(await outcomeOf(withHtml(page, "<input type=number>"))).toContain('"violation":{');
});

it("gives no verdict if the DOM cannot be opened", async () => {
  const page = `Object.defineProperty(Object.prototype, "frames", { configurable: true, set() { throw new Error("broken"); } });
    location.reload();`;
  const { run } = await runPage(withHtml(page));
  expect(run.unknown).toContain("the simulated browser cannot open a window: Error: broken");
});
