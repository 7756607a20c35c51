import { describe, expect, it } from "vitest";
import { runPage } from "../testing/pages.ts";

/** Exports `add`. Every byte is below 128, so it can be written as text. */
const wasm = Buffer.from("0061736d0100000001070160027f7f017f030201000707010361646400000a09010700200020016a0b", "hex").toString();

describe("the folder public", () => {
  const page = `console.log(await (await fetch("/data.txt")).text()); new Worker("/worker.js");`;
  const inPublic = (folder: string) => ({ [`${folder}/data.txt`]: "data", [`${folder}/worker.js`]: 'console.log("worker");' });

  it.each(["public", "web/public", "web/src/public"])("may be %s", async (folder) => {
    const files = { "web/package.json": "{}", "web/src/page.js": page, ...inPublic(folder) };
    const { lines } = await runPage({ page: "", role: { page: "./web/src/page.js" }, files });
    expect(lines("tab")).toEqual(["data", "worker"]);
  });

  it("has the scripts whose names a service worker computes", async () => {
    const files = {
      "public/sw.js": 'const load = (name) => importScripts(new URL(name + ".js", location.href).href); load("./runtime-1a");',
      "public/runtime-1a.js": 'console.log("imported");',
    };
    const { lines, run } = await runPage({ page: 'navigator.serviceWorker.register("/sw.js");', files });
    expect([run.verdict, ...lines("tab")]).toEqual(["valid", "imported"]);
  });

  it("may have a folder named assets, whose files have namesakes at the project's top", async () => {
    const page = 'console.log(await (await fetch("/assets/config.json")).text());';
    const { lines } = await runPage({ page, files: { "public/assets/config.json": "1", "config.json": "2" } });
    expect(lines("tab")).toEqual(["1"]);
  });

  it("is above the script of a source's worker, also below a base", async () => {
    const files = {
      "index.html": '<script type="module" src="/page.js"></script>',
      "vite.config.js": 'export default { base: "/todo/" };',
      "task.js": 'importScripts("../lib.js"); new Worker("../lib.js"); fetch("../lib.js").then(({ url }) => console.log(url));',
      "public/lib.js": 'console.log("runs");',
    };
    const role = { page: "./index.html", url: "https://app.test/todo/" };
    const { lines } = await runPage({ page: 'import url from "./task.js?url"; new Worker(url);', role, files });
    expect(lines("tab").sort()).toEqual(["https://app.test/todo/lib.js", "runs", "runs"]);
  });

  it("is named where a worker's script is missing", async () => {
    const { run } = await runPage({ page: 'new Worker("/worker.js");' });
    expect(run.unknown).toContain("a file in the folder public beside page.js");
  });
});

