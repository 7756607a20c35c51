/** A suite with Linux servers, on a computer that cannot simulate them. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { environment, processOf } from "../../dev/testing/command.ts";
import { writeFiles } from "../../hosts/nodejs/testing/project.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-skipped-"));
afterAll(() => rmSync(folder, { recursive: true }));

const appWith = (role: object): string =>
  `import { defineApp } from "seedquake/app"; export default defineApp({ roles: { db: ${JSON.stringify(role)} }, operate() {} });`;
writeFiles(folder, {
  "package.json": "{}",
  "scenarios/calm.yaml": "protocol: abd-register\nworkload: { register: { operations: 20, within: 1s } }\nruns: 3\n",
  "scenarios/db.app.js": appWith({ executable: "redis-server" }),
  "scenarios/db.yaml": "app: ./db.app.js\nworkload: { register: { operations: 9, within: 1s } }\n",
  "scenarios/store.app.js": appWith({ go: "./store" }),
  "scenarios/store.yaml": "app: ./store.app.js\nworkload: { register: { operations: 9, within: 1s } }\n",
});

function onMac(...args: string[]): { status: number | null; said: string } {
  const preload = JSON.stringify(join(import.meta.dirname, "../../dev/testing/platforms/as-macos.cjs"));
  const { status, out, err } = processOf(folder, args, "", { ...environment, NODE_OPTIONS: `--require ${preload}` });
  return { status, said: out + err };
}

it("gives the reason once, names the scenarios, and passes with --no-fail-on-skip", () => {
  const { status, said } = onMac("run", "--workers", "1", "--no-fail-on-skip");
  expect(said.match(/simulated only on Linux/g), said).toHaveLength(1);
  expect(said).toContain("skipped, and so not tested: db, store");
  expect(status).toBe(0);
});

it("is inconclusive by default, also after shards", () => {
  const { status, said } = onMac("run", "--workers", "1", "--shard", "1/1", "--out", "part");
  expect([status, said]).toEqual([3, expect.stringContaining("--no-fail-on-skip accepts that")]);
  expect(onMac("merge", "part", "--workers", "1").status).toBe(3);
  expect(onMac("merge", "part", "--workers", "1", "--no-fail-on-skip").status).toBe(0);
});

it("is named by init", () => {
  const { said } = onMac("init", "--app", process.execPath);
  expect(said.match(/simulated only on Linux/g), said).toHaveLength(1);
});
