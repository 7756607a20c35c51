/** The clocks here count how often they are read, so nothing depends on the machine's speed. */

import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import type { Executor } from "../../../campaign/executors/executor.ts";
import { TaskRunner } from "../../../campaign/executors/task-runner.ts";
import { runCampaign } from "../../../campaign/run-campaign.ts";
import { runSuite } from "../../../campaign/suite.ts";
import { resultCache } from "../../../hosts/apps/results/store.ts";
import { catalogueFor, readCases } from "../../../project/load.ts";
import { prepare } from "../../../run/prepare.ts";
import { searchUntil } from "../../../run/timed-search.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { writeApp } from "../testing/apps.ts";

const root = mkdtempSync(join(tmpdir(), "seedquake-time-"));
symlinkSync(join(import.meta.dirname, "../../../../node_modules"), join(root, "node_modules"), "junction");
afterAll(() => rmSync(root, { recursive: true }));

const names = [..."abcdefghijklmnopqrst"];

/** Each operation adds one to a counter. The one that is named `racy` loses updates. */
async function load(racy: string) {
  const file = writeApp(mkdtempSync(join(root, "app-")), {
    operations: Object.fromEntries(names.map((name) => [`POST /${name}`, null])),
    settings: "budget: 130",
    server: `import { DatabaseSync } from "node:sqlite";
      const db = new DatabaseSync("app.db");
      db.exec("CREATE TABLE counter AS SELECT 0 AS n");
      route("POST /{name}", async ({ name }) => {
        const before = name === "${racy}" ? db.prepare("SELECT n FROM counter").get().n : "n";
        await sleep(1);
        db.exec("UPDATE counter SET n = 1 + " + before);
        return [200, {}];
      });`,
  });
  const catalogue = await catalogueFor(new URL("../../../registry.ts", import.meta.url).href, [file]);
  return { catalogue, scenario: readCases(file, catalogue)[0]! };
}

/** The time of the search runs out after so many executions, or with the first finding. */
async function campaignOf(racy: string, executions: number) {
  const { catalogue, scenario } = await load(racy);
  const announced: string[] = [];
  const progress: string[] = [];
  const watcher = { searches: (text: string) => void progress.push(text) };
  const nowMs = (): number => (executions-- > 0 && announced.length === 0 ? 0 : Number.POSITIVE_INFINITY);
  const runner = new TaskRunner(catalogue);
  const executor: Executor = {
    workers: 0,
    submit: (task) =>
      inMacrotask(() =>
        runner.do(task, { nowMs, watcher, suspects: ({ violation }) => void announced.push(violation.sentence) }),
      ),
    async close() {},
  };
  return { ...(await runCampaign(executor, scenario, catalogue, { baseSeed: 1, timeMs: 1 })), announced, progress };
}

describe("a search with a time limit", () => {
  it("is inconclusive if the time runs out during discovery", async () => {
    const campaign = await campaignOf("n", 3);
    expect(campaign).toMatchObject({ verdict: "inconclusive", code: "search-cut-short", runs: 0 });
    expect(campaign.notes?.join()).toContain("still being discovered");
  });

  it("is inconclusive without a finding, and lists the pairs that it tested", async () => {
    const { code, coverage, progress } = await campaignOf("", 80);
    expect(progress[0]).toBe("5 tries, discovering the requests");
    expect(progress.at(-1)).toMatch(/^\d+ tries, [1-9]\d* of 210 conflicting pairs tested$/);
    expect(code).toBe("search-cut-short");
    expect(coverage!.pairs[0]).toMatchObject({ status: "held" });
    expect(coverage!.pairs.at(-1)).toMatchObject({ status: "not-tried", reason: "the time ran out" });
  });

  it("tries the unlocked read first, and reports its finding without searching again", async () => {
    const { verdict, failures, coverage, announced } = await campaignOf("n", 1_000);
    expect([verdict, failures.length, coverage!.cutShort]).toEqual(["violation", 1, true]);
    expect(announced).toEqual([expect.stringContaining("POST /n")]);
    expect(coverage!.pairs.filter(({ status }) => status !== "not-tried")).toMatchObject([
      { first: "POST /n", second: "POST /n" },
    ]);
  });

  it("may use all the time of its suite", async () => {
    const { catalogue, scenario } = await load("");
    const deadlinesMs: number[] = [];
    const runner = new TaskRunner(catalogue);
    const executor: Executor = {
      workers: 0,
      submit(task) {
        deadlinesMs.push(Object(task).untilMs);
        return inMacrotask(() => runner.do(task, { nowMs: () => Number.POSITIVE_INFINITY }));
      },
      async close() {},
    };
    const timeMs = 36_000_000;
    const callbacks = { optionsOf: () => ({}), interrupted: () => false, onProgress() {}, onCampaign() {} };
    await runSuite(executor, [scenario, scenario], catalogue, { baseSeed: 1, timeMs, ...callbacks });
    expect(deadlinesMs.map((ms) => (ms - Date.now()) / timeMs)).toEqual([expect.closeTo(1, 1), expect.closeTo(1, 1)]);
  });

  it("continues from the cache, with the result of a search that was never stopped", async () => {
    const search = async (folder: string, maxExecutions: number, onlyDiscovers = false) => {
      const { catalogue, scenario } = await load("");
      const prepared = prepare(scenario, catalogue);
      const store = resultCache(join(root, folder), { hash: "", late: () => 0, isUnchanged: () => true });
      // Each copy of the app has another path, which is part of the key.
      const cache: typeof store = (key, ...rest) => store(JSON.parse(key)[0], ...rest);
      const world = { ...prepared.world, cache: () => cache };
      let executions = 0;
      const searched = await inMacrotask(
        () => searchUntil({ ...prepared, world }, 1, () => ++executions > maxExecutions, onlyDiscovers)!,
      );
      return { ...searched, executions };
    };
    const whole = await search("whole", Number.POSITIVE_INFINITY);
    const first = await search("parts", whole.executions - 5);
    expect(first.notes[0]).toContain("run the command again");
    const second = await search("parts", whole.executions / 2);
    expect(second.executions).toBeGreaterThanOrEqual(5);
    expect([...second.shared.values()]).toEqual([...whole.shared.values()]);

    const trial = await search("init", Number.POSITIVE_INFINITY, true);
    expect(trial.coverage).toMatchObject({ operations: { length: names.length }, pairs: [] });
    const rest = await search("init", Number.POSITIVE_INFINITY);
    expect(Math.min(trial.executions, rest.executions)).toBeGreaterThan(names.length);
    expect(trial.executions + rest.executions).toBe(whole.executions);
    expect([...rest.shared.values()]).toEqual([...whole.shared.values()]);
    const cachedTrial = await search("init", 0, true);
    expect([...cachedTrial.shared.values()]).toEqual([...trial.shared.values()]);
  });
});