describe("files beside a module", () => {
  it("are fetched by URL, also from a package and while offline, and other URLs reach the server", async () => {
    const page = `import url from "./a b.txt?url"; import { data } from "lib";
      await new Promise((done) => setTimeout(done, 500));
      for (const one of [url, data]) console.log(await (await fetch(one)).text());
      await new Promise((done) => setTimeout(done, 1500));
      console.log(await (await fetch("/assets/route.txt")).text());`;
    const files = {
      "a b.txt": "own",
      "node_modules/lib/index.js": 'const name = "data"; export const data = new URL(name + ".bin", import.meta.url);',
      "node_modules/lib/data.bin": "of the package",
    };
    const server = 'import { createServer } from "node:http"; createServer((_, response) => response.end("served")).listen(80);';
    const { lines } = await runPage({ page, files, server, faults: [{ offline: "tab", at: "100ms", for: "1s" }] });
    expect(lines("tab")).toEqual(["own", "of the package", "served"]);
  });

  it("are compiled once by WebAssembly's streaming functions, which refuse another type", async () => {
    const page = `const get = () => fetch(new URL("./add.wasm", import.meta.url));
      const { instance, module } = await WebAssembly.instantiateStreaming(get());
      console.log(instance.exports.add(1, 2), module === await WebAssembly.compileStreaming(get()));
      await WebAssembly.compileStreaming(new Response("")).catch((error) => console.log(error.name));`;
    const { lines, run } = await runPage({ page, files: { "add.wasm": wasm } });
    expect([run.verdict, ...lines("tab")]).toEqual(["valid", "3 true", "TypeError"]);
  });

  it("may be named by a template whose text is not a URL", async () => {
    const page = `const [host, port] = ["cdn.test", 81]; console.log(new URL(\`//\${host}:\${port}/a.js\`, import.meta.url).href);`;
    expect((await runPage({ page })).lines("tab")).toEqual(["https://cdn.test:81/a.js"]);
  });

  it.each(["task.js", "src/db/task.js"])(
    "are found by a relative URL in %s, which otherwise begins at /assets/, as in a build",
    async (name) => {
      const files = {
        [name]: `for (const url of ["./beside.txt", "../api/?a", new URL("../api/b", location.href)])
        console.log(await (await fetch(url)).text());`,
        [name.replace("task.js", "beside.txt")]: "beside",
      };
      const server =
        'import { createServer } from "node:http"; createServer(({ url }, response) => response.end(url)).listen(80);';
      const page = `setTimeout(() => new Worker(new URL("./${name}", import.meta.url), { type: "module" }), 500);`;
      const { lines } = await runPage({ page, files, server, role: { url: "https://app.test/notes/42" } });
      expect(lines("tab")).toEqual(["beside", "/api/?a", "/api/b"]);
    },
  );

  it("include a worker's own script, which is TypeScript under a name with .js", async () => {
    const files = {
      "task.ts": 'console.log(self.name); if (self.name === "first") new Worker(location.href, { name: "second" });',
    };
    const { lines } = await runPage({ page: 'new Worker(new URL("./task.js", import.meta.url), { name: "first" });', files });
    expect(lines("tab")).toEqual(["first", "second"]);
  });

  it("cost the run its verdict if they are missing, with the line that names them", async () => {
    const page = '\nconst url = new URL("./gone.wasm", import.meta.url);\nawait WebAssembly.instantiateStreaming(fetch(url));';
    const { run } = await runPage({ page });
    expect(run.verdict).toBe("unknown");
    expect(run.observations).toContainEqual(
      expect.objectContaining({ code: "missing-file", text: expect.stringMatching(/page\.js:2: the page fetches gone\.wasm/) }),
    );
  });
});

