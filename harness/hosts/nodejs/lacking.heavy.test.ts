/** Whatever Node.js has and a simulated process lacks is named, and is never the program's own error. */

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { builtinModules } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { allowLine } from "../../observations/allow.ts";
import { runOnce } from "../../run/simulate.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";
import { absentGlobals } from "./builtins/absent.ts";
import { kindOfRead } from "./lacking.ts";
import { ownGlobals } from "./program.ts";
import { prepareFile, printedBy, writeFiles } from "./testing/project.ts";

const root = mkdtempSync(join(tmpdir(), "seedquake-lacking-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));
let count = 0;
function project(files: Record<string, string>): string {
  const folder = join(root, `p${count++}`);
  writeFiles(folder, { "package.json": "{}", ...files });
  return folder;
}

/** What a script prints as JSON in the running version of Node, without the test runner's additions. */
const inNode = (script: string) =>
  JSON.parse(
    execFileSync(process.execPath, ["--no-warnings", join(project({ "main.cjs": script }), "main.cjs")], { encoding: "utf8" }),
  );

describe("the running Node.js", () => {
  /** They are the real ones, because they have no clock, randomness, input or output of their own, or are patched in globals.ts. */
  const passed = new RegExp(
    `^(?:${[
      "Buffer|URL|URLSearchParams|URLPattern|DOMException|QuotaExceededError|AbortController|EventTarget|(?:Custom|Message|Close|Error)?Event",
      "Text(?:En|De)coder(?:Stream)?|(?:Transform|Writable|Readable|ReadableByte|Compression|Decompression)Stream\\w*|\\w+QueuingStrategy",
      "queueMicrotask|structuredClone|atob|btoa|MessagePort|Blob|File|FormData|Headers|Request|Response",
      "Performance(?:Entry|Mark|Measure|Observer|ObserverEntryList|ResourceTiming)?|Crypto|CryptoKey|SubtleCrypto",
    ].join("|")})$`,
  );

  it("has no global that is neither simulated, nor absent, nor safe to use as it is", () => {
    const names: string[] = inNode(`const language = require("vm").runInNewContext("Object.getOwnPropertyNames(globalThis)");
      console.log(JSON.stringify(Object.getOwnPropertyNames(globalThis).filter((name) => !language.includes(name))));`);
    const known = [...ownGlobals, ...absentGlobals.map(({ name }) => name)] as string[];
    expect(names).toContain("BroadcastChannel");
    expect(names.filter((name) => !known.includes(name) && !passed.test(name))).toEqual([]);
  });

  it("has no global or exported function whose use fails without being named", async () => {
    const modules = builtinModules.filter((name) => !name.startsWith("_")).map((name) => name.replace(/^(?:node:)?/, "node:"));
    const holders = ["globalThis", "crypto.subtle", "performance", ...modules.map((name) => `require("${name}")`)];
    const uses: string[] = inNode(`const uses = [];
      for (const holder of ${JSON.stringify(holders)}) {
        const object = eval(holder), names = holder === "globalThis" ? Object.getOwnPropertyNames(object) : [];
        for (const name in object) names.push(name);
        for (const name of names)
          if (/^[a-z]\\w*$/i.test(name) && (holder === "globalThis" ? object[name] : typeof object[name] === "function")) uses.push(holder + "." + name);
      }
      console.log(JSON.stringify(uses));`);
    expect(uses.length).toBeGreaterThan(800);
    const [missing] = await printedBy(
      project({
        "main.cjs": `console.log(JSON.stringify([${uses.map((use) => `typeof ${use} === "undefined" && '${use}'`).join(",\n")}].filter(Boolean))); setInterval(() => {}, 1e6);`,
      }),
      { entry: "./main.cjs" },
    );
    const lacking: string[] = JSON.parse(missing!);
    expect(lacking).toContain('require("node:module").runMain');
    for (const use of lacking)
      expect((await outcomeOf({ serving: `try { ${use}(); } catch {}` })).sentence, use).toContain(
        `${use.split(".").at(-1)} is not simulated`,
      );
  });
});

/** One run of a counter whose server runs these statements while it loads and at each request. */
async function runOf({ loading = "", serving = "", entry = "main.cjs", more = {}, allow = "" }) {
  const folder = project({
    ...more,
    [entry]: `${loading}
      let count = 0;
      process.getBuiltinModule("http").createServer((request, response) => {
        ${serving}
        response.end(String(request.url === "/read" ? count : ++count));
      }).listen(3000);`,
    "own.app.mjs": `export default { roles: { api: { entry: "./${entry}" } },
      operate: async (op) => Number(await (await fetch("http://api:3000/" + op.f)).text()) };`,
    "own.yaml": `app: ./own.app.mjs\nclients: 1\nworkload: { counter: { operations: 2, within: 1s } }\ncheck: invariants\nstrategy: random\n${allow}`,
  });
  const prepared = await prepareFile(join(folder, "own.yaml"));
  return await inMacrotask(() => runOnce(prepared, 1));
}

async function outcomeOf(program: Parameters<typeof runOf>[0]) {
  const run = await runOf(program);
  return { verdict: run.verdict, sentence: run.violation?.sentence ?? run.unknown };
}

describe("a run", () => {
  const child = 'try { require("child_process").execSync("true"); } catch {}';
  const dependency = (name: string, code: string) => ({
    [`node_modules/${name}/package.json`]: "{}",
    [`node_modules/${name}/index.js`]: code,
  });
  const named = (api: string) => ({ verdict: "unknown", sentence: expect.stringContaining(api) });

  it.each([
    ["dies of the TypeError", { loading: "process.report.getReport();" }, "process.report"],
    ["catches the TypeError", { serving: "try { process.report\n.getReport(); } catch {}" }, "process.report"],
    ["dies of a copy", { loading: "const { report: own } = process; own.getReport();" }, "process.report"],
    [
      "prints the error of a copy",
      { loading: 'const { runMain } = require("module");', serving: "try { runMain(); } catch (error) { console.log(error); }" },
      "module.runMain",
    ],
    [
      "catches the error of an import",
      { entry: "main.mjs", loading: 'import { runMain } from "module";', serving: "try { runMain(); } catch {}" },
      "module.runMain",
    ],
    ["catches a refusal", { serving: 'try { require("child_process").execSync("true"); } catch {}' }, "node:child_process"],
    ["dies of process.binding", { loading: 'process.binding("fs");' }, "process.binding"],
  ])("has no verdict if the program %s", async (_, program, api) => {
    expect(await outcomeOf(program)).toEqual(named(api));
  });

  it("does not blame the use of navigator on the program, because Node.js has it", async () => {
    const outcome = await outcomeOf({ serving: "const cores = navigator.hardwareConcurrency;" });
    expect(outcome).toMatchObject(named("the global navigator"));
  });

  it("passes after feature tests, a polyfill, and a call that a package tries while it loads", async () => {
    const serving = `
      if (typeof navigator !== "undefined" && navigator.locks) throw new Error("has navigator");
      if ("navigator" in globalThis || globalThis.navigator?.locks || process.report) throw new Error("has navigator");
      const agent = typeof window === "object" ? window.navigator.userAgent : typeof navigator;
      require("module").runMain?.();
      require("late");
      globalThis.localStorage ??= { getItem: () => "own" };
      if (localStorage.getItem() !== "own") throw new Error("no polyfill");`;
    expect(await outcomeOf({ serving, more: dependency("late", child) })).toEqual({ verdict: "valid" });
  });

  const addOn = { ...dependency("image", 'require("./image.node");'), "node_modules/image/image.node": "" };
  const settings = { "settings.json": "{}", ".env": "A=1" };
  const caught = (code: string) => `const fs = require("fs"); try { ${code}; } catch {}`;

  it.each([
    ["makes a refused call while it loads", { loading: child }, "unsupported-api"],
    [
      "has a package make that call",
      { loading: 'require("run")();', more: dependency("run", `module.exports = () => { ${child} };`) },
      "unsupported-api",
    ],
    ["does without a package that needs an add-on", { loading: caught('require("image")'), more: addOn }, "unsupported-api"],
    [
      "changes a file that it watches",
      { loading: caught('fs.watch("/data")'), serving: 'fs.writeFileSync("/data/a", "1");' },
      "unsupported-api",
    ],
    [
      "does without a file of the project",
      { loading: caught('fs.readFileSync("settings" + ".json")'), more: settings },
      "missing-file",
    ],
    ["makes a refused call while it serves", { serving: child }, "unsupported-api"],
  ])("has no verdict if the program %s, unless the scenario allows that", async (_, program, code) => {
    const { verdict, observations = [] } = await runOf(program);
    expect([verdict, observations.map((one) => one.code)]).toEqual(["unknown", [code]]);
    expect(await outcomeOf({ ...program, allow: allowLine(observations) })).toEqual({ verdict: "valid" });
  });

  it.each([
    ["a package probes while it loads", { loading: 'require("probe");', more: dependency("probe", child) }, 1],
    [
      "a package probes just after it has loaded",
      {
        entry: "main.mjs",
        loading: 'import "probe"; await new Promise((done) => setTimeout(done, 5));',
        more: dependency("probe", `process.nextTick(() => { ${child} });`),
      },
      1,
    ],
    [
      "a package does without an add-on",
      { loading: 'require("any");', more: { ...addOn, ...dependency("any", caught('require("image")')) } },
      1,
    ],
    [
      "the program tests for a file of the project",
      { loading: caught('fs.accessSync("settings" + ".json")'), more: settings },
      1,
    ],
    ["the program does without a file of variables", { loading: caught('fs.readFileSync(".e" + "nv")'), more: settings }, 1],
    [
      "the program creates the file that it has missed",
      {
        loading: `${caught('fs.readFileSync("settings" + ".json")')} fs.writeFileSync("settings" + ".json", "");`,
        more: settings,
      },
      0,
    ],
    ["nothing changes a watched file", { loading: caught('fs.watch("/data")'), serving: 'fs.writeFileSync("/tmp/a", "1");' }, 0],
  ])("passes if %s", async (_, program, gaps) => {
    const { verdict, observations = [] } = await runOf(program);
    expect([verdict, observations.map((one) => one.code)]).toEqual(["valid", Array(gaps).fill("absent-feature")]);
  });

  it("ends if a program floods its sockets, but not if it only writes much", async () => {
    const writes = (count: number) =>
      `request.socket.cork(); for (let i = 0; i < ${count}; i++) request.socket.write(""); request.socket.uncork();`;
    expect(await outcomeOf({ serving: writes(210_000) })).toEqual(
      named("api has written to its sockets 200000 times within a second"),
    );
    expect(await outcomeOf({ serving: writes(20_000) })).toEqual({ verdict: "valid" });
  });

  it("keeps the program's own TypeError as a violation", async () => {
    const outcome = await outcomeOf({
      loading: "const { report } = process, { navigator: own } = globalThis;",
      serving: "request.user.name;",
    });
    expect(outcome).toEqual({ verdict: "invalid", sentence: expect.stringContaining("reading 'name'") });
  });
});

it.each([
  [
    "use",
    [
      "@.y",
      "@['y']",
      "@(1)",
      "new @;",
      "new globalThis.@;",
      "class A extends @ {}",
      "a instanceof @)",
      "(0, m.@)(1)",
      "typeof @.y",
      "'y' in @;",
    ],
  ],
  ["test", ["typeof @;", "typeof(@)", "@?.y", "@ && 1", "@ ?? 1", "if (a.@) (b)()", "!a.@;", "@ === b", "void 0 !== a.@)"]],
  ["copy", ["const a = @;", "f(@)", "const { @ } = a", "[@, ...b]"]],
])("a read is a %s in %j", (kind, texts) => {
  expect(texts.map((text) => kindOfRead(...(text.split("@") as [string, string])))).toEqual(texts.map(() => kind));
});
