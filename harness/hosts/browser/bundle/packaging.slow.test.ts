/** Mistakes in the packaging of a page, with which it would fail in a browser. */

import { describe, expect, it } from "vitest";
import { runPage } from "../testing/pages.ts";
import { withoutComments } from "./workers.ts";

const html = (src) => `<script type="module" src="${src}"></script>`;
const vite = (config = {}) => ({ "index.html": html("/page.js"), "vite.config.js": `export default ${JSON.stringify(config)};` });
const withScripts = (scripts) => ({ ...vite(), "package.json": JSON.stringify({ type: "module", scripts }) });

describe("a service worker's script, for a page in the folder /todo/", () => {
  it.each([
    ["/sw.js", { "index.html": html("/todo/page.js") }, "unknown"],
    ["/sw.js", { "index.html": html("./page.js") }, "unknown"],
    ["/sw.js", vite({ base: "/todo/" }), "unknown"],
    ["/sw.js", vite({ base: "./" }), "unknown"],
    ["/sw.js", withScripts({ build: "vite build --base=/todo/" }), "unknown"],
    ["/sw.js", withScripts({ build: "vite build", pages: "vite build --base /todo/" }), "valid"],
    ["/sw.js", vite(), "valid"],
    ["/sw.js", { "index.html": html("/page.js") }, "valid"],
    ["/todo/sw.js", { "index.html": html("/todo/page.js") }, "valid"],
    ["sw.js", vite({ base: "/todo/" }), "valid"],
    ["sw.js", vite(), "unknown"],
    ["sw.js", { "index.html": `${html("/page.js")}<script type="module"></script>` }, "unknown"],
  ])("%s with %j is %s", async (name, more, verdict) => {
    const files = { "public/sw.js": 'console.log("runs");', ...more };
    const role = { page: "./index.html", url: "https://app.test/todo/" };
    const { run, lines } = await runPage({ page: `navigator.serviceWorker.register("${name}");`, role, files });
    expect([run.verdict, ...lines("tab")]).toEqual(verdict === "valid" ? ["valid", "runs"] : ["unknown"]);
    if (verdict === "unknown") expect(run.unknown).toContain(`which is served at ${name === "sw.js" ? "/" : "/todo/"}`);
  });
});

it("a page at a route of its site finds the public files at the top", async () => {
  const role = { page: "./index.html", url: "https://app.test/notes/42" };
  const page = 'console.log(await (await fetch(import.meta.env.BASE_URL + "data.txt")).text());';
  expect((await runPage({ page, role, files: { ...vite(), "public/data.txt": "data" } })).lines("tab")).toEqual(["data"]);
});

it.each([vite(), { "index.html": html("/page.js") }])(
  "a module that no bundler changes is not a classic worker: %j",
  async (more) => {
    const files = { ...more, "public/sw.js": "export {};" };
    const { run } = await runPage({ page: 'navigator.serviceWorker.register("/sw.js");', role: { page: "./index.html" }, files });
    expect(run.unknown).toContain("public/sw.js is a module, which a browser cannot load as a classic script");
  },
);

it("the URL of a public file gets Vite's base", async () => {
  const [role, files] = [
    { page: "./index.html", url: "https://app.test/todo/" },
    { ...vite({ base: "/todo/" }), "public/a.txt": "" },
  ];
  const page = 'console.log(new URL("/a.txt#top", import.meta.url).pathname, new URL("/api", import.meta.url).pathname);';
  expect((await runPage({ page, role, files })).lines("tab")).toEqual(["/todo/a.txt /api"]);
});

it.each([
  [`const name = "a"; console.log(new URL(\`/\${name}.txt\`, import.meta.url).pathname);`, "/a.txt"],
  ['new Worker("/todo/copy.js", { type: "module" });', "/a.txt"],
  ['new Worker(new URL("/copy.js", import.meta.url));', "/todo/a.txt"],
])("only bundled code that names a public file gets the base: %s", async (page, expected) => {
  const role = { page: "./index.html", url: "https://app.test/todo/" };
  const copy = 'console.log(new URL("/a.txt", import.meta.url).pathname); await fetch(new URL("./a.txt", import.meta.url));';
  const files = { ...vite({ base: "/todo/" }), "public/a.txt": "", "public/copy.js": copy };
  const { run, lines } = await runPage({ page, role, files });
  expect([run.verdict, ...lines("tab")]).toEqual(["valid", expected]);
});

