/** The kinds of file that 0.4.0 added, as that release wrote them: counterexamples of upgrades, a baseline with counts, and a saved race. */

import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { lacks, lacksIsolation } from "../../hosts/live/databases/testing/servers.ts";
import { type } from "./command.ts";

const root = join(import.meta.dirname, "../../..");

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "seedquake-released-"));
  const copy = (from: string, to: string): void => cpSync(join(root, from), join(folder, to), { recursive: true });
  copy("harness/dev/testing/released/0.4.0", ".");
  copy("harness/dev/testing/released/init/common/scenarios/mirror.ts", "scenarios/mirror.ts");
  copy("scenarios/apps/upgrades/log", "scenarios/upgrades");
  copy("scenarios/apps/upgrades/disk-format", "scenarios/upgrades");
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(root, join(folder, "node_modules/seedquake"), "junction");
  symlinkSync(join(root, "node_modules/ioredis"), join(folder, "node_modules/ioredis"), "junction");
});
afterEach(() => rmSync(folder, { recursive: true }));

async function seedquake(...args: string[]): Promise<[status: number | null, output: string]> {
  const { status, out, err } = await type(folder, ...args);
  return [status, `${out} ${err}`.replace(/\s+/g, " ")];
}

function edit(path: string, old: string, now: string): void {
  const text = readFileSync(join(folder, path), "utf8");
  expect(text).toContain(old);
  writeFileSync(join(folder, path), text.replace(old, now));
}

describe("a counterexample of an upgrade", () => {
  // The files expect their violations, so a replay that shows one exits with 0.
  it.each([
    ["log.at-once-2", "converges is violated"],
    ["disk-format.new-format-1", "(old version) returned 1 as count, but either version alone returns 2"],
  ])("%s still shows its bug", async (name, finding) => {
    const replayed = await seedquake("replay", `counterexamples/${name}.yaml`, "--futures", "1");
    expect(replayed).toEqual([0, expect.stringContaining(finding)]);
  });
});

describe("a baseline with counts", () => {
  const gate = (...flags: string[]) =>
    seedquake("run", "scenarios/mirror.yaml", "--baseline", "baseline.json", "--workers", "1", "--futures", "1", ...flags);

  it("asks for an update, which keeps the failure known", async () => {
    expect(await gate()).toEqual([3, expect.stringContaining("(rule earlier-version)")]);
    expect(await gate("--update-baseline")).toEqual([0, expect.stringContaining("1 known")]);
  });
});

it.skipIf(lacks("redis-server") || lacksIsolation())("a regression of race --save fails until its bug is fixed", async () => {
  const replay = () => seedquake("replay", "scenarios/regressions/POST-sales.race.json");
  expect(await replay()).toEqual([1, expect.stringContaining("both requests POST /sales got 201")]);
  edit("shop.js", 'Number(await redis.get("stock")) < 1', '(await redis.decr("stock")) < 0');
  edit("shop.js", '  await redis.decr("stock");\n', "");
  expect(await replay()).toEqual([0, expect.stringContaining("1 was raced")]);
});
