/** Threads change nothing: the pool's results equal those of one process, whatever the number of workers. Runs on the built dist/. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type * as loading from "../../project/load.ts";
import type * as preparing from "../../run/prepare.ts";
import type * as simulating from "../../run/simulate.ts";
import { pinned, pinnedSeeds } from "../../run/testing/pinned.ts";
import type * as scenarioRoom from "../../scenario/index.ts";
import type * as inProcess from "../in-process.ts";
import type * as campaigns from "../run-campaign.ts";
import { runSeed } from "./executor.ts";
import type * as pool from "./pool.ts";
import type * as thisThread from "./this-thread.ts";

const dist = join(import.meta.dirname, "..", "..", "..", "dist");
const url = (path: string): string => pathToFileURL(join(dist, path)).href;
const registry = url("protocols/index.js");

const { Pool } = (await import(url("harness/campaign/executors/pool.js"))) as typeof pool;
const { runCampaign } = (await import(url("harness/campaign/run-campaign.js"))) as typeof campaigns;
const { ThisThread } = (await import(url("harness/campaign/executors/this-thread.js"))) as typeof thisThread;
const { runInProcess } = (await import(url("harness/campaign/in-process.js"))) as typeof inProcess;
const { catalogueFrom } = (await import(url("harness/project/load.js"))) as typeof loading;
const { loadScenario } = (await import(url("harness/scenario/index.js"))) as typeof scenarioRoom;
const { prepare } = (await import(url("harness/run/prepare.js"))) as typeof preparing;
const { runOnce } = (await import(url("harness/run/simulate.js"))) as typeof simulating;
const catalogue = await catalogueFrom(registry);

const pools = new Map<string, InstanceType<typeof Pool>>();
afterAll(() => Promise.all([...pools.values()].map((threads) => threads.close())));

/** One pool for each number of workers and each registry: it may live as long as it likes. */
function poolOf(workers: number, from = registry): InstanceType<typeof Pool> {
  const key = `${workers} ${from}`;
  const threads = pools.get(key) ?? new Pool({ workers, registry: from });
  pools.set(key, threads);
  return threads;
}

const folder = mkdtempSync(join(tmpdir(), "seedquake-"));
const broken = join(folder, "protocols.mjs");
const toys = pathToFileURL(broken).href;

beforeAll(() => {
  writeFileSync(
    broken,
    `
      let leaked = 0;
      const base = {
        description: "", paper: "", transport: "datagram", roles: [{ name: "server", default: 2, min: 1 }], workloads: ["register"],
        client: { target: "any", tryMs: 100, timeoutMs: 500, retry: false }, tolerates: () => ({ wiped: 0 }), invariants: [], mutants: [],
      };
      class Endless { onMessage() {} onRequest(request) { if (request.serial === 3) for (;;); } }
      class Leaky {
        constructor(ctx) { this.ctx = ctx; }
        onMessage() {}
        onRequest(request) { this.ctx.reply(request, ++leaked); }
      }
      const random = Math.random;
      const now = Date.now;
      const helper = { stamp: () => new Date().getTime() };
      const seen = new Map();
      const ambient = {
        "captured-random": () => random(),
        "captured-now": () => now(),
        "date-in-a-helper": () => helper.stamp(),
        "locale-sort": () => ["b", "a"].sort((a, b) => a.localeCompare(b)).length,
        "module-map": () => { seen.set(seen.size, 1); return seen.size; },
      };
      class Ambient {
        constructor(ctx, use) { this.ctx = ctx; this.use = use; }
        onMessage() {}
        onRequest(request) { this.ctx.reply(request, this.use()); }
      }
      class Forgetful {
        constructor(ctx) { this.ctx = ctx; }
        onMessage() {}
        onRequest(request) {
          this.ctx.reply(request, 1);
          if (request.serial !== 2) return;
          // Timers are simulated, but the event loop also calls back in its next turn when a handle has closed.
          const watcher = process.getBuiltinModule("node:fs").watch(".");
          watcher._handle.close(() => { try { this.ctx.log("later"); } catch {} });
        }
      }
      class Unreplicated {
        value = null;
        constructor(ctx) { this.ctx = ctx; }
        onMessage() {}
        onRequest(request) {
          if (request.op.f === "write") this.value = request.op.value;
          this.ctx.reply(request, this.value);
        }
      }
      export const protocols = [
        { ...base, name: "unreplicated", create: (ctx) => new Unreplicated(ctx) },
        ...Object.entries(ambient).map(([name, use]) => ({ ...base, name, create: (ctx) => new Ambient(ctx, use) })),
        { ...base, name: "forgetful", create: (ctx) => new Forgetful(ctx) },
        { ...base, name: "endless", create: () => new Endless() },
        { ...base, name: "leaky", create: (ctx) => new Leaky(ctx) },
      ];`,
  );
});
afterAll(() => rmSync(folder, { recursive: true }));

