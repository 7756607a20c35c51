/** Each probe is a module whose default export shows how an import was resolved. It is built by the real Vite, and run as a page. */

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runInNewContext } from "node:vm";
import { expect, it, onTestFinished } from "vitest";
import { installSet, packageSets } from "../../../dev/testing/packages.ts";
import { writeFiles } from "../../nodejs/testing/project.ts";
import { runPage } from "../testing/pages.ts";

/** The fields of a package.json, and the code of its files. Each other file that the fields name exports its own name. */
const packages: Record<string, readonly [fields: object, files?: Record<string, string>]> = {
  production: [{ exports: { development: "./development.mjs", production: "./production.mjs", default: "./default.mjs" } }],
  browser: [{ exports: { node: "./node.mjs", worker: "./worker.mjs", browser: { import: "./web.mjs" }, default: "./any.mjs" } }],
  module: [{ exports: { module: "./module.mjs", import: "./import.mjs" } }],
  "module-field": [{ main: "./main.js", module: "./module.mjs" }],
  "browser-field": [{ main: "./main.js", module: "./module.mjs", browser: "./web.js" }],
  "browser-map": [
    { browser: { "./node.js": "./web.js", fs: false } },
    { "index.js": 'module.exports = [require("./node"), typeof require("fs").open];' },
  ],
  "map-without-endings": [
    { browser: { "./lib/node": "./lib/web" } },
    { "index.js": 'module.exports = require("./lib/node");', "lib/node.js": "exports.a = 1;", "lib/web.js": "exports.a = 2;" },
  ],
  "map-after-exports": [{ exports: { default: "./node.js" }, browser: { "./node.js": "./web.js" } }],
  "private-imports": [
    { type: "module", imports: { "#own": { node: "./node.mjs", browser: "./web.mjs" } } },
    { "index.js": 'export { default } from "#own";' },
  ],
  optional: [{}, { "index.js": 'try { module.exports = require("absent"); } catch { module.exports = "caught"; }' }],
  compiled: [{}, { "index.js": 'exports.__esModule = true; exports.default = "inner";' }],
  "process-test": [{}, { "index.js": 'module.exports = typeof process !== "undefined" && process.env.NODE_ENV;' }],
  "module-variables": [{ type: "module" }, { "index.js": "export default [typeof module, typeof exports, typeof __dirname];" }],
  "script-variables": [{}, { "index.js": "module.exports = typeof __dirname;" }],
  "global-object": [
    {},
    { "index.js": 'const found = Function("return this")(); module.exports = [found === globalThis, typeof found.process];' },
  ],
};

const probes: Record<string, string> = {
  ...Object.fromEntries(Object.keys(packages).map((name) => [name, `import value from "probe-${name}"; export default value;`])),
  "mjs-without-ending": 'export { default } from "../src/only";',
  "ts-beside-js": 'export { default } from "../src/both";',
  "json-member": 'export { member as default } from "../src/data.json";',
  raw: 'export { default } from "../src/query.sql?raw";',
  url: 'import url from "../src/query.sql?url"; export default typeof url;',
  glob: 'export default Object.keys(import.meta.glob("../src/*.js", { eager: true }));',
  "whole-env": 'const { UNSET = "fallback" } = process.env; export default UNSET;',
  "unset-variable": 'export default process.env.UNSET ?? "fallback";',
  "node-env": "export default process.env.NODE_ENV;",
  hot: "export default typeof import.meta.hot;",
};

const exporting = (file: string): string =>
  `${/\.(?:mjs|ts)$|^src/.test(file) ? "export default" : "module.exports ="} "${file}";`;
const files: Record<string, string> = {
  ...Object.fromEntries(["src/only.mjs", "src/both.ts", "src/both.js"].map((file) => [file, exporting(file)])),
  "src/data.json": '{ "member": 1 }',
  "src/query.sql": "select 1",
  ...Object.fromEntries(Object.entries(probes).map(([name, code]) => [`probes/${name}.js`, code])),
};
for (const [name, [fields, own]] of Object.entries(packages)) {
  const manifest = JSON.stringify({ name: `probe-${name}`, ...fields });
  const named = [...manifest.matchAll(/\.\/(\w+\.m?js)/g)].map(([, file]) => [file, exporting(file!)]);
  for (const [file, text] of [...named, ...Object.entries({ ...own, "package.json": manifest })])
    files[`node_modules/probe-${name}/${file}`] = text!;
}
const page = Object.keys(probes)
  .map((name, i) => `import value${i} from "./probes/${name}.js"; console.log("${name} " + JSON.stringify(value${i}));`)
  .join("\n");

it("resolves imports as Vite does", { timeout: 300_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-vite-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  installSet(packageSets.bundlers, folder);
  const build = `import { build } from "vite";
    const rollupOptions = { input: "page.js", output: { format: "iife" } };
    const { output } = await build({ configFile: false, logLevel: "silent", build: { write: false, modulePreload: false, rollupOptions } });
    console.log(output[0].code);`;
  writeFiles(folder, { ...files, "page.js": page, "build.js": build });
  const env = { ...process.env, NODE_ENV: "production" };
  const ofVite: string[] = [];
  runInNewContext(execFileSync(process.execPath, ["build.js"], { cwd: folder, env, encoding: "utf8" }), {
    console: { log: (line: string) => ofVite.push(line) },
  });
  expect(ofVite).toHaveLength(25);
  expect((await runPage({ page, files, forMs: 100 })).lines("tab")).toEqual(ofVite);
});