it("a public module starts a module beside it, below the base", async () => {
  const files = {
    ...vite({ base: "/todo/" }),
    "public/db/main.js": 'new Worker(new URL("./proxy.js", import.meta.url), { type: "module" });',
    "public/db/proxy.js": "console.log(import.meta.url);",
  };
  const [page, role] = ['new Worker("db/main.js", { type: "module" });', { page: "./index.html", url: "https://app.test/todo/" }];
  expect((await runPage({ page, role, files })).lines("tab")).toEqual(["https://app.test/todo/db/proxy.js"]);
});

describe("the worker of a site without a bundler", () => {
  const role = { page: "./index.html", url: "https://app.test/todo/" };
  const page = 'new Worker("./task.js", { type: "module" });';
  const run = (task) => runPage({ page, role, files: { "index.html": html("./page.js"), "task.js": task, "dep.js": "" } });

  it("has no process.env", async () => {
    expect((await run("console.log(process.env.NODE_ENV); export {};")).run.unknown).toContain("task.js reads process.env");
    const { lines } = await run('globalThis.process = { env: { A: "own" } }; console.log(process.env.A); export {};');
    expect(lines("tab")).toEqual(["own"]);
  });

  it("must import a file by its whole name", async () => {
    expect((await run('import "./dep";')).run.unknown).toContain("task.js needs to be bundled, but its page is served as it is");
  });

  it("may not leave the base out of an import", async () => {
    expect((await run('import "/dep.js";')).run.unknown).toContain("loads /todo/task.js and /dep.js from one folder");
  });
});

it("a page outside of Vite's base is refused", async () => {
  const run = runPage({ page: "", role: { page: "./index.html" }, files: vite({ base: "/todo/" }) });
  await expect(run).rejects.toThrow('give the role `url: "https://app.test/todo/"`');
});

describe("a package that an import map leads to a folder of the site", () => {
  const code = (name) =>
    `const { status } = await fetch(new URL("./data.bin", import.meta.url)); console.log("${name}", status);`;
  const common = {
    "index.html": `<script type="importmap">{ "imports": { "lib": "./vendor/lib.js" } }</script>${html("./page.js")}`,
    "node_modules/lib/index.js": code("installed"),
    "node_modules/lib/data.bin": "",
  };
  const server = 'import { createServer } from "node:http"; createServer((_, reply) => reply.writeHead(404).end()).listen(80);';
  const page = 'setTimeout(() => import("lib"), 500);';
  const run = (files, role = {}, script = page) =>
    runPage({ page: script, server, role: { page: "./index.html", ...role }, files: { ...common, ...files } });

  it("has only the code and the files that are in that folder", async () => {
    const copy = { "vendor/lib.js": code("copy") };
    expect((await run(copy)).lines("tab")).toEqual(["copy 404"]);
    expect((await run({ ...copy, "vendor/data.bin": "" })).lines("tab")).toEqual(["copy 200"]);
  });

  it("is refused if its file is missing, unless the role names the installed package", async () => {
    await expect(run({})).rejects.toThrow('index.html: the import map leads "lib" to "./vendor/lib.js", which has no file');
    expect((await run({}, { replace: { lib: "lib" } })).lines("tab")).toEqual(["installed 200"]);
  });

  it("follows the scope of the module that imports it", async () => {
    const map = {
      imports: { lib: "./vendor/lib.js", dep: "/vendor/dep2.js" },
      scopes: { "./vendor/": { dep: "/vendor/dep1.js" } },
    };
    const files = {
      "index.html": `<script type="importmap">${JSON.stringify(map)}</script>${html("./page.js")}`,
      "vendor/lib.js": 'export { default } from "dep";',
      "vendor/dep1.js": "export default 1;",
      "vendor/dep2.js": "export default 2;",
    };
    expect((await run(files, {}, 'import a from "lib"; import b from "dep"; console.log(a, b);')).lines("tab")).toEqual(["1 2"]);
  });

  it("is refused if it imports an installed package that the map lacks", async () => {
    const files = { "vendor/lib.js": 'await import("dep");', "node_modules/dep/index.js": "" };
    await expect(run(files)).rejects.toThrow('lib.js imports "dep", which a browser would not find');
    expect((await run({ ...files, "node_modules/lib/index.js": 'import "dep";' }, { replace: { lib: "lib" } })).run.verdict).toBe(
      "valid",
    );
  });

  it.each([
    ["vendor/lib.js", "which a browser rejects"],
    ["./vendor", "which has no file"],
    ["./vendor/short.js", "short.js is not an ES module that a browser can load"],
    ["./node_modules/lib/index.js", "index.js is not an ES module that a browser can load"],
  ])("is refused if a browser could not load it from %s", async (lib, message) => {
    const files = {
      "index.html": `<script type="importmap">${JSON.stringify({ imports: { lib } })}</script>${html("./page.js")}`,
      "vendor/lib.js": "",
      "vendor/short.js": 'import "./lib";',
      "node_modules/lib/index.js": "module.exports = 1;",
    };
    await expect(run(files)).rejects.toThrow(message);
  });

  it("is refused if the map is not JSON, comes late, or moves a URL", async () => {
    const files = { "index.html": common["index.html"].replace('.js" }', '.js", }') };
    await expect(run(files)).rejects.toThrow("index.html:1: expected an import map in JSON");
    await expect(run({ "index.html": html("./page.js") + common["index.html"] })).rejects.toThrow("follows a module");
    const moving = { "index.html": common["index.html"].replace('"lib"', '"/lib.js"') };
    await expect(run(moving)).rejects.toThrow('the import map leads the URL "/lib.js" to another file');
  });

  it("is refused if its URL leaves out the base", async () => {
    const files = { "index.html": common["index.html"].replace("./vendor", "/vendor"), "vendor/lib.js": "" };
    await expect(run(files, { url: "https://app.test/todo/" })).rejects.toThrow(
      "loads /todo/page.js and /vendor/lib.js from one folder",
    );
  });

  it("is the installed one for Vite", async () => {
    expect((await run({ "vite.config.js": "export default {};" })).lines("tab")).toEqual(["installed 200"]);
  });

  it("is not found by a worker", async () => {
    const files = { "vendor/lib.js": "", "task.js": 'import "lib";' };
    const result = await run(files, {}, 'new Worker("./task.js", { type: "module" });');
    expect(result.run.unknown).toContain('task.js: a worker imports "lib", but an import map applies only to its page');
    const other = { ...files, "task.js": 'import "dep";', "node_modules/dep/index.js": "" };
    expect((await run(other, {}, 'new Worker("./task.js", { type: "module" });')).run.unknown).toContain(
      'a worker imports "dep"',
    );
    const lazy = { ...files, "task.js": 'import("lib").catch(() => console.log("fails"));' };
    expect((await run(lazy, {}, 'new Worker("./task.js", { type: "module" });')).lines("tab")).toEqual(["fails"]);
  });
});

