/** The compiled code that the bundle keeps, in a copy that no other test starts. */

import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";

const root = join(import.meta.dirname, "..", "..");
const copy = mkdtempSync(join(tmpdir(), "seedquake-compiled-"));
afterAll(() => rmSync(copy, { recursive: true }));

const doors = ["dist/harness/cli.js", "dist/harness/run/worker.js", "dist/protocols/index.js"];
for (const path of ["package.json", "dist/bundle", "dist/harness/report/page", ...doors])
  cpSync(join(root, path), join(copy, path), { recursive: true, filter: (file) => !file.includes(".compiled") });
symlinkSync(join(root, "node_modules"), join(copy, "node_modules"), "junction");

function statusOf(scenario: string): number | null {
  writeFileSync(join(copy, "one.yaml"), scenario);
  return spawnSync(process.execPath, ["dist/harness/cli.js", "run", "one.yaml", "--runs", "1"], { cwd: copy }).status;
}

/** When each file of compiled code was written, by its use. */
function kept(): Record<string, number> {
  const folder = join(copy, "dist/bundle");
  const files = readdirSync(folder).filter((name) => name.endsWith(".compiled"));
  return Object.fromEntries(files.map((name) => [/-(.*)\.compiled/.exec(name)![1], statSync(join(folder, name)).mtimeMs]));
}

it("keeps the code of the first complete run, even after a mistake, and then writes no more", () => {
  const right = "protocol: raft\nworkload: { key-value: { operations: 5, within: 1s } }\n";
  expect(statusOf(`${right}ndoes: 3\n`)).toBe(2);
  expect(Object.keys(kept())).toEqual(["cli-run.partial"]);

  expect(statusOf(right)).toBe(0);
  const first = kept();
  expect(Object.keys(first).sort()).toEqual(["cli-run", "cli-run.partial", "worker"]);

  expect(statusOf(right)).toBe(0);
  expect(kept()).toEqual(first);
});
