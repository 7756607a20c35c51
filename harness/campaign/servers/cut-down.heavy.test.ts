import { expect, test, vi } from "vitest";
import { faults } from "../../faults/index.ts";
import type { Protocol } from "../../protocol.ts";
import { prepare } from "../../run/prepare.ts";
import { runOnce, watchingRuns } from "../../run/simulate.ts";
import { loadScenario } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";
import { policies } from "../../worlds/policy.ts";
import { simulated } from "../../worlds/simulated.ts";
import type { Failure } from "../campaign.ts";
import type { Dispatch } from "../dispatch.ts";
import { TaskRunner } from "../executors/task-runner.ts";
import { type CampaignOptions, campaignLoop } from "../loop.ts";
import { differingTraces } from "./notes.ts";

/** Any run with a restart could fail, but only one in five does, and any change to the run can alter the result. */
const chaotic = {
  ...{ name: "chaotic", description: "", paper: "", transport: "datagram", workloads: ["echo"], mutants: [] },
  roles: [{ name: "server", default: 1, min: 1 }],
  client: { target: "any", tryMs: 100, timeoutMs: 200, retry: false },
  tolerates: () => ({ wiped: 0 }),
  create: (ctx) => ({
    onStart: () => ctx.fact("event", { starts: 1 }),
    onRequest(request) {
      ctx.fact("event", { starts: 0 });
      ctx.reply(request, Object(request.op).value);
    },
    onMessage() {},
  }),
  invariants: [
    {
      name: "lucky",
      states: "",
      monitor(_cluster, fail) {
        let [hash, starts] = [0, 0];
        const event = (data: { starts: number }, { atMs }: { atMs: number }) => {
          hash = (hash * 31 + Math.round(atMs * 1000)) % 1_000_003;
          starts += data.starts;
        };
        return { facts: { event }, end: () => void (starts > 1 && hash % 5 === 0 && fail("Bad luck.")) };
      },
    },
  ],
} as Protocol;

const text = `protocol: chaotic
strategy: random
workload: { echo: { operations: 60, within: 3s } }
faults: [{ crash: any, every: 200ms..400ms, for: 10ms }, { pause: any, every: 100ms..200ms, for: 20ms }]`;

const world = { ...simulated, hasCompleteServers: true as const, policy: policies.servers };

/** Shrinks the first failures, each with 80 runs. `onCut` hears of each cut that is submitted. */
function shrunk(
  count: number,
  workers = 1,
  options: Partial<CampaignOptions> & { onStart?: () => void } = {},
  onCut = () => {},
): Failure[] {
  const protocol = { ...chaotic, world };
  const catalogue = { protocols: [protocol], workloads, faults };
  const prepared = prepare(loadScenario(text, "x.yaml", catalogue), catalogue);
  const runner = new TaskRunner(catalogue);
  const dispatch: Dispatch = {
    workers,
    batch: (task) => () => runner.do(task),
    singleRun: (task) => () => runner.do(task),
    failure: (task) => () => runner.do(task, options.interrupted && { interrupted: options.interrupted }),
    cut(task) {
      onCut();
      return () => runner.do(task);
    },
  };
  const seeds = Array.from({ length: 60 }, (_, i) => i + 1).filter((seed) => runOnce(prepared, seed).verdict === "invalid");
  expect(seeds.length).toBeGreaterThanOrEqual(count);
  return seeds.slice(0, count).map((baseSeed) => {
    options.onStart?.();
    const loop = campaignLoop(dispatch, prepared, { baseSeed, runs: 1, shrinkRuns: 80, analyses: false, ...options });
    let step = loop.next();
    while (!step.done) step = loop.next(step.value());
    return step.value.failures[0]!;
  });
}

test("large cuts leave at most three of many faults, although most of them lose the failure by chance", () => {
  const failures = shrunk(8);
  expect(Math.min(...failures.map(({ before }) => before.faults))).toBeGreaterThan(20);
  expect(Math.max(...failures.map(({ after }) => after.faults))).toBeLessThanOrEqual(3);
  expect(Math.max(...failures.map(({ after }) => after.operations))).toBeLessThanOrEqual(10);
});

test("shrinking ends soon after its last gain, although the budget allows far more", () => {
  for (const { shrinkRuns, minimal, cutShort } of shrunk(3, 1, { shrinkRuns: 4_000 })) {
    expect(shrinkRuns).toBeLessThan(150);
    expect({ minimal, cutShort }).toEqual({ minimal: true, cutShort: false });
  }
});