const load = async (protocol: string) => {
  const own = await catalogueFrom(toys);
  const calm = `protocol: ${protocol}\nclients: 1\nworkload: { register: { operations: 5, within: 1s } }\nruns: 3`;
  return { own, scenario: { ...loadScenario(calm, "calm.yaml", own), check: [] } };
};

/** Each server has a register of its own, so a read fails in the runs in which it goes to another server than the write before it. */
async function unreplicated(more = "") {
  const own = await catalogueFrom(toys);
  const workload = "{ register: { operations: 2, within: 100ms, mix: { read: 1, write: 1 } } }";
  return { own, scenario: loadScenario(`protocol: unreplicated\nclients: 1\nworkload: ${workload}\n${more}`, "wrong.yaml", own) };
}

describe("a campaign on worker threads", () => {
  it("gives the pinned digests alone, on two workers, and in another process", async () => {
    const scenarios = Object.values(pinned).map((text) => loadScenario(text, "pinned.yaml", catalogue));
    const alone = scenarios
      .map((scenario) => prepare(scenario, catalogue))
      .map((prepared) => pinnedSeeds.map((seed) => runOnce(prepared, seed).digest));
    const onWorkers = scenarios.map((scenario) =>
      Promise.all(pinnedSeeds.map(async (seed) => (await runSeed(poolOf(2), scenario, seed)).digest)),
    );
    expect(await Promise.all(onWorkers)).toEqual(alone);
    const script = `
      import { faults, prepare, runOnce, workloads } from ${JSON.stringify(url("harness/index.js"))};
      import { protocols } from ${JSON.stringify(registry)};
      const seeds = ${JSON.stringify(pinnedSeeds)}.reverse();
      const all = ${JSON.stringify(scenarios)}.map((scenario) => prepare(scenario, { protocols, workloads, faults }));
      console.log(JSON.stringify(all.map((prepared) => seeds.map((seed) => runOnce(prepared, seed).digest).reverse())));`;
    const elsewhere = execFileSync(process.execPath, ["--input-type=module", "-e", script], { encoding: "utf8" });
    expect(JSON.parse(elsewhere)).toEqual(alone);
  });

  it.each(["runs: 24", "expect: { violation: linearizable, within: 400 runs }"])(
    "has the same runs and shrunk stories with 1 and 3 workers, in this thread, and without an executor: %s",
    async (more) => {
      const { own, scenario } = await unreplicated(more);
      const found = [runInProcess(scenario, own)];
      for (const executor of [poolOf(1, toys), poolOf(3, toys), new ThisThread(own)])
        found.push(await runCampaign(executor, scenario, own, { baseSeed: 1 }));
      const [first, ...others] = found.map(({ timing: _, ...campaign }) => campaign);
      expect(others).toEqual([first, first, first]);
      expect(first!.failures[0]!.shrinkRuns).toBeGreaterThan(0);
      // An expected violation ends the campaign at the lowest failing seed.
      expect(first).toMatchObject(
        more === "runs: 24" ? { verdict: "violation", runs: 24 } : { verdict: "as expected", runs: first!.failures[0]!.seed },
      );
    },
  );

  it("reports the original run of every failing seed when all are requested", async () => {
    const { own, scenario } = await unreplicated("runs: 8");
    const all = await runCampaign(poolOf(3, toys), scenario, own, { baseSeed: 1, shrink: "all", shrinkRuns: 1, futures: 1 });
    expect(all.failures.length).toBeGreaterThan(1);
    expect(all.failures).toHaveLength(all.invalid);
    const prepared = prepare(scenario, own);
    const digests = all.failures.map(({ seed, foundDigest }) => [foundDigest, runOnce(prepared, seed).digest]);
    expect(digests.filter(([there, here]) => there !== here)).toEqual([]);
  });

  it("keeps what was found when it is interrupted", async () => {
    const { own, scenario } = await unreplicated();
    let runs = 0;
    const threads = new Pool({ workers: 1, registry: toys });
    const campaign = await runCampaign(threads, scenario, own, {
      baseSeed: 1,
      runs: 100_000,
      interrupted: () => runs > 50,
      onProgress: (progress) => {
        runs = Math.max(runs, progress.runs);
      },
    });
    await threads.close();
    expect(campaign.runs).toBeLessThan(500);
    expect(campaign.verdict).toBe("violation");
    expect(campaign.failures.length).toBeGreaterThan(0);
  });
});

