/** A project in which the first release ran two shards, saved a regression and began a trend. Today's commands go on from its files. */

import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { readTrend, trendText } from "../../report/studies/trend.ts";
import { type } from "./command.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "seedquake-released-"));
  cpSync(join(import.meta.dirname, "released", "project"), folder, { recursive: true });
});
afterEach(() => rmSync(folder, { recursive: true }));

const seedquake = (...args: string[]) => type(folder, ...args, "--workers", "1", "--shrink", "none");
const read = (path: string): string => readFileSync(join(folder, path), "utf8");
const edit = (path: string, old: string, now: string): void => writeFileSync(join(folder, path), read(path).replace(old, now));

function digestsIn(out: string): string[] {
  const { campaigns } = JSON.parse(read(`${out}/summary.json`)) as { campaigns: { digest: string }[] };
  return campaigns.map(({ digest }) => digest);
}

// The folders edition2 to edition4 have the same two shards as 51a35b4, cd6afa3 and 16571d0 ran them.
describe.each([1, 2, 3])("its journals of edition %i", (edition) => {
  beforeEach(() => {
    if (edition > 1) cpSync(join(folder, `edition${edition}`), folder, { recursive: true });
    // The shards ran before the regression was saved.
    for (const path of ["regressions", "regressions.yaml"]) rmSync(join(folder, "scenarios", path), { recursive: true });
  });

  it("merge to today's result for their seeds, and show the violation on record", async () => {
    const merged = await seedquake("merge", "part1", "part2", "--out", "merged");
    expect([merged.status, merged.err]).toEqual([1, expect.stringContaining("on record for votes.wrong, seed 1: ")]);
    await seedquake("run", "--out", "today");
    expect(digestsIn("merged")).toEqual(digestsIn("today"));
  });

  it("decide the number of runs if the shards ran for a time", async () => {
    for (const part of ["part1", "part2"]) edit(`${part}/journal.jsonl`, '"timed":false', '"timed":true');
    edit("scenarios/votes.yaml", "runs: 6", "runs: 2");
    expect((await seedquake("merge", "part1", "part2")).out).toContain("; 12 runs;");
  });

  it("do not pass when the violation on record is not found again", async () => {
    edit("scenarios/votes.yaml", "mutant: half-is-a-quorum", "");
    const { status, err } = await seedquake("merge", "part1", "part2");
    expect([status, err]).toEqual([3, expect.stringContaining("votes.wrong: the violation on record was not found again")]);
  });

  it("resume, and are today's journals from then on", async () => {
    const resume = (index: number) => seedquake("run", "--resume", "--shard", `${index}/2`, "--out", `part${index}`);
    expect((await resume(1)).status).toBe(0);
    expect(await seedquake("merge", "part1", "part2")).toMatchObject({ status: 2, codes: ["merge"] });
    expect((await resume(2)).status).toBe(1);
    expect(await seedquake("merge", "part1", "part2")).toMatchObject({ status: 1, err: "" });
  });
});

it("merges and resumes the journals of 0.3.0, whatever today's edition is", async () => {
  cpSync(join(folder, "edition4"), folder, { recursive: true });
  for (const path of ["regressions", "regressions.yaml"]) rmSync(join(folder, "scenarios", path), { recursive: true });
  expect((await seedquake("merge", "part1", "part2", "--out", "merged")).status).toBe(1);
  await seedquake("run", "--out", "today");
  expect(digestsIn("merged")).toEqual(digestsIn("today"));
  expect((await seedquake("run", "--resume", "--shard", "1/2", "--out", "part1")).status).toBe(0);
  expect((await seedquake("run", "--resume", "--shard", "2/2", "--out", "part2")).status).toBe(1);
});

it("takes the failed scenario from its summary and the next seed from its ledger", async () => {
  const { out } = await seedquake("run", "--out", "last", "--last-failed", "--seed", "next");
  expect(out).toContain("1 scenario: 1 violation; 6 runs; base seed 7;");
});

it("fails on its regression while the bug is there", async () => {
  const { status, out } = await seedquake("run", "scenarios/regressions.yaml");
  expect([status, out]).toEqual([1, expect.stringContaining("votes.wrong-1")]);
});

it("keeps every figure of its trend", () => {
  expect(trendText(readTrend(read("trend.jsonl"), "trend.jsonl"))).toBe(read("trend.jsonl"));
});
