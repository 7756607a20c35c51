/**
 * The counterexamples, the baseline and the journals that 0.7.0 wrote for a C server and a Go server.
 */

import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { unsupportedPlatform } from "../../../hosts/go/native/target.ts";
import { lacks } from "../../../hosts/live/databases/testing/servers.ts";
import { type } from "../command.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-released-"));
cpSync(join(import.meta.dirname, "../released/0.7.0"), folder, { recursive: true });
mkdirSync(join(folder, "node_modules"));
symlinkSync(join(import.meta.dirname, "../../../.."), join(folder, "node_modules/seedquake"), "junction");
afterAll(() => rmSync(folder, { recursive: true }));

async function expectCommand(command: string, expectedStatus: number, ...texts: string[]): Promise<void> {
  const { status, out, err } = await type(folder, ...command.split(" "));
  const output = `${out} ${err}`.replace(/\s+/g, " ");
  for (const text of texts) expect(output).toContain(text);
  expect(status, output).toBe(expectedStatus);
}

function expectBug(name: string, check: string, text: string): Promise<void> {
  return expectCommand(`replay counterexamples/${name}.yaml --futures 1`, 1, `${check} is violated`, text);
}

describe.skipIf(unsupportedPlatform() !== undefined || lacks("gcc"))("the files of a C server:", () => {
  beforeAll(() => void execFileSync("gcc", ["-g", "-w", "ids.c", "-o", "ids"], { cwd: folder }));

  it.each([
    ["c.crash", "contract", "SIGSEGV in next_id"],
    ["c.assertion", "contract", "!is_restart"],
    ["c.starts", "starts", "the counter file already exists"],
    ["c.power-cut-at-write", "unique", "both got 1"],
  ])("the counterexample %s still shows its bug", expectBug);

  it("the counterexample c.power-cut still shows its bug", { tags: "gate" }, () =>
    expectBug("c.power-cut", "unique", "both got 1"),
  );

  it.each(["crash", "assertion", "starts", "power-cut"])("the baseline of %s opens, and asks for an update", async (name) => {
    await expectCommand(`run c.yaml --case ${name} --baseline baseline.json --workers 1 --futures 1`, 3, "rule earlier-version");
  });

  it("a baseline that knows a hung recovery as a violation of liveness asks for an update", async () => {
    const run = "run hangs.yaml --workers 1 --futures 1 --shrink none";
    await expectCommand(run, 1, "starts is violated");
    await expectCommand(`${run} --baseline hangs.json`, 3, "rule earlier-version");
  });

  it("the journals of two shards merge and resume", async () => {
    const merge = "merge part1 part2 --out merged --workers 1";
    await expectCommand(merge, 1, "on record for c.power-cut, seed 1: unique", "1 violation; 3 runs");
    const resume = "run c.yaml --case power-cut --workers 1 --shrink none --futures 1 --resume";
    await expectCommand(`${resume} --shard 1/2 --out part1`, 1, "1 violation; 3 runs");
    await expectCommand(`${resume} --shard 2/2 --out part2`, 0, "; 0 runs");
    await expectCommand(merge, 1, "1 violation; 3 runs");
    // A new shard has a seed that the resumed one has run too.
    await type(folder, ...`${resume.replace(" --resume", "")} --shard 2/2 --out part2`.split(" "));
    await expectCommand(merge, 2, "divided the seeds differently");
  });
});

describe.skipIf(unsupportedPlatform() !== undefined || lacks("go"))("the files of a Go server:", () => {
  it.each([
    ["go.crash", "contract", "panic: the counter was not loaded"],
    ["go.starts", "starts", "the counter file already exists"],
    ["go.power-cut", "unique", "both got 1"],
  ])("the counterexample %s still shows its bug", expectBug);
});
