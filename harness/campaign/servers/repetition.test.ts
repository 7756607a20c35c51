import { describe, expect, it } from "vitest";
import { faults } from "../../faults/index.ts";
import type { Protocol } from "../../protocol.ts";
import { loadScenario } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";
import { policies } from "../../worlds/policy.ts";
import { simulated } from "../../worlds/simulated.ts";
import type { World } from "../../worlds/world.ts";
import { ThisThread } from "../executors/this-thread.ts";
import { runCampaign } from "../run-campaign.ts";

/** Three seeds of an echo server that counts as an executable. Only a run that reuses no process shows that a seed is unsteady. */
async function campaignOf(workers: number, { failing = 0, unsteady = 0 } = {}) {
  let [current, executions] = [0, 0];
  const world: World = {
    ...simulated,
    takesTimeToStart: true,
    policy: policies.executables,
    run(setup, plan, seed, options) {
      current = seed;
      const recording = simulated.run(setup, plan, seed, options);
      const differs = seed === unsteady && options.reuses === undefined;
      return differs ? { ...recording, digest: String(++executions).padStart(16, "0") } : recording;
    },
  };
  const protocol = {
    ...{ name: "echo", description: "", paper: "", transport: "datagram", workloads: ["echo"], mutants: [], invariants: [] },
    roles: [{ name: "server", default: 1, min: 1 }],
    client: { target: "any", tryMs: 100, timeoutMs: 200, retry: false },
    tolerates: () => ({ wiped: 0 }),
    create: (ctx) => ({
      onRequest: (request) => ctx.reply(request, current === failing ? "wrong" : Object(request.op).value),
      onMessage() {},
    }),
    world,
  } as Protocol;
  const catalogue = { protocols: [protocol], workloads, faults };
  const scenario = loadScenario(
    "{ protocol: echo, strategy: random, workload: { echo: { operations: 5, within: 1s } }, runs: 3 }",
    "x.yaml",
    catalogue,
  );
  const executor = Object.assign(new ThisThread(catalogue), { workers });
  const { failures, timing } = await runCampaign(executor, scenario, catalogue, { baseSeed: 1, shrink: "none" });
  const { seed, determinism, trace } = timing.simulations!;
  return {
    counts: { seed: seed?.count, determinism: determinism?.count, trace: trace?.count },
    checks: failures.map(({ violation }) => violation.check),
  };
}

it.each([1, 2, 3])("the traced run of the failing seed %i is the only repetition", async (failing) => {
  expect((await campaignOf(1, { failing })).counts).toEqual({ seed: 3, trace: 1 });
});

describe.each([1, 4])("with %i workers", (workers) => {
  it("a campaign that passes repeats one run", async () => {
    expect(await campaignOf(workers)).toEqual({ counts: { seed: 3, determinism: 1 }, checks: [] });
  });

  it.each([{ unsteady: 3 }, { failing: 2, unsteady: 2 }])("a run that does not repeat is reported: %o", async (system) => {
    expect((await campaignOf(workers, system)).checks).toEqual(["determinism"]);
  });
});
