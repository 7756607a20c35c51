/** The compiled code that the bundle keeps, in a copy that no other test starts. */

import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";

const root = join(import.meta.dirname, "..", "..");
const copy = mkdtempSync(join(tmpdir(), "seedquake-compiled-"));
afterAll(() => rmSync(copy, { recursive: true }));

const doors = ["dist/harness/cli.js", "dist/harness/campaign/executors/worker.js", "dist/protocols/index.js"];
for (const path of ["package.json", "dist/bundle", "dist/harness/report/page", ...doors])
  cpSync(join(root, path), join(copy, path), { recursive: true, filter: (file) => !file.includes(".compiled") });
symlinkSync(join(root, "node_modules"), join(copy, "node_modules"), "junction");

const right = "protocol: raft\nworkload: { key-value: { operations: 5, within: 1s } }\n";

/** `seconds`: how long the command seems to take, however fast this machine is. */
function statusOf(scenario: string, seconds = 0): number | null {
  writeFileSync(join(copy, "one.yaml"), scenario);
  const clock = `let now = 0; process.uptime = () => (now += ${seconds}); require("node:timers").setTimeout = () => ({ unref() {} });`;
  writeFileSync(join(copy, "clock.cjs"), clock);
  const args = ["--require", "./clock.cjs", "dist/harness/cli.js", "run", "one.yaml", "--runs", "1", "--workers", "1"];
  return spawnSync(process.execPath, args, { cwd: copy }).status;
}

/** When each file of compiled code was written, by its use. */
function kept(): Record<string, number> {
  const folder = join(copy, "dist/bundle");
  const files = readdirSync(folder).filter((name) => name.endsWith(".compiled"));
  return Object.fromEntries(files.map((name) => [/-(.*)\.compiled/.exec(name)![1], statSync(join(folder, name)).mtimeMs]));
}

it("keeps the code of the first short and complete run, even after a mistake or a long run, and then writes no more", () => {
  expect(statusOf(`${right}ndoes: 3\n`)).toBe(2);
  expect(Object.keys(kept())).toEqual(["cli-run.partial"]);

  // By its end V8 has dropped the code of the start-up, which every later command would compile again.
  expect(statusOf(right, 600)).toBe(0);
  expect(Object.keys(kept()).sort()).toEqual(["cli-run.partial", "worker.partial"]);

  expect(statusOf(right)).toBe(0);
  const first = kept();
  expect(Object.keys(first).sort()).toEqual(["cli-run", "cli-run.partial", "worker", "worker.partial"]);

  expect(statusOf(right)).toBe(0);
  expect(kept()).toEqual(first);
});
