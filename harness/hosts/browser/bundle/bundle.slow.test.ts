import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { writeFiles } from "../../nodejs/testing/project.ts";
import { runPage } from "../testing/pages.ts";
import { bundleScript } from "./build.ts";
import { readHtmlPage } from "./html.ts";

const linesOf = async (page: string, files: Record<string, string> = {}, role: object = {}): Promise<string[]> =>
  (await runPage({ page, files, role, forMs: 100 })).lines("tab");

it("keeps the names of functions and classes that two modules have", async () => {
  const module = `export class Store {} export class Own { static self = Own; } export function save() {} export const load = () => {};
    export const Later = class {}; export default function () {}
    export function inner() { function save() {} const Store = () => {}; let load; load = function () {}; return [save, Store, load, { key() {}, other: () => {} }.other]; }`;
  const page = `import * as a from "./a.js"; import * as b from "./b.js";
    for (const one of [a, b, await import("./c.js")])
      console.log([one.Store, one.Own, one.save, one.load, one.Later, one.default, ...one.inner()].map(({ name }) => name).join());
    function sole() { function first() {} const second = () => {}; return [first, second, class Third {}]; }
    console.log(String(sole).includes("__name"));`;
  const names = "Store,Own,save,load,Later,default,save,Store,load,other";
  expect(await linesOf(page, { "a.js": module, "b.js": module, "c.js": module })).toEqual([names, names, names, "false"]);
});

it("takes a task for each kind of dynamic import, and runs the module only then", async () => {
  const says = (name: string): string => `console.log("${name}");`;
  const page = `const which = "d";
    for (const load of [() => import("./a.js"), () => import("./b.cjs"), () => import("./c.js"), () => import(\`./more/\${which}.js\`)]) {
      const loading = load();
      for (let i = 0; i < 50; i++) await undefined;
      console.log("microtasks");
      console.log((await loading).value);
    }
    await import("absent").catch((error) => console.log(error.message));`;
  const files = {
    "a.js": `${says("a")} export const value = 1;`,
    "b.cjs": `${says("b")} exports.value = 2;`,
    "c.js": `${says("c")} export const value = await 3;`,
    "more/d.js": `${says("d")} export const value = 4;`,
  };
  expect((await linesOf(page, files)).join(" ")).toBe(
    "microtasks a 1 microtasks b 2 microtasks c 3 microtasks d 4 Cannot find module 'absent'",
  );
});

it("has no verdict if the page imports a name that no bundler can follow", async () => {
  const { run } = await runPage({ page: 'await import(["./a", "js"].join("."));', forMs: 100 });
  expect(run.unknown).toContain('imports "./a.js" by a computed name');
});

it("runs ES modules in strict mode, and CommonJS only if it says so", async () => {
  const test = "(function () { return this === undefined; })()";
  const page = `import sloppy from "./sloppy.cjs"; console.log(${test}, sloppy.join());`;
  const files = {
    "sloppy.cjs": `module.exports = [${test}, require("./strict.cjs"), require("./module.js").isStrict];`,
    "strict.cjs": `"use strict"; module.exports = ${test};`,
    "module.js": `export const isStrict = ${test};`,
  };
  expect(await linesOf(page, files)).toEqual(["true false,true,true"]);
});

it("gives each tab its own classes and module state", async () => {
  const page =
    'import { Store } from "lib"; Store.prototype.count = (Store.prototype.count ?? 0) + 1; console.log(new Store().count);';
  const { lines } = await runPage({ page, files: { "node_modules/lib/index.js": "export class Store {}" }, role: { tabs: 2 } });
  expect([lines("tab1"), lines("tab2")]).toEqual([["1"], ["1"]]);
});

