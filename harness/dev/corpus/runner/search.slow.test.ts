/** A search counts what seedquake reports, resumes where it has ended, and measures all CPU time and no other time. */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { readBug, readBugs } from "./bugs.ts";
import { openBuild, runNode } from "./command.ts";
import { checkout } from "./paths.ts";
import { prepareProject } from "./project.ts";
import { searchScreened } from "./screening.ts";
import { search } from "./search.ts";

const scratch = mkdtempSync(join(tmpdir(), "search-"));
afterAll(() => rmSync(scratch, { recursive: true }));

const build = openBuild(checkout);
const options = { seconds: Number.POSITIVE_INFINITY, bail: false, firstSeed: 1 };
const planted = readBug("lost-tail-or-hole");
/** Its aimed scenario fails often. */
const bug = { ...planted, name: "frequent", general: planted.aimed };

it("counts in two parts what summary.json has for one command", async () => {
  const runs = 8;
  const results = join(scratch, "results.jsonl");
  await search(build, bug, "faulty", { ...options, results, runs: 3 });
  const result = await search(build, bug, "faulty", { ...options, results, runs });
  expect(readFileSync(results, "utf8").match(/"runs":\d+/g)).toEqual(['"runs":3', '"runs":5']);

  const { folder, scenario } = prepareProject(bug, "faulty", "general");
  const out = join(scratch, "reports");
  await runNode(folder, [build.cli, "run", scenario, "--runs", String(runs), "--workers", "1", "--shrink", "none", "--out", out]);
  const [campaign] = JSON.parse(readFileSync(join(out, "summary.json"), "utf8")).campaigns;
  const [effects] = Object.values<{ planned: number; effective: number }>(campaign.effects);
  expect(result).toMatchObject({ runs, others: [], plannedFaults: effects!.planned, effectiveFaults: effects!.effective });
  expect(result.found).toHaveLength(campaign.invalid);

  const seed = result.found[0]!.seed;
  const once = { ...options, firstSeed: seed, runs: 1 };
  for (const change of [{ symptom: /another bug/ }, { evidence: /another bug/ }])
    expect(await search(build, { ...bug, ...change }, "faulty", once)).toMatchObject({ found: [], others: [{ seed }] });
  expect(await search(build, bug, "corrected", once)).toMatchObject({ runs: 1, found: [], others: [], unknown: 0 });
});

it("finds the same seeds in a population with and without screening", async () => {
  const bugs = readBugs().filter(({ name }) => ["views-keeps-tail", "views-refuses-at-view-change"].includes(name));
  const limits = { ...options, runs: 12, results: join(scratch, "screened.jsonl") };
  await searchScreened(build, bugs, { ...limits, runs: 4 });
  const { results } = await searchScreened(build, bugs, limits);
  expect(results.flatMap(({ found }) => found)).not.toEqual([]);
  for (const one of bugs) {
    const found = (await search(build, one, "faulty", limits)).found.map(({ seed }) => ({ seed }));
    expect(results.find(({ bug }) => bug === one.name)).toMatchObject({ runs: limits.runs, unknown: 0, found });
  }
});

it("measures a process that nobody waits for, and not its sleep", async () => {
  const worker = `
    const used = () => (process.cpuUsage().user + process.cpuUsage().system) / 1e6;
    while (used() < 1);
    setTimeout(() => {}, 2000);`;
  // The shell exits at once. Its orphan keeps the pipe open, which the parent reads to the end.
  const parent = `require("child_process").execFileSync("sh", ["-c", '"$0" -e "$1" &', process.execPath, process.argv[1]])`;
  const beganMs = performance.now();
  const { seconds, clock } = await runNode(scratch, ["-e", parent, worker], () => undefined);
  const uncountedSeconds = (performance.now() - beganMs) / 1_000 - seconds;
  expect(seconds).toBeGreaterThan(0.9);
  expect(uncountedSeconds > 1.5).toBe(clock === "cpu");
});