describe("a file beside the worker of a source", () => {
  const start = 'const worker = new Worker(new URL("./src/task.js", import.meta.url));';
  const run = (task, page) =>
    runPage({
      page: `${start} ${page}`,
      role: { page: "./index.html" },
      files: { ...vite(), "src/task.js": task, "src/other.js": "" },
    });

  it.each([
    ['new Worker("./other.js");', ""],
    ['importScripts("other.js");', ""],
    ['fetch("./other.js");', 'console.log(new URL("./src/other.js", import.meta.url));'],
    ['new Worker(new URL("./other.js", location.href));', ""],
    ["", 'new Worker("/src/other.js");'],
    ["", '/* new URL("./src/other.js", import.meta.url) */ fetch(((name) => new URL(name, import.meta.url))("./src/other.js"));'],
    ["", 'fetch(new URL(/* @vite-ignore */ "./src/other.js", import.meta.url));'],
    ["", 'import url from "./src/other.js?url"; const name = "./src/other.js"; fetch(new URL(name, import.meta.url), { url });'],
    ["", 'fetch(new URL(location.hash + "src/other.js", import.meta.url));'],
    ["", 'navigator.serviceWorker.register(new URL(location.hash + "src/other.js", import.meta.url));'],
  ])("costs the run its verdict if a build would not have it at that URL: %s %s", async (task, page) => {
    expect((await run(task, page)).run.unknown).toContain("src/other.js is requested by a URL that a bundler does not follow");
  });

  it.each([
    ['new Worker(new URL("./other.js", import.meta.url));', ""],
    ["", 'new Worker(new URL("/src/other.js", import.meta.url));'],
    ["", "fetch(import.meta.url);"],
    ["onmessage = ({ data }) => importScripts(data);", 'import url from "./src/other.js?url"; worker.postMessage(url);'],
    ['if (self.name === "") new Worker(location.href, { name: "second" });', ""],
    ['if (self.name === "") new Worker(import.meta.url, { name: "second" });', ""],
  ])("is found by a URL that a bundler has made: %s %s", async (task, page) => {
    expect((await run(task, page)).run.verdict).toBe("valid");
  });
});

it.each([
  [{}, "unknown"],
  [{ build: { rolldownOptions: { input: ["index.html", "list.html"] } } }, "valid"],
])("with the configuration %j, a request for another HTML file is %s", async (config, verdict) => {
  const files = { ...vite(config), "list.html": "" };
  expect((await runPage({ page: 'fetch("/list.html");', role: { page: "./index.html" }, files })).run.verdict).toBe(verdict);
});