it("names the written lines in a trace", async () => {
  const page = 'import "./src/types.ts";\nimport { later } from "./old.cjs";\nimport { log } from "lib";\nlog();\nlater();';
  const files = {
    "src/types.ts": "interface A {\n  a: 1;\n}\nconst say = (): void => console.log(1);\nsay();",
    "old.cjs": "\n\nexports.later = function () {\n  console.log(3);\n};",
    "node_modules/lib/index.js": "export const log = () => console.log(2);",
  };
  const { run } = await runPage({ page, files, forMs: 100 });
  const sites = run.trace.flatMap((record) => (record.kind === "log" && record.event === undefined ? [record.site] : []));
  expect(sites.map((site) => site?.replace(/.*\//, ""))).toEqual(["types.ts:4", "page.js:4", "old.cjs:4"]);
});

it("takes the use of a missing API for a test while a package loads, but not in the page's own module", async () => {
  const code = "try { new AudioContext(); } catch {}";
  const files = { "node_modules/old/index.cjs": `${code} exports.a = 1;`, "node_modules/new/index.js": `${code} export {};` };
  const loaded = await runPage({ page: 'import "old/index.cjs"; import "new"; console.log("loaded");', files, forMs: 100 });
  expect([loaded.run.verdict, ...loaded.lines("tab")]).toEqual(["valid", "loaded"]);
  const { run } = await runPage({ page: 'import "./own.cjs";', files: { "own.cjs": code }, forMs: 100 });
  expect(run.unknown).toContain("needs AudioContext");
});

it("loads substitutes for packages and files, which may lack exports and import the original", async () => {
  const page =
    'import { a, unused } from "lib"; import { b } from "./b.js"; import c from "events"; console.log(a, b, c, unused);';
  const files = {
    "node_modules/lib/index.js": "export const a = 1, unused = 2;",
    "node_modules/other/package.json": JSON.stringify({ exports: { browser: "./b.js" } }),
    "node_modules/other/b.js": "export default 30;",
    "b.js": "export const b = 2;",
    "fake-lib.js": 'import * as real from "lib"; export const a = real.a * 10;',
    "fake-b.js": "export const b = 20;",
  };
  const replace = { lib: "./fake-lib.js", "./b.js": "./fake-b.js", events: "other" };
  expect(await linesOf(page, files, { replace })).toEqual(["10 20 30 undefined"]);
});

it("has the forms of import.meta.glob", async () => {
  const page = `// import.meta.glob("./*.js", { eager: true })
    const lazy = import.meta.glob(["./parts/*.js", "!**/b.js"], { import: "default" });
    console.log(Object.keys(lazy).join(), await lazy["./parts/a.js"]());
    console.log(JSON.stringify(import.meta.glob("/parts/*.sql", { eager: true, query: "?raw", import: "default" })));`;
  const files = { "parts/a.js": "export default 1;", "parts/b.js": "export default 2;", "parts/c.sql": "select" };
  expect(await linesOf(page, files)).toEqual(["./parts/a.js 1", '{"/parts/c.sql":"select"}']);
});

it("gives a file the same URL by ?url and beside its module", async () => {
  const module = 'import url from "./a.bin?url"; console.log(url, new URL("./a.bin", import.meta.url).href);';
  expect(await linesOf('import "./src/b.js";', { "src/b.js": module, "src/a.bin": "" })).toEqual([
    "/assets/@project/app/src/a.bin https://app.test/assets/@project/app/src/a.bin",
  ]);
});

it("takes a project as Vite's template has it, and masks the secrets of its env files", async () => {
  const secret = "q8Zr2LmX0vTn5KpW7yBc";
  const files = {
    "tsconfig.json": JSON.stringify({
      files: [],
      references: [{ path: "./tsconfig.node.json" }, { path: "./tsconfig.app.json" }],
    }),
    "tsconfig.node.json": JSON.stringify({ include: ["vite.config.ts"] }),
    "tsconfig.app.json": JSON.stringify({
      compilerOptions: { jsx: "react-jsx", jsxImportSource: "view", paths: { "@/*": ["./src/*"] } },
      include: ["src"],
    }),
    "node_modules/view/jsx-runtime.js": "export const jsx = (type, { src }) => type + src;",
    "public/logo.svg": "<svg/>",
    "src/app.tsx": 'import logo from "/logo.svg"; export const app = <img src={logo} />;',
    "src/main.tsx": `import { app } from "@/app";
      const { VITE_A, VITE_B, VITE_C, HOST, VITE_API_TOKEN } = import.meta.env;
      console.log(app, VITE_A, VITE_B, VITE_C, HOST, VITE_API_TOKEN.length);
      console.log(VITE_API_TOKEN);`,
    ".env": `HOST=h\nVITE_A=1\nVITE_B=\${HOST}/b\nVITE_C=1\nVITE_API_TOKEN=${secret}`,
    ".env.production": "VITE_A=2",
  };
  const { lines, run } = await runPage({ page: "", files, role: { page: "./src/main.tsx", env: { VITE_C: "3" } }, forMs: 100 });
  expect(lines("tab")).toEqual(["img/logo.svg 2 h/b 3 undefined 20", expect.any(String)]);
  expect(JSON.stringify(run.trace)).not.toContain(secret);
});

it.each([
  ['import { b } from "./a.js"; b();', /page\.js:1:10: this cannot be bundled: no matching export in "a\.js" for import "b"/],
  ['\nimport "./absent.js";', /page\.js:2:8: this cannot be bundled: could not resolve "\.\/absent\.js"/],
  ['import "https://cdn.test/a.js";', /page\.js:1:8: .*could not resolve "https:/],
  ["import.meta.glob(name);", /page\.js: .*expected literals as arguments, found import\.meta\.glob\(name\)/],
])("refuses %s", async (page, message) => {
  await expect(linesOf(page, { "a.js": "export const a = 1;" })).rejects.toThrow(message);
});

it("does not bundle the chunks that a service worker lists for its cache as workers", async () => {
  const root = mkdtempSync(join(tmpdir(), "seedquake-chunks-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  writeFiles(root, {
    "index.html": '<script type="module" src="/main.js"></script>',
    "main.js": 'navigator.serviceWorker.register("/sw.js"); import("./late.js");',
    "late.js": "export default 1;",
    "sw.js": 'importScripts(); self.cached = ["main.js", "late.js"];',
  });
  const html = await readHtmlPage([join(root, "index.html")], "https://app.test/", "production");
  const { text } = await bundleScript(html.file, { root, from: root, html, replace: {}, globals: [], mode: "production" });
  expect(Object.keys(JSON.parse(text).workers)).toEqual(["/sw.js"]);
});