describe("a file beside a module of an HTML page", () => {
  const site = (text: string, prefix = "") => ({
    [`${prefix}dist/index.html`]: '<script type="module" src="./assets/index.js"></script>',
    [`${prefix}dist/assets/data.txt`]: text,
    [`${prefix}dist/assets/index.js`]: `const url = new URL("data.txt", import.meta.url);
      setInterval(async () => console.log(url.pathname, await (await fetch(url)).text()), 1000);
      fetch("/assets/data.txt").then((response) => response.text()).then((text) => setTimeout(console.log, 3200, "composed", text));`,
  });

  it("has its URL in the site, as a build with a relative base expects", async () => {
    const { lines } = await runPage({ page: "", role: { page: "./dist/index.html" }, files: site("data") });
    expect(lines("tab")[0]).toBe("/assets/data.txt data");
  });

  it("keeps that URL if the project's top has a file of the same name", async () => {
    const { lines } = await runPage({
      page: "",
      role: { page: "./dist/index.html" },
      files: { ...site("data"), "data.txt": "top" },
    });
    expect(lines("tab")[0]).toBe("/assets/data.txt data");
  });

  it("has its URL in the site if it is a script, so a build's service worker controls the page, and a worker finds its files", async () => {
    const files = {
      "dist/index.html": '<script type="module" src="./assets/index.js"></script>',
      "dist/assets/index.js": `new Worker(new URL("task.js", import.meta.url), { type: "module" });
        setTimeout(() => navigator.serviceWorker.register(new URL("../sw.js", import.meta.url)).then(({ scope }) => console.log(scope)), 500);`,
      "dist/assets/task.js": 'import { url } from "./chunk.js"; console.log(location.pathname, url);',
      "dist/assets/chunk.js": "export const { url } = import.meta;",
      "dist/sw.js": "",
    };
    const { lines } = await runPage({ page: "", role: { page: "./dist/index.html", url: "https://app.test/todo/" }, files });
    expect(lines("tab")).toEqual(["/todo/assets/task.js https://app.test/todo/assets/chunk.js", "https://app.test/todo/"]);
  });

  it("is served at the URL of its module if the page's own URL is deeper", async () => {
    const files = { ...site("data"), "dist/index.html": '<script type="module" src="/assets/index.js"></script>' };
    const { lines } = await runPage({ page: "", role: { page: "./dist/index.html", url: "https://app.test/notes/42" }, files });
    expect(lines("tab")[0]).toBe("/assets/data.txt data");
  });

  it.each([
    ['import "./other.js"; import "seedquake/node"; () => import("lib");', {}, ""],
    ['import data from "./data.json" with { type: "json" };', { "data.json": "1" }, ""],
    ["", { "package.json": '{ "type": "module", "devDependencies": { "vite": "*" } }' }, "/assets/@project/app"],
    ['import "lib";', {}, "/assets/@project/app"],
    ['import "./other";', {}, "/assets/@project/app"],
    ['import "./style.css";', { "style.css": "" }, "/assets/@project/app"],
    ['import "./other.js?url";', {}, "/assets/@project/app"],
    ['new URL("./task.js", import.meta.url);', { "task.js": 'import "lib";' }, "/assets/@project/app"],
    ["", { "vite.config.js": "export default {};" }, "/assets/@project/app"],
  ])("has a module URL only if the page needs a bundler: %s %j", async (line, more, prefix) => {
    const files = {
      "index.html": '<script type="module" src="/page.js"></script>',
      "node_modules/lib/index.js": "",
      "other.js": "",
      ...more,
    };
    const { lines } = await runPage({ page: `${line} console.log(import.meta.url);`, role: { page: "./index.html" }, files });
    expect(lines("tab")).toEqual([`https://app.test${prefix}/page.js`]);
  });

  it("has its URL in the site if a computed name imports it", async () => {
    const files = {
      "index.html": '<script type="module" src="/page.js"></script>',
      "views/a.js": "console.log(import.meta.url);",
    };
    const page = 'import("./views/" + (location.hash || "a") + ".js");';
    expect((await runPage({ page, role: { page: "./index.html" }, files })).lines("tab")).toEqual([
      "https://app.test/views/a.js",
    ]);
  });

  it.each([
    ["lib", { lib: "./vendor/lib.js" }, "/vendor/lib.js"],
    ["lib/index.js", { "lib/": "/vendor/" }, "/vendor/index.js"],
    ["lib", { lib: "https://cdn.test/lib.js" }, "/assets/@project/app/node_modules/lib/index.js"],
  ])("has the URL that an import map gives to %s: %j", async (name, imports, path) => {
    const files = {
      "dist/index.html": `<script type="importmap">${JSON.stringify({ imports })}</script><script type="module" src="/page.js"></script>`,
      "dist/page.js": `import "${name}"; console.log(import.meta.url);`,
      "vite.config.js": "export default {};",
      "dist/vendor/lib.js": "console.log(import.meta.url);",
      "dist/vendor/index.js": "console.log(import.meta.url);",
      "node_modules/lib/index.js": "console.log(import.meta.url);",
    };
    const { lines } = await runPage({ page: "", role: { page: "./dist/index.html" }, files });
    expect(lines("tab")).toEqual([`https://app.test${path}`, "https://app.test/page.js"]);
  });

  async function runRoles(roles, files) {
    const app = `import { defineApp } from "seedquake/app";
      export default defineApp({ roles: ${JSON.stringify(roles)}, operate: () => 0 });`;
    const { lines } = await runPage({ page: "", files: { ...files, "test.app.js": app } });
    return Object.keys(roles).flatMap(lines).sort();
  }

  const html = (src) => `<script type="module" src="${src}"></script>`;
  const connect = 'new SharedWorker(new URL("./task.js", import.meta.url)).port.onmessage = ({ data }) => console.log(data);';
  const counter = (name) => `let count = 0; onconnect = ({ source }) => source.postMessage("${name}" + ++count);`;

  it.each([{}, { "vite.config.js": "export default {};" }, { "index.html": html("/src/main.js") + html("/a.ts"), "a.ts": "" }])(
    "is one shared worker for pages in different folders and at different URLs: %j",
    async (config) => {
      const roles = {
        top: { page: "./index.html" },
        note: { page: "./index.html", url: "https://app.test/notes/42" },
        admin: { page: "./admin/index.html" },
      };
      const pages = { "index.html": html("/src/main.js"), "admin/index.html": html("../src/main.js"), ...config };
      expect(await runRoles(roles, { ...pages, "src/main.js": connect, "src/task.js": counter("a") })).toEqual([
        "a1",
        "a2",
        "a3",
      ]);
    },
  );

  it("is not the shared worker of another project that has a script of the same name", async () => {
    const files = ["a", "b"].flatMap((name) => [
      [`${name}/package.json`, '{ "type": "module" }'],
      [`${name}/index.html`, html("/main.js")],
      [`${name}/main.js`, connect],
      [`${name}/task.js`, counter(name)],
    ]);
    const roles = { a: { page: "./a/index.html" }, b: { page: "./b/index.html" } };
    expect(await runRoles(roles, Object.fromEntries(files))).toEqual(["a1", "b1"]);
  });

  it.each([
    ["is in a hidden folder", "node_modules/.pnpm/data.txt"],
    ["has the name of a file in public", "data.txt"],
    ["is in assets, and has a namesake at the top", "assets/data.txt"],
  ])("is served if it %s", async (_, path) => {
    const page = `import url from "./${path}?url"; console.log(await (await fetch(url)).text());`;
    const files = {
      "index.html": '<script type="module" src="/page.js"></script>',
      "data.txt": "top",
      [path]: "own",
      "public/data.txt": "public",
    };
    expect((await runPage({ page, role: { page: "./index.html" }, files })).lines("tab")).toEqual(["own"]);
  });

  it("keeps its URL in an upgrade of a build, so an old tab gets the new contents", async () => {
    const app = `import { defineApp } from "seedquake/app";
      export default defineApp({ roles: { tab: { page: "./dist/index.html", tabs: 2 } }, operate: () => 0 });`;
    const files = { ...site("new"), ...site("old", "old/"), "old/package.json": '{ "type": "module" }', "old/test.app.js": app };
    const [faults, scenario] = [[{ upgrade: ["tab1"], at: "1500ms" }], { old: { app: "./old/test.app.js" } }];
    const { lines } = await runPage({
      page: "",
      role: { page: "./dist/index.html", tabs: 2 },
      files,
      faults,
      scenario,
      forMs: 5_000,
    });
    expect(lines("tab1")[2]).toBe("/assets/data.txt new");
    expect(lines("tab1")).toContain("composed new");
    expect([lines("tab2")[0], lines("tab2")[4]]).toEqual(["/assets/data.txt old", "/assets/data.txt new"]);
  });
});

it.each(["./logo.svg", "./data.json", "./data.json?raw", "./old.cjs"])("two imports of %s give one module", async (name) => {
  const page = `const [first, second] = [await import("${name}"), await import("${name}")];
    console.log(first === second, first[Symbol.toStringTag], first.default !== undefined);`;
  const { lines } = await runPage({ page, files: { "logo.svg": "<svg/>", "data.json": "{}", "old.cjs": "module.exports = 1;" } });
  expect(lines("tab")).toEqual(["true Module true"]);
});

it.each(["task.js", "task.mjs", "task.cjs"])("a worker runs from the import of %s?url", async (name) => {
  const { lines } = await runPage({
    page: `import url from "./${name}?url"; new Worker(url);`,
    files: { [name]: 'console.log("runs");' },
  });
  expect(lines("tab")).toEqual(["runs"]);
});
