/** Runs that do not end, runs that only take long, and campaigns that are interrupted. On the built dist/. */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import type * as loading from "../project/load.ts";
import { lastLinesOf } from "../report/servers/failure/last-lines.ts";
import type { Scenario } from "../worlds/scenario.ts";
import type { Executor } from "./executors/executor.ts";
import type * as pool from "./executors/pool.ts";
import type * as taskRunner from "./executors/task-runner.ts";
import type * as thisThread from "./executors/this-thread.ts";
import type { CampaignOptions } from "./loop.ts";
import type * as campaigns from "./run-campaign.ts";
import { appThat, projectOf, protocolThat, scenarioOf } from "./testing/toys.ts";

const url = (path: string): string => pathToFileURL(join(import.meta.dirname, "..", "..", "dist", path)).href;
const registry = url("protocols/index.js");
const { Pool } = (await import(url("harness/campaign/executors/pool.js"))) as typeof pool;
const { ThisThread } = (await import(url("harness/campaign/executors/this-thread.js"))) as typeof thisThread;
const { TaskRunner } = (await import(url("harness/campaign/executors/task-runner.js"))) as typeof taskRunner;
const { runCampaign } = (await import(url("harness/campaign/run-campaign.js"))) as typeof campaigns;
const { catalogueFor, readScenario } = (await import(url("harness/project/load.js"))) as typeof loading;

const sleep = (ms: number): string => `Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${ms})`;
const files = {
  "loops.js": protocolThat("if (request.serial === 3) for (;;);"),
  "loops.yaml": scenarioOf("loops.js"),
  "slow.js": protocolThat(sleep(20)),
  "slow.yaml": scenarioOf("slow.js", "strategy: random\nruns: 1000"),
  "throws.js": protocolThat("", 'selectors: { odd: { states: "", track() { throw new RangeError("no track"); } } },'),
  "throws.yaml": scenarioOf("throws.js"),
  "exits.js": protocolThat("process.exit(0)"),
  "exits.yaml": scenarioOf("exits.js"),
  "rejects.js": protocolThat('void Promise.reject(new Error("late"))'),
  "rejects.yaml": scenarioOf("rejects.js"),
  "wrong.js": protocolThat("value = -1"),
  "wrong.yaml": scenarioOf("wrong.js", "strategy: random\nruns: 1"),
  "fine.js": protocolThat(""),
  "fine.yaml": scenarioOf("fine.js"),
};
const folder = projectOf({ ...files, ...appThat("app", 'console.log("request", n); if (n === 3) for (;;);') });
const paths = Object.keys(files).flatMap((name) => (name.endsWith(".yaml") ? [join(folder, name)] : []));
const catalogue = await catalogueFor(registry, paths);
const threads = new Pool({ workers: 1, registry, own: catalogue.own, watchdogMs: 400 });
afterAll(async () => {
  await threads.close();
  rmSync(folder, { recursive: true });
});

const scenario = (name: string): Scenario => readScenario(join(folder, `${name}.yaml`), catalogue);
const campaign = (of: Scenario, more: Partial<CampaignOptions> = {}) =>
  runCampaign(threads, of, catalogue, { baseSeed: 1, shrink: "none", ...more });

describe("a run that the user's code keeps from ending", () => {
  it("has its trace up to the endless handler, and its counterexample shows the same", async () => {
    const [found] = (await campaign(scenario("loops"))).failures;
    expect(found!.violation).toMatchObject({ check: "endless", data: { node: "n1", seed: 1 } });
    expect(found!.run.trace.slice(-2)).toMatchObject([
      { kind: "deliver", message: { serial: 3 }, atUs: found!.violation.atUs },
      { kind: "violation" },
    ]);
    const [again] = (await campaign(found!.scenario)).failures;
    expect([again!.violation.check, again!.run.digest]).toEqual(["endless", found!.run.digest]);
  });

  it("names the line that threw outside a handler, and the next scenario runs", async () => {
    expect((await campaign(scenario("throws"))).reason).toMatch(/code-threw: .*RangeError: no track \(.*throws\.js:8\)/);
    expect((await campaign(scenario("fine"))).verdict).toBe("as expected");
  });

  it("does not end the process with process.exit, in a worker or in this thread", async () => {
    for (const executor of [threads, new ThisThread(catalogue)]) {
      const { reason } = await runCampaign(executor, scenario("exits"), catalogue, { baseSeed: 1, shrink: "none" });
      expect(reason).toMatch(/n1 threw .*process\.exit\(0\) was called.*exits\.js:6/);
    }
  });

  it("blames a rejected promise on its seed", async () => {
    expect((await campaign(scenario("rejects"))).reason).toMatch(
      /^seed 1 violates async: n1 threw in request: Error: late .*rejects\.js:6/,
    );
  });
});

describe("a run that takes long", () => {
  it("beats in its dry runs too, so that no watchdog takes it for endless", async () => {
    const beating = new Set<number>();
    let seed = 0;
    const watcher = { begins: (_: unknown, own: number) => (seed = own), beat: () => beating.add(seed) };
    await new ThisThread(catalogue, { watcher }).submit({ kind: "batch", scenario: scenario("fine"), firstSeed: 1, count: 1 });
    expect([...beating]).toEqual([-1000, -1001, -1002, -1003, 1]);
  });

  it("is the last one after an interrupt, which names the runs that were asked for", async () => {
    let ended = 0;
    const interrupted = (): boolean => ended >= 2;
    const executor = new ThisThread(catalogue, { interrupted, watcher: { ends: () => ended++ } });
    const { reason } = await runCampaign(executor, scenario("slow"), catalogue, { baseSeed: 1, runs: 100_000, interrupted });
    expect([ended, reason]).toEqual([2, expect.stringContaining("interrupted after 2 of 100000 runs")]);
  });

  it.each(["none", "first"] as const)("is repeated for its story with --shrink %s, however long it took", async (shrink) => {
    let runs = 0;
    const runner = new TaskRunner(catalogue);
    const observer = { nowMs: () => runs * 600_000, watcher: { begins: () => void runs++ } };
    const executor: Executor = { workers: 0, submit: async (task) => runner.do(task, observer), close: async () => {} };
    const { failures } = await runCampaign(executor, scenario("wrong"), catalogue, { baseSeed: 1, shrink });
    const [{ untraced, run, scenario: counterexample }] = failures as [(typeof failures)[number]];
    expect([untraced, run.trace.length > 0, run.history.length > 0]).toEqual([undefined, true, true]);
    expect((await campaign(counterexample)).failures[0]!.violation.check).toBe("linearizable");
  });

  it("is the last one when the time is up", async () => {
    // A run sleeps for at least 100 ms, so a slow machine only makes fewer.
    const { runs, verdict } = await campaign(scenario("slow"), { timeMs: 250 });
    expect([verdict, runs >= 1 && runs <= 3]).toEqual(["as expected", true]);
  });
});

describe("an app that loops", () => {
  it("is reported with what it printed in that very handler", async () => {
    const own = await catalogueFor(registry, [join(folder, "app.yaml")]);
    const patient = new Pool({ workers: 1, registry, own: own.own, watchdogMs: 1_500 });
    const { failures } = await runCampaign(patient, readScenario(join(folder, "app.yaml"), own), own, { baseSeed: 1 });
    await patient.close();
    expect(lastLinesOf(failures[0]!.run).slice(-3)).toEqual(["  request 1", "  request 2", "  request 3"]);
  });
});