describe("a script that Vite copies as it is", () => {
  const run = (page, task, files = {}) =>
    runPage({
      page,
      role: { page: "./index.html" },
      files: { ...vite(), "task.js": task, "dep.js": "", "node_modules/lib/index.js": "", ...files },
    });
  const inline = 'new Worker(new URL("./task.js", import.meta.url), { type: "module" });';
  const viaVariable = 'const url = new URL("./task.js", import.meta.url); new Worker(url, { type: "module" });';

  it.each([
    [viaVariable, 'import "./dep.js";'],
    [`${viaVariable} () => { ${inline} };`, 'import "./dep.js";'],
    [inline.replace("(", "(\n// The task.\n"), 'import "./dep.js";'],
    [inline.replace("URL(", "URL(/* a name */ "), 'import "./dep.js";'],
    ['import Task from "./task.js?worker"; import url from "./task.js?url"; new Worker(url, { Task });', 'import "./dep.js";'],
    [`// new Worker(new URL("./task.js", import.meta.url));\n${viaVariable}`, 'import "./dep.js";'],
    [viaVariable, "console.log(import.meta.env.MODE);"],
    ['import url from "./task.js?url"; navigator.serviceWorker.register(url, { type: "module" });', 'import "./dep.js";'],
  ])("has no verdict if it needs to be bundled: %s %s", async (page, task) => {
    expect((await run(page, task)).run.unknown).toContain("task.js needs to be bundled, but Vite would only copy it");
  });

  it.each([
    ["./near.js", "valid"],
    ["../dep.js", "unknown"],
    ["lib", "unknown"],
  ])("is in public, and imports %s: the run is %s", async (name, verdict) => {
    const files = { "public/sw.js": `import "${name}";`, "public/near.js": "" };
    expect((await run('navigator.serviceWorker.register("/sw.js", { type: "module" });', "", files)).run.verdict).toBe(verdict);
  });

  it.each(['await import("lib");', 'require("./dep.js");', "console.log(process.env.NODE_ENV);"])("fails at %s", async (line) => {
    const files = { "public/copy.js": `try { ${line} } catch { console.log("fails"); } export {};` };
    expect((await run('new Worker("/copy.js", { type: "module" });', "", files)).lines("tab")).toEqual(["fails"]);
  });

  it.each([
    ["// The task.\n", "valid"],
    ['/* webpackChunkName: "task" */', "unknown"],
  ])("in TypeScript, a call with the comment %j is %s", async (comment, verdict) => {
    const files = { "start.ts": inline.replace("(", `(${comment}`) };
    expect((await run('import "./start.ts";', 'import "./dep.js";', files)).run.verdict).toBe(verdict);
  });

  it("gets no file beside it", async () => {
    const { run: result } = await run(viaVariable, `fetch(new URL("./dep.js", import.meta.url)); ${" ".repeat(4096)}`);
    expect(result.unknown).toContain("dep.js is requested by a URL that a bundler does not follow");
  });

  it("is a worker only if it is too large for a data: URL", async () => {
    const page = 'navigator.serviceWorker.register(new URL("./task.js", import.meta.url));';
    expect((await run(page, "")).run.unknown).toContain("Vite may turn the file task.js into a data: URL");
    expect((await run(viaVariable, "")).run.unknown).toContain("Vite may turn the file task.js into a data: URL");
    expect((await run(page, " ".repeat(4096))).run.verdict).toBe("valid");
    const imported = 'import url from "./task.js?url&no-inline"; navigator.serviceWorker.register(url);';
    expect((await run(imported, "")).run.verdict).toBe("valid");
    expect((await run(page, "", vite({ build: { assetsInlineLimit: 0 } }))).run.verdict).toBe("valid");
  });

  it("is a classic script element only in public", async () => {
    const files = { "index.html": '<script src="/task.js"></script>' };
    await expect(run("", "", files)).rejects.toThrow('index.html:1: Vite would leave the script "/task.js" out of a build');
    expect((await run("", "", { ...files, "public/task.js": 'console.log("runs");' })).lines("tab")).toEqual(["runs"]);
  });

  it.each([
    [viaVariable, `export {}; ${" ".repeat(4096)}`],
    [inline, 'import "./dep.js";'],
    [`"/".replace(/\\/*$/, ""); ${inline} /** The end. */`, 'import "./dep.js";'],
    [`/* ${viaVariable} */ ${inline}`, 'import "./dep.js";'],
  ])("runs otherwise: %s", async (page, task) => {
    expect((await run(page, `${task} console.log("runs");`)).lines("tab")).toEqual(["runs"]);
  });
});

it("comments are found after a string with ten million escapes", () => {
  expect(withoutComments(`"${"\\0a".repeat(1e7)}"; /* end */`, "a.js").slice(-12)).toBe('";  comment ');
});
