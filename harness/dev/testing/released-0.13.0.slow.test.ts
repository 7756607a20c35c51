/**
 * A project with the files that 0.13.0 wrote for Raft, a user's protocol, a Node.js app, devices and a page. Today's commands go on from
 * those files.
 */

import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { reporters } from "../../report/index.ts";
import { readTrend, trendText } from "../../report/studies/trend.ts";
import { edition } from "../../scenario/stored/edition.ts";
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
  expectCommand(`run scenarios/${name}.yaml --baseline baseline.json --workers 1 --futures 1`, 0, "1 known"),
);

it("the regressions fail while their bugs are there", () =>
  expectCommand("run scenarios/regressions.yaml --workers 1 --shrink none", 1, "6 scenarios: 6 violation"));

it("a regression passes once its bug is fixed", async () => {
  const client = "scenarios/client.js";
  writeFileSync(join(folder, client), read(client).replace('process.env.BUG !== "fixed"', "false"));
  await expectCommand("run scenarios/regressions.yaml --grep devices --workers 1", 0, "2 as expected");
});

describe("after an edit of the register", () => {
  const [counterexample, regression] = ["counterexamples/register-2.yaml", "scenarios/regressions/register-loses-data.yaml"];
  const run = "run scenarios/regressions.yaml --grep register --workers 1";

  /** From now on, only the writes with this condition are kept in memory alone. */
  function loseWritesIf(condition: string): void {
    const durable = `{ value = request.op.value; if (!(${condition})) { ctx.disk.write("v", value); ctx.disk.sync(); } }`;
    const edited = read("scenarios/register.js").replace(
      "value = request.op.value;",
      `${durable} else value ??= ctx.disk.read("v") ?? null;`,
    );
    writeFileSync(join(folder, "scenarios/register.js"), edited);
  }

  it("replay offers a new file if only a variation shows the bug", { tags: "gate" }, async () => {
    loseWritesIf("ctx.elapsed() > 340");
    const offered = "reports/counterexamples-register-2-2.replay/counterexample.yaml";
    await expectCommand(`replay ${counterexample}`, 1, `new file ${offered} note: saved by an earlier version`);
    expect(read(offered)).toContain(`edition: ${edition}`);
    await expectCommand(`replay ${offered}`, 1, "linearizable is violated");
  });

  it("replay tries seeds of the scenario only if it knows that scenario", async () => {
    loseWritesIf("value > 1");
    await expectCommand(
      `replay ${counterexample}`,
      3,
      "(500 variations) the bug may be fixed, or may be out of this plan's reach",
    );
    const report = { digest: "0", scenario: { file: "scenarios/register.yaml" } };
    writeFileSync(join(folder, "counterexamples/failure.json"), JSON.stringify(report));
    await expectCommand(`replay ${counterexample}`, 1, "of its scenario violates linearizable");
  });

  it("every reporter lists a fixed regression until it is saved again", async () => {
    loseWritesIf("false");
    const files = reporters.map(({ name }) => `${name}.txt`);
    const flags = reporters.map(({ name }) => `--reporter ${name}:${name}.txt`).join(" ");
    const listing = (): string[] => files.filter((file) => read(file).includes("saved by an earlier version"));
    const before = read(regression);
    await expectCommand(`${run} ${flags} --save`, 0, `saved ${regression} again`);
    expect(listing()).toEqual(files);
    expect(read(regression).replace(`edition: ${edition}\nviolated: linearizable\n`, "")).toBe(before);
    await expectCommand(`${run} ${flags}`, 0, "");
    expect(listing()).toEqual([]);
    await expectCommand(`replay ${regression}`, 0, "valid");
  });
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
