/** A baseline of races with causes, as 0.5.0 wrote it. */

import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { lacks, lacksIsolation } from "../../../hosts/live/databases/testing/servers.ts";
import { type } from "../command.ts";

const root = join(import.meta.dirname, "../../../..");

it.skipIf(lacks("redis-server") || lacksIsolation())("a baseline with causes accepts the race that it knows", async () => {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-released-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  // The shop and its test are those of 0.4.0.
  for (const release of ["0.4.0", "0.5.0"])
    cpSync(join(import.meta.dirname, "../released", release), folder, { recursive: true });
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(root, join(folder, "node_modules/seedquake"), "junction");
  symlinkSync(join(root, "node_modules/ioredis"), join(folder, "node_modules/ioredis"), "junction");

  const { status, out, err } = await type(folder, "race", "--baseline", "causes.json", "--", "node", "--test", "test/sales.js");
  expect([status, `${out} ${err}`.replace(/\s+/g, " ")]).toEqual([
    0,
    expect.stringContaining("listed in causes.json: POST /sales"),
  ]);
});
