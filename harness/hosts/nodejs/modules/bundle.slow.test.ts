/** A bundled program does what its files do in Node. What it cannot do there is named with file and line. */

import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { runTraced } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { prepareFile, printedBy, writeFiles, writeIdleScenario } from "../testing/project.ts";

const project = mkdtempSync(join(tmpdir(), "bundle-"));
afterAll(() => rmSync(project, { recursive: true }));

writeFiles(project, {
  "package.json": '{ "type": "module", "version": "1.2.3" }',
  "settings.json": "{}",
  "src/library.cjs": "exports.isMain = [require.main === module, !module.parent];",
  "src/plugins/one.js": 'export default class Plugin { static self = Plugin; }; export const word = "one";',
  "src/words/two.json": '"two"',
  "src/fast.node": "",
  "src/words/LICENSE": "Permission is hereby granted",
  "src/page.html": "<html>",
  "src/broken.cjs": "export default (;",
  "src/circle/a.js": 'import { b } from "./b.js"; export function a() { return "a"; } export const both = b;',
  "src/circle/b.js": 'import "./slow.js"; import { a } from "./a.js"; export const b = a() + "b";',
  "src/circle/slow.js": 'export let ü = "ü", sum = await 0; for await (const n of [1, 2]) sum += n;',
  "migrations/1.cjs": 'exports.up = require("dual").way;',
  "migrations/2.js": 'import { way } from "dual"; export const up = await way;',
  "node_modules/dual/package.json": '{ "version": "2.0.0", "exports": { "import": "./a.mjs", "require": "./a.js" } }',
  "node_modules/dual/a.js": 'exports.way = "required";',
  "node_modules/dual/a.mjs": 'export const way = "imported";',
  "node_modules/late/index.mjs": 'export default "late";',
});

const programs: Readonly<Record<string, string>> = {
  "knows-that-it-is-main.cjs": 'console.log(require.main === module, !module.parent, require("./library.cjs").isMain);',
  "knows-that-it-is-main.js": `import { realpathSync } from "node:fs"; import { pathToFileURL } from "node:url";
    console.log(import.meta.url === pathToFileURL(realpathSync(process.argv[1])).href, "import.meta.url", typeof module);`,
  "makes-its-own-require.js": `import { createRequire } from "node:module";
    const require = createRequire(import.meta.url);
    console.log(require("../package.json").version, createRequire(import.meta.url)("./library.cjs").isMain[0]);`,
  "computes-its-imports.js": `import { readdirSync } from "node:fs";
    const folder = new URL("./plugins/", import.meta.url);
    for (const name of readdirSync(folder)) {
      const relative = ["./plugins", name].join("/");
      console.log((await import(new URL(name, folder))).default.name, (await import(relative)).word);
    }`,
  "leaves-out-the-extension.cjs": 'for (const name of ["two"]) console.log(require("./words/" + name));',
  "never-reaches-some-requires.cjs": `if (process.env.NEVER) [require("./page.html"), require("./fast.node"), require("./broken.cjs"), import("none")];
    try { require("absent"); } catch ({ code }) { import("absent").catch((error) => console.log(code, error.code)); }`,
  "lists-its-migrations.js": `import { readdirSync } from "node:fs";
    const [folder, all] = [new URL("../migrations/", import.meta.url), []];
    for (const name of readdirSync(folder)) all.push((await import(new URL(name, folder))).up);
    console.log(all.join(), (await import(["late", "index.mjs"].join("/"))).default);`,
  "waits-in-a-circle.js": 'import { both } from "./circle/a.js"; import { sum } from "./circle/slow.js"; console.log(both, sum);',
  "patches-the-module-system.cjs": `const Module = require("node:module"), { require: before } = Module.prototype, seen = [];
    Module.prototype.require = function (name) { seen.push(Module._resolveFilename(name, this).split("/").pop()); return before.call(this, name); };
    const first = require("../migrations/1.cjs");
    delete require.cache[require.resolve("../migrations/1.cjs")];
    const { version } = JSON.parse(require("fs").readFileSync(require.resolve("dual").replace("a.js", "package.json")));
    console.log(first === require("../migrations/1.cjs"), seen.join(), version, module instanceof Module, module.children[0].loaded);`,
  "imports-from-a-string.cjs": `const code = "return import(name)";
    Promise.all([new Function("name", code)("node:fs"), eval("import('node:fs')"), (0, eval)("import('./plugins/one.js')")]).then(([a, b, c]) =>
      console.log(a.default === require("fs"), b.default === a.default, c.word, Function("return this")().process === process));`,
  "loads-what-it-wrote.cjs": `const fs = require("fs"), file = fs.mkdtempSync("/tmp/made-") + "/a.js";
    fs.writeFileSync(file, "exports.n = 7"); console.log(require(file).n); fs.rmSync(file); fs.rmdirSync(file.slice(0, -5));`,
  "parses-its-arguments.cjs": 'console.log(require("node:util").parseArgs({ strict: false }).values.port);',
  "replaces-globals.js": `globalThis.fetch = () => "own"; globalThis.WebSocket = 5;
    Object.defineProperty(globalThis, Symbol.for("state"), { value: 1, configurable: false });
    console.log(fetch(), WebSocket, globalThis[Symbol.for("state")], "later" in globalThis);`,
  "is-the-main-thread.js": 'import { isMainThread, threadId } from "node:worker_threads"; console.log(isMainThread, threadId);',
};