describe("protocols that break the contract", () => {
  it("stops at the first handler that never returns, and says whose it was", async () => {
    const { own, scenario } = await load("endless");
    const threads = new Pool({ workers: 2, registry: toys, watchdogMs: 200 });
    const campaign = await runCampaign(threads, scenario, own, { baseSeed: 5, runs: 2 });
    await threads.close();
    expect(campaign).toMatchObject({ runs: 1, invalid: 1, verdict: "violation" });
    expect(campaign.failures[0]!.violation.sentence).toMatch(
      /^n[12] did not return from a handler: event \d+ of seed 5, at \S+, never came to an end/,
    );
  });

  it("waits for no such handler when asked to finish", async () => {
    const { own, scenario } = await load("endless");
    const patient = new Pool({ workers: 1, registry: toys, watchdogMs: 600_000, hurriedMs: 50 });
    let asked = false;
    const ended = runCampaign(patient, scenario, own, { baseSeed: 5, runs: 2, interrupted: () => asked });
    asked = true;
    expect(await ended).toMatchObject({ runs: 0, verdict: "interrupted" });
    await patient.close();
  });

  it("catches work that was started and not waited for, and says at which seed", async () => {
    const { own, scenario } = await load("forgetful");
    const campaign = await runCampaign(poolOf(1, toys), scenario, own, { baseSeed: 1 });
    expect(campaign.failures[0]).toMatchObject({ seed: 1, violation: { family: "contract", check: "async" } });
    expect(campaign.failures[0]!.violation.sentence).toMatch(/used ctx\.log outside a handler/);
  });

  it.each(["captured-random", "captured-now", "date-in-a-helper"])("repeats the runs of %s", async (name) => {
    const { own, scenario } = await load(name);
    const campaign = await runCampaign(poolOf(1, toys), scenario, own, { baseSeed: 1 });
    expect(campaign).toMatchObject({ runs: 3, failures: [] });
  });

  it.each([
    ["locale-sort", /String\.localeCompare without a locale was used inside a handler/],
    ["module-map", /gave a different run when it was repeated in the same process\. .*The first difference is event/],
  ])("detects %s", async (name, sentence) => {
    const { own, scenario } = await load(name);
    const campaign = await runCampaign(poolOf(1, toys), scenario, own, { baseSeed: 1 });
    expect(campaign.failures[0]!.violation.sentence).toMatch(sentence);
  });

  it("catches state that leaks from one run into the next", async () => {
    const { own, scenario } = await load("leaky");
    const campaign = await runCampaign(poolOf(1, toys), scenario, own, { baseSeed: 1 });
    expect(campaign.failures[0]!.violation).toMatchObject({ family: "contract", check: "determinism" });
    expect(campaign.failures[0]!.violation.sentence).toMatch(
      /The first difference is event \d+: send at n[12] .*\. It was caused by deliver at n[12] /,
    );
  });
});

it("counts the time that a scenario waits for another one, and leaves it out of the campaign's time", async () => {
  const [first, second] = ["first", "second"].map((name) =>
    loadScenario("protocol: raft\nworkload: { register: { operations: 2, within: 1s } }\nruns: 1\n", `${name}.yaml`, catalogue),
  );
  const threads = poolOf(1);
  const before = runSeed(threads, first!, 1);
  const startedAt = performance.now();
  const { timing } = await runCampaign(threads, second!, catalogue, { baseSeed: 1 });
  const elapsedMs = performance.now() - startedAt;
  await before;
  expect(threads.waitedMs(first!)).toBe(0);
  expect(threads.waitedMs(second!)).toBeGreaterThan(0);
  expect(timing.wallMs + threads.waitedMs(second!)).toBeLessThanOrEqual(elapsedMs + 0.5);
});

it("gives up the current run of a dropped batch, and completes the next batch", async () => {
  const gate = join(folder, "gate");
  const file = join(folder, "gated.mjs");
  writeFileSync(
    file,
    `import { existsSync, writeFileSync } from "node:fs";
    import { protocols as all } from ${JSON.stringify(toys)};
    function onStart() {
      writeFileSync(${JSON.stringify(`${gate}.reached`)}, "");
      while (!existsSync(${JSON.stringify(gate)}));
    }
    const create = (ctx) => ({ onStart, onMessage() {}, onRequest: (request) => ctx.reply(request, null) });
    export const protocols = [{ ...all[0], name: "gated", create }];`,
  );
  const from = pathToFileURL(file).href;
  const scenario = loadScenario(
    "protocol: gated\nworkload: { register: { operations: 3, within: 1s } }\nstrategy: random",
    "x.yaml",
    await catalogueFrom(from),
  );
  const threads = poolOf(1, from);
  const task = { kind: "batch", scenario, firstSeed: 1, count: 1 } as const;
  const dropped = threads.submit(task);
  await expect.poll(() => existsSync(`${gate}.reached`), { timeout: 60_000 }).toBe(true);
  threads.dropBatches(scenario);
  writeFileSync(gate, "");
  expect(await dropped.catch(() => [])).toEqual([]);
  expect(await threads.submit(task)).toHaveLength(1);
});
