/** The compiled code that the bundle keeps, in a copy that no other test starts. */

import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { packedFiles } from "../../cli/init/pack.ts";
import { onDemandLibraries } from "./libraries.ts";

const root = join(import.meta.dirname, "../../..");
const copy = mkdtempSync(join(tmpdir(), "seedquake-compiled-"));
afterAll(() => rmSync(copy, { recursive: true }));

for (const path of packedFiles(root).filter((path) => path === "package.json" || path.startsWith("dist/")))
  cpSync(join(root, path), join(copy, path));
symlinkSync(join(root, "node_modules"), join(copy, "node_modules"), "junction");

const right = "protocol: raft\nworkload: { key-value: { operations: 5, within: 1s } }\n";

/** `seconds`: how long the command seems to take, however fast this machine is. */
function statusOf(scenario: string, seconds = 0, command = ["run", "--runs", "1", "--workers", "1"]): number | null {
  writeFileSync(join(copy, "one.yaml"), scenario);
  const clock = `let now = 0; process.uptime = () => (now += ${seconds}); require("node:timers").setTimeout = () => ({ unref() {} });`;
  writeFileSync(join(copy, "clock.cjs"), clock);
  const args = ["--require", "./clock.cjs", "dist/harness/cli.js", ...command, "one.yaml"];
  return spawnSync(process.execPath, args, { cwd: copy }).status;
}

const folder = join(copy, "dist/bundle");
const caches = (): string[] =>
  readdirSync(folder)
    .filter((name) => name.endsWith(".compiled"))
    .sort()
    .map((name) => join(folder, name));
/** The uses in the first line of each cache: that of the main thread, then that of the workers. */
const uses = (): string[] =>
  caches().map((file) => readFileSync(file).toString("latin1", 0, 400).split("\n")[0]!.trim().replace(/^\S+ /, ""));

it("saves the code of the first short and complete run, even after a mistake or a long run, and then writes no more", () => {
  expect(statusOf(`${right}ndoes: 3\n`)).toBe(2);
  expect(uses()).toEqual(["run:start"]);

  // By its end V8 has dropped the code of the start-up, which every later command would compile again.
  expect(statusOf(right, 600)).toBe(0);
  expect(uses()).toEqual(["run:start", "late"]);

  expect(statusOf(right)).toBe(0);
  expect(uses()).toEqual(["run:start run", "late worker"]);

  const written = caches().map((file) => statSync(file).mtimeMs);
  expect(statusOf(right)).toBe(0);
  expect(caches().map((file) => statSync(file).mtimeMs)).toEqual(written);
});

it("adds the code of another command to the same cache, and replaces a cache that is damaged", () => {
  const [main] = caches();
  const before = statSync(main!).size;
  expect(statusOf(right, 0, ["show"])).toBe(0);
  expect(uses()).toEqual(["run:start run show", "late worker"]);
  expect(statSync(main!).size).toBeGreaterThan(before);

  writeFileSync(main!, "run show\nno code");
  expect(statusOf(right, 0, ["show"])).toBe(0);
  expect(uses()[0]).toBe("show");
});

it("does not use code that was compiled in another folder, whose stack traces would lead there", () => {
  const [main] = caches();
  const data = readFileSync(main!);
  writeFileSync(main!, Buffer.concat([Buffer.from("A"), data.subarray(1)]));
  expect(statusOf(right)).toBe(0);
  expect(uses()[0]).toBe("run");
});

it("initializes no module of the simulated browser for a protocol, and loads no library that is loaded on demand", () => {
  writeFileSync(join(copy, "one.yaml"), right);
  const coverage = join(copy, "coverage");
  const args = ["dist/harness/cli.js", "run", "one.yaml", "--runs", "1", "--workers", "1"];
  expect(spawnSync(process.execPath, args, { cwd: copy, env: { ...process.env, NODE_V8_COVERAGE: coverage } }).status).toBe(0);
  const scripts = readdirSync(coverage).flatMap((name) => JSON.parse(readFileSync(join(coverage, name), "utf8")).result);
  // The bundle names the function that initializes a module by its path.
  const functions = scripts.flatMap((script) => script.functions);
  const counts = (folder) =>
    functions.filter(({ functionName }) => functionName.startsWith(folder)).map(({ ranges }) => ranges[0].count);
  expect(counts("harness/sim/")).toContain(1);
  expect(new Set(counts("harness/hosts/browser/"))).toEqual(new Set([0]));
  expect(scripts.map(({ url }) => url).filter((url) => url.includes("/harness/libraries/"))).toEqual([]);
  const bundle = readFileSync(join(folder, "seedquake.js"), "latin1");
  expect(onDemandLibraries.filter((name) => bundle.includes(`// node_modules/${name}/`))).toEqual([]);
});