test("more workers try more cuts at once, and come to the same result", () => {
  const cuts = [0, 0];
  const [alone, together] = [1, 4].map((workers, i) => shrunk(2, workers, {}, () => void cuts[i]!++));
  expect(cuts[1]).toBeGreaterThan(cuts[0]!);
  expect(together!.map(({ run, shrinkRuns }) => [run.digest, shrinkRuns])).toEqual(
    alone!.map(({ run, shrinkRuns }) => [run.digest, shrinkRuns]),
  );
});

test("the unshrunk failure is announced before any cut, and an interrupt keeps the best plan so far", () => {
  let cuts = 0;
  const announced: number[][] = [];
  const onUnshrunk = ({ before, after }: Failure): void => void announced.push([cuts, before.faults - after.faults]);
  const [failure] = shrunk(1, 1, { onUnshrunk, interrupted: () => cuts >= 20 }, () => void cuts++);
  expect(announced).toEqual([[0, 0]]);
  expect(cuts).toBe(20);
  expect(failure!.after.faults).toBeLessThan(failure!.before.faults);
  expect(failure!.run.violation?.check).toBe("lucky");
});

test("repeats the whole failing plan only for its story, and once more to begin shrinking", () => {
  const plans: string[] = [];
  const onStart = (): void => void plans.splice(0);
  watchingRuns({ begins: (_prepared, _seed, plan) => void plans.push(JSON.stringify(plan)) }, () => shrunk(1, 1, { onStart }));
  expect(plans.filter((plan) => plan === plans[0])).toHaveLength(3);
});

test.each(["first", "none"] as const)("notices that the first failing run does not repeat, with --shrink %s", (shrink) => {
  const onStart = (): void => {
    const run = simulated.run.bind(simulated);
    vi.spyOn(world, "run").mockImplementationOnce((...args) => ({ ...run(...args), digest: "0" }));
  };
  expect(shrunk(1, 1, { shrink, onStart })[0]!.violation.check).toBe("determinism");
});

test("does not blame the code for a digest from another computer", () => {
  const catalogue = {
    protocols: [{ ...chaotic, world }],
    workloads,
    faults,
  };
  const scenario = loadScenario(text, "x.yaml", catalogue);
  const runner = new TaskRunner(catalogue);
  const { run } = runner.do({ kind: "find", scenario, firstSeed: 1, runs: 60 });
  const found = runner.do({ kind: "failure", scenario, run: { ...run!, digest: "0" }, budget: 0 });
  expect(found.violation.check).toBe("lucky");
  const ofServer = { ...found, run: { ...found.run, story: "servers" as const } };
  expect(differingTraces([ofServer, { ...ofServer, foundDigest: run!.digest }])).toEqual([
    { code: "trace-differs", text: expect.stringContaining("another run") },
  ]);
});

/** A register that forgets its value in a crash. */
const forgetful = {
  ...{ ...chaotic, name: "forgetful", workloads: ["register"], invariants: [], world },
  create(ctx) {
    let value: unknown = null;
    return {
      onStart() {},
      onRequest(request) {
        const op = Object(request.op);
        if (op.f === "write") value = op.value;
        ctx.reply(request, op.f === "read" ? value : undefined);
      },
      onMessage() {},
    };
  },
} as Protocol;

test("the first cut keeps only the operations that the violation names, and the whole plan is not run again for it", () => {
  const catalogue = { protocols: [forgetful], workloads, faults };
  const scenario = `protocol: forgetful
strategy: random
clients: 1
workload: { register: { operations: 60, within: 6s, mix: { read: 5, write: 1 } } }
faults: [{ crash: any, at: 4s, for: 10ms }, { pause: any, every: 1s, for: 1ms }]`;
  const prepared = prepare(loadScenario(scenario, "x.yaml", catalogue), catalogue);
  const runner = new TaskRunner(catalogue);
  const cuts: (number | undefined)[] = [];
  const dispatch: Dispatch = {
    workers: 1,
    batch: (task) => () => runner.do(task),
    singleRun: (task) => () => runner.do(task),
    failure: (task) => () => runner.do(task),
    cut(task) {
      cuts.push(task.cut?.candidate.plan.operations.length);
      return () => runner.do(task);
    },
  };
  const loop = campaignLoop(dispatch, prepared, { baseSeed: 1, runs: 10, bail: true, analyses: false });
  let step = loop.next();
  while (!step.done) step = loop.next(step.value());
  expect(cuts[0]).toBe(2);
  expect(cuts).not.toContain(undefined);
  expect(step.value.failures[0]).toMatchObject({ minimal: true, before: { operations: 60 }, after: { faults: 1 } });
});