it.each(Object.entries(programs))("%s prints what it prints in Node", async (name, text) => {
  writeFiles(project, { [`src/${name}`]: text });
  const { stdout } = spawnSync(process.execPath, [join(project, "src", name), "--port=1"], { encoding: "utf8", env: {} });
  expect(await printedBy(project, { entry: `./src/${name}`, args: ["--port=1"] })).toEqual([stdout.trim()]);
});

it("names the line of an import that is sure to fail", async () => {
  writeFiles(project, { "src/sure.js": '\nimport "./nowhere.js";', "src/surer.js": 'import "./broken.cjs";' });
  await expect(printedBy(project, { entry: "./src/sure.js" })).rejects.toThrow(
    'sure.js:2:8: this cannot be bundled: could not resolve "./nowhere.js"',
  );
  await expect(printedBy(project, { entry: "./src/surer.js" })).rejects.toThrow(
    "broken.cjs:1:17: this cannot be bundled: unexpected",
  );
});

it("presets NODE_ENV, unless the role unsets it, and gives clients the first role as `servers`", async () => {
  writeFiles(project, {
    "src/env.cjs": "console.log(String(process.env.NODE_ENV));",
    "two.app.js": `import { defineApp } from "seedquake/app";
      export default defineApp({
        roles: { api: { entry: "./src/env.cjs" }, db: { entry: "./src/env.cjs", env: { NODE_ENV: undefined } } },
        operate: (op, { servers }) => console.log(servers.join()),
      });`,
    "two.yaml": "app: ./two.app.js\nclients: 1\nworkload: { counter: { operations: 1, within: 1s } }\ncheck: invariants\n",
  });
  const prepared = await prepareFile(join(project, "two.yaml"));
  const { trace } = await inMacrotask(() => runTraced(prepared, 1));
  const lines = trace.flatMap((one) => (one.kind === "log" ? [`${one.node} ${one.message}`] : []));
  expect(lines).toEqual(expect.arrayContaining(["api production", "db undefined", "c1 api"]));
});

it("says what is wrong with the modules of a role", async () => {
  const entry = "./src/library.cjs";
  await expect(printedBy(project, { entry, modules: ["src/plugins"] })).rejects.toThrow(
    '`modules` names "src/plugins", and there is no such package',
  );
  await expect(printedBy(project, { entry, modules: "ejs" as never })).rejects.toThrow('found "ejs"; write ["ejs"]');
});

describe("the command", () => {
  const run = (lines: readonly string[]) => {
    writeFiles(project, { "src/server.cjs": lines.join("\n") });
    const args = ["run", writeIdleScenario(project, { entry: "./src/server.cjs" }), "--shrink", "none", "--workers", "2"];
    return spawnSync(process.execPath, [join(import.meta.dirname, "../../../../dist/harness/cli.js"), ...args], {
      cwd: project,
      encoding: "utf8",
    });
  };

  it("reports once what a program misses and hides, and of state that would leak into the next run", () => {
    const { stderr, stdout } = run([
      'try { require("./fast.node"); } catch {}',
      'try { require("node:child_process").execSync("true"); } catch {}',
      'try { require("node:fs").readFileSync("settings.json"); } catch {}',
      'require(require("node:path").join(__dirname, "library.cjs"));',
      'const events = require("node:events"); events.starts = (events.starts ?? 0) + 1;',
      'if (events.starts > 1) throw new Error("it has leaked");',
      'try { require("node:fs").readFileSync("nowhere"); } catch {}',
    ]);
    expect(`${stdout}${stderr}`.match(/server.cjs:\d: .*/g)?.sort()).toEqual([
      expect.stringMatching(/^server.cjs:1: src.fast.node is a native add-on/),
      expect.stringMatching(/^server.cjs:2: node:child_process cannot run/),
      expect.stringMatching(/^server.cjs:3: .* add files: \[".\/settings.json"\] to the role app \(.*first at seed 1\)$/),
      expect.stringMatching(/^server.cjs:5: "starts" is kept in node:events/),
    ]);
    expect(stdout).toContain("1 unknown");
    expect(stdout).not.toMatch(/leaked|invalid/);
  });

  it.each([
    ["a real timer", 'Object.getPrototypeOf(process).getBuiltinModule("timers").setTimeout(() => {}, 1);'],
    ["work in Node's thread pool", 'Object.getPrototypeOf(process).getBuiltinModule("crypto").checkPrime(7n, () => {});'],
  ])("names the line that reaches %s, and gives no verdict", (what, line) => {
    const { stdout, stderr, status } = run(["", line]);
    expect([status, stdout]).toEqual([3, expect.stringContaining(`src/server.cjs:2 reaches ${what}`)]);
    expect(stderr).toMatch(/seedquake explain .*cannot-host/);
  });
});
