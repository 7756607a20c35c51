/**
 * Public sync libraries as devices beside their real servers: their published bugs are found, and the corrected versions pass.
 * With SEEDQUAKE_SEEDS=500, those run that many seeds.
 */

import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { installSet, packageSets } from "./packages.ts";

const root = join(import.meta.dirname, "../../..");
const project = mkdtempSync(join(tmpdir(), "seedquake-sync-"));
afterAll(() => rmSync(project, { recursive: true, force: true }));

/** No release of MQTT.js has a fix. This copy sends the queued messages when the connection closes, where the original drops them. */
function correctMqtt(): void {
  const copy = join(project, "node_modules/mqtt-fixed");
  cpSync(join(project, "node_modules/mqtt"), copy, { recursive: true });
  const file = join(copy, "build/lib/client.js");
  const dropping = /this\._flushStoreProcessingQueue\(\);\s+clearStoreProcessing\(\);/;
  const code = readFileSync(file, "utf8");
  expect(code).toMatch(dropping);
  writeFileSync(file, code.replace(dropping, "clearStoreProcessing(); this._invokeAllStoreProcessingQueue();"));
}

beforeAll(() => {
  cpSync(join(import.meta.dirname, "fixtures/packages/sync"), project, { recursive: true });
  installSet(packageSets.sync, project);
  symlinkSync(root, join(project, "node_modules/seedquake"), "junction");
  correctMqtt();
}, 600_000);

function run(file: string, ...flags: string[]): void {
  const args = [join(root, "dist/harness/cli.js"), "run", `${file}.yaml`, "--workers", "1", "--shrink", "none", ...flags];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: project, encoding: "utf8" });
  expect(status, stdout + stderr).toBe(0);
}

it.each([
  ["sharedb", "faulty"],
  ["rxdb", "faulty"],
  ["rxdb", "latest"],
  ["rxdb", "overlapping"],
  ["rxdb", "one-resync"],
  ["mqtt", "faulty"],
])("finds the bug in %s %s", (file, name) => run(file, "--case", name), 3_600_000);

const runs = ["--runs", process.env["SEEDQUAKE_SEEDS"] ?? "40"];

it.each([
  ["sharedb", "fixed"],
  ["sharedb", "latest"],
  ["rxdb", "fixed"],
  ["mqtt", "fixed"],
])("passes %s %s", (file, name) => run(file, "--case", name, ...runs), 3_600_000);

it("passes Yjs with edits of a text", () => run("yjs", ...runs), 3_600_000);
