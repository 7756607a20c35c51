/** Timed campaigns in a world whose seeds stall as a test tells them to. */

import { expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faults } from "../../faults/index.ts";
import { prepare } from "../../run/prepare.ts";
import type { Run } from "../../run/run.ts";
import { loadScenario } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";
import { policies } from "../../worlds/policy.ts";
import { simulated } from "../../worlds/simulated.ts";
import type { System, World } from "../../worlds/world.ts";
import type { Executor } from "../executors/executor.ts";
import { ThisThread } from "../executors/this-thread.ts";
import { failedRunsOf } from "../failure-rates.ts";
import type { CampaignOptions } from "../loop.ts";
import { runCampaign } from "../run-campaign.ts";
import { tallyRuns } from "../tally.ts";

/** Where a server hangs at the end of the short wait, and of the full one. Undefined if it has recovered. */
type Fate = readonly [short?: string | undefined, full?: string | undefined];

const lastSeed = 40;

function setUp(fateOf: (seed: number) => Fate) {
  const fullWaits: number[] = [];
  const run: World["run"] = (setup, plan, seed, options) => {
    const recording = simulated.run(setup, plan, seed, options);
    const [short, full] = fateOf(seed);
    if (short === undefined) return recording;
    if (options.shortWait === undefined) fullWaits.push(seed);
    else options.shortWait.hasExpired = true;
    const waitsIn = options.shortWait === undefined ? full : short;
    if (waitsIn === undefined) return recording;
    const digest = options.shortWait === undefined ? recording.digest : "0123456789abcdef";
    return { ...recording, digest, waitsIn, settled: { waitingClients: [{ client: "c1", asking: "read", sinceUs: 0 }] } };
  };
  const world = { ...simulated, run, policy: { ...policies.protocol, kind: "servers" } } as const;
  const system: System = { ...protocols.find(({ name }) => name === "abd-register")!, name: "store", invariants: [], world };
  const catalogue = { protocols: [system], workloads, faults };
  const text = "protocol: store\nnodes: 1\nclients: 1\nstrategy: random\nworkload: { register: { operations: 1, within: 10ms } }";
  return { catalogue, fullWaits, scenario: loadScenario(text, "store.yaml", catalogue), thread: new ThisThread(catalogue) };
}

/** It is interrupted after `lastSeed`. `runs` has the verdict of each seed up to that. */
async function search(fateOf: (seed: number) => Fate, workers = 1, options: Partial<CampaignOptions> = {}) {
  const { catalogue, scenario, thread, fullWaits } = setUp(fateOf);
  const executor: Executor = { workers, submit: (task) => thread.submit(task), close: async () => {} };
  const runs: Run[] = [];
  const campaign = await runCampaign(executor, scenario, catalogue, {
    baseSeed: 1,
    timeMs: 3_600_000,
    shrink: "none",
    onRun: (run) => runs.push(run),
    interrupted: () => runs.length >= lastSeed,
    ...options,
  });
  return { campaign, fullWaits, runs: runs.slice(0, lastSeed) };
}

const seedsWith = (runs: readonly Run[], verdict: Run["verdict"]): number[] =>
  runs.flatMap((run) => (run.verdict === verdict ? run.seed : []));
const everySecond = (seed: number): Fate => (seed % 2 === 0 && seed <= lastSeed ? ["replay", "replay"] : []);

it("confirms the first stall and a sample, and reports the others as unconfirmed", async () => {
  const { campaign, runs, fullWaits } = await search(everySecond);
  const [confirmed, unconfirmed] = [seedsWith(runs, "invalid"), seedsWith(runs, "unknown")];
  expect(seedsWith(runs, "valid").filter((seed) => seed % 2 === 0)).toEqual([]);
  expect([confirmed[0], confirmed.length > 1, unconfirmed.length > 12]).toEqual([2, true, true]);
  expect(fullWaits.filter((seed) => unconfirmed.includes(seed))).toEqual([]);
  expect(campaign).toMatchObject({
    verdict: "violation",
    failures: [{ seed: 2, otherSeeds: confirmed.slice(1) }],
    unconfirmedStalls: [{ likeSeed: 2, runs: unconfirmed.length, seeds: unconfirmed }],
  });
  expect(campaign.notes?.join()).toMatch(/\d+ runs probably had the failure of seed 2 \(the first is seed \d+\); not confirmed/);
  expect(failedRunsOf(campaign.failures[0]!, campaign)).toBe(lastSeed / 2);
});

it("gives another stall its full wait and its own failure", async () => {
  const { campaign } = await search((seed) => (seed === 31 ? ["load", "load"] : everySecond(seed)));
  expect(campaign.failures.map(({ seed, violation }) => [seed, violation.waitsIn])).toEqual([
    [2, "replay"],
    [31, "load"],
  ]);
  expect(campaign.discoveries?.lastNew.failure).toBe(31);
});

it("passes a slow recovery that does not look like the known stall", async () => {
  const { runs } = await search((seed) => (seed === 31 ? ["load"] : everySecond(seed)));
  expect(runs[30]!.verdict).toBe("valid");
});

it("stops shortening the wait once a sample has recovered, and so finds a bug that looks like the known one at first", async () => {
  const hangs: Readonly<Record<number, string>> = { 2: "replay", 39: "load" };
  const { campaign, runs } = await search((seed) => ["replay", hangs[seed]]);
  const refuting = runs.find(({ refutesShortWait }) => refutesShortWait)!;
  expect(Math.max(...seedsWith(runs, "unknown"))).toBeLessThan(refuting.seed);
  expect(campaign.failures.map(({ seed }) => seed)).toEqual([2, 39]);
});

it("gives each seed the same run with any number of workers, and in the job of a queue", async () => {
  const outline = (runs: readonly Run[]): string[] => runs.map(({ seed, verdict, digest }) => `${seed} ${verdict} ${digest}`);
  const { runs } = await search(everySecond, 1);
  expect(outline((await search(everySecond, 5)).runs)).toEqual(outline(runs));
  const { catalogue, scenario, thread } = setUp(everySecond);
  const task = { kind: "batch", scenario, firstSeed: 1, count: lastSeed, knownStalls: [] } as const;
  const { part } = (await tallyRuns(thread, prepare(scenario, catalogue), task))!;
  expect(part.unconfirmed?.map(([, { seeds }]) => seeds)).toEqual([seedsWith(runs, "unknown")]);
});

it("confirms every run if their number is given", async () => {
  const { campaign } = await search(everySecond, 1, { runs: lastSeed });
  expect([campaign.invalid, campaign.unknown]).toEqual([lastSeed / 2, 0]);
});
