/** Campaigns with a time limit: failures are shrunk as they arrive, and a journal carries them and the time to the next command. */

import { expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { faults } from "../faults/index.ts";
import { loadScenario } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";
import type { Op } from "../workloads/workload.ts";
import type { System } from "../worlds/world.ts";
import type { Failure } from "./campaign.ts";
import type { Executor } from "./executors/executor.ts";
import type { Task } from "./executors/tasks.ts";
import { ThisThread } from "./executors/this-thread.ts";
import type { Entry } from "./journal/slices.ts";
import type { CampaignOptions } from "./loop.ts";
import { runCampaign } from "./run-campaign.ts";
import { runSuite } from "./suite.ts";

/** A register with a frequent bug and a rare one. */
const toy: System = {
  ...protocols.find(({ name }) => name === "abd-register")!,
  name: "toy",
  invariants: [],
  goals: [],
  create(ctx) {
    let value: unknown = null;
    return {
      onMessage() {},
      onRequest(request) {
        const chance = ctx.random.real();
        if (chance < 0.01) throw new RangeError("rare");
        if (chance > 0.9) throw new TypeError("frequent");
        const op = request.op as Op;
        if (op.f === "write") value = op["value"];
        ctx.reply(request, value);
      },
    };
  },
};
const catalogue = { protocols: [toy], workloads, faults };
const text =
  "protocol: toy\nnodes: 1\nclients: 1\nstrategy: random\nworkload: { register: { operations: 3, within: 10ms, mix: { read: 1 } } }";
const scenario = loadScenario(text, "toy.yaml", catalogue);
const hourMs = 3_600_000;

function recording() {
  const thread = new ThisThread(catalogue);
  const tasks: Task[] = [];
  const submit: Executor["submit"] = (task) => {
    tasks.push(task);
    return thread.submit(task);
  };
  return { tasks, executor: { workers: 1, submit, close: async () => {} } };
}

async function campaignOf(options: Partial<CampaignOptions>, recorded: readonly Entry[] = []) {
  const { tasks, executor } = recording();
  let entries = [...recorded];
  let runs = 0;
  /** The journal as a kill would have left it, and the number of runs until then. */
  const arrivals: { failure: Failure; runs: number; entries: Entry[] }[] = [];
  const stored = <T>(value: T): T => JSON.parse(JSON.stringify(value));
  const campaign = await runCampaign(executor, scenario, catalogue, {
    baseSeed: 1,
    runs: 80,
    timeMs: hourMs,
    shrinkRuns: 10,
    analyses: false,
    journal: {
      entries: recorded,
      append: (entry) => entries.push(stored(entry)),
      replace: (all) => {
        entries = stored([...all]);
      },
    },
    onRun: () => runs++,
    onFailure: (failure) => arrivals.push({ failure, runs, entries: [...entries] }),
    ...options,
  });
  const shrunkSeeds = tasks.flatMap((task) => (task.kind === "failure" && task.budget > 0 ? task.run.seed : []));
  return { campaign, arrivals, entries, shrunkSeeds };
}

const outline = ({ seed, signature, otherSeeds, before, after, shrinkRuns, minimal, run }: Failure) => ({
  seed,
  signature,
  otherSeeds,
  sizes: [before, after, shrinkRuns, minimal],
  digest: run.digest,
});

it("shrinks the first failure of each group when it arrives, and ends like a campaign without a time", async () => {
  const { campaign, arrivals, shrunkSeeds } = await campaignOf({});
  expect(arrivals.map(({ failure }) => /rare|frequent/.exec(failure.violation.sentence)?.[0])).toEqual(["frequent", "rare"]);
  expect(arrivals[0]!.runs).toBeLessThan(campaign.runs);
  expect(campaign.invalid).toBeGreaterThan(10);
  expect(shrunkSeeds).toEqual(campaign.failures.map(({ seed }) => seed));
  const untimed = await campaignOf({ timeMs: undefined });
  expect(untimed.arrivals).toEqual([]);
  expect([campaign.digest, campaign.failures.map(outline)]).toEqual([
    untimed.campaign.digest,
    untimed.campaign.failures.map(outline),
  ]);
});

it("continues from a journal, and shrinks only what that has not recorded as shrunk", async () => {
  const whole = await campaignOf({});
  const [frequent, rare] = whole.campaign.failures.map(({ seed }) => seed);
  for (const [entries, shrunkSeeds] of [
    [whole.arrivals[0]!.entries, [frequent, rare]],
    [whole.entries, []],
  ] as const) {
    const resumed = await campaignOf({}, entries);
    expect(resumed.shrunkSeeds).toEqual(shrunkSeeds);
    expect(resumed.campaign.digest).toBe(whole.campaign.digest);
    expect(resumed.campaign.failures.map(outline)).toEqual(whole.campaign.failures.map(outline));
  }
});

it("searches on if a failure cannot be shrunk, and throws that error at the end", async () => {
  const { executor } = recording();
  const submit: Executor["submit"] = (task) =>
    task.kind === "failure" ? Promise.reject(new Error("broken")) : executor.submit(task);
  let runs = 0;
  const options = { baseSeed: 1, runs: 80, timeMs: hourMs, onRun: () => runs++ };
  await expect(runCampaign({ ...executor, submit }, scenario, catalogue, options)).rejects.toThrow("broken");
  expect(runs).toBe(80);
});

it("gives a resumed suite only the time that is left", async () => {
  const { entries } = await campaignOf({ runs: 2, shrink: "none" });
  const second = { ...scenario, name: "second" };
  const spent = entries.map((entry) => ({ ...entry, elapsedMs: 2 * hourMs }));
  const times: { elapsed: number; of: number }[] = [];
  const suite = await runSuite(recording().executor, [scenario, second], catalogue, {
    baseSeed: 1,
    timeMs: 3 * hourMs,
    optionsOf: (one) => ({ runs: 5, shrink: "none", journal: { entries: one === scenario ? spent : [] } }),
    interrupted: () => false,
    onProgress: (_turn, _sinceMs, { time }) => time && times.push(time),
    onCampaign() {},
  });
  expect("campaigns" in suite && suite.campaigns.map(({ runs }) => runs)).toEqual([2, 5]);
  expect(times[0]!.of / hourMs).toBeCloseTo(1, 1);
});
