/**
 * A project with the files that 0.13.0 wrote for Raft, a user's protocol, a Node.js app, devices and a page. Today's commands go on from
 * those files.
 */

import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { readTrend, trendText } from "../../report/studies/trend.ts";
import { type } from "./command.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "seedquake-released-"));
  cpSync(join(import.meta.dirname, "released/0.13.0"), folder, { recursive: true });
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(join(import.meta.dirname, "../../.."), join(folder, "node_modules/seedquake"), "junction");
});
afterEach(() => rmSync(folder, { recursive: true }));

const read = (path: string): string => readFileSync(join(folder, path), "utf8");

async function expectCommand(command: string, expectedStatus: number, text: string): Promise<void> {
  const { status, out, err } = await type(folder, ...command.split(" "));
  const output = `${out} ${err}`.replace(/\s+/g, " ");
  expect(output).toContain(text);
  expect(status, output).toBe(expectedStatus);
}

it.each([
  ["raft.mutant-1", "elections have reasons"],
  ["raft.mutant-2", "elected by a majority"],
  ["register-2", "linearizable"],
  ["node-1", "liveness"],
  ["devices-2", "keeps-edits"],
  ["page-2", "keeps-edits"],
])("the counterexample %s still violates %s", { tags: "gate" }, (name, check) =>
  expectCommand(`replay counterexamples/${name}.yaml`, 1, `${check} is violated`),
);

it.each(["raft", "register", "node", "devices", "page"])("the baseline still knows the failures of %s.yaml", (name) =>
  expectCommand(`run scenarios/${name}.yaml --baseline baseline.json --workers 1 --futures 1`, 0, "1 known"));

it("the regressions fail while their bugs are there", () =>
  expectCommand("run scenarios/regressions.yaml --workers 1 --shrink none", 1, "6 scenarios: 6 violation"));

it("a regression passes once its bug is fixed", async () => {
  const client = "scenarios/client.js";
  writeFileSync(join(folder, client), read(client).replace('process.env.BUG !== "fixed"', "false"));
  await expectCommand("run scenarios/regressions.yaml --grep devices --workers 1", 0, "2 as expected");
});

it("the journals of two shards merge, and show the violation", () =>
  expectCommand("merge part1 part2 --workers 1 --shrink none", 1, "1 violation; 64 runs"));

it("a journal resumes", () =>
  expectCommand(
    "run scenarios/register.yaml --runs 64 --shrink none --resume --shard 1/2 --out part1 --workers 1",
    1,
    "linearizable is violated",
  ));

it("the summary names the failed scenario, and the ledger the next seed", () =>
  expectCommand(
    "run scenarios/raft.yaml scenarios/register.yaml --out last --last-failed --seed next --workers 1 --shrink none",
    1,
    "base seed 5;",
  ));

it("the trend keeps every figure", () => {
  expect(trendText(readTrend(read("trend.jsonl"), "trend.jsonl"))).toBe(read("trend.jsonl"));
});
