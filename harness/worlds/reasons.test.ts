import { expect, it } from "vitest";
import { countSimulation, forReason, metering, type SimulationCosts, sumOfCosts } from "./reasons.ts";

it("charges each millisecond once, to the innermost reason, also if the work throws", () => {
  const costs: SimulationCosts = {};
  let cpuMs = 500;
  const simulate = (ms: number) => {
    cpuMs += ms;
    countSimulation({ nowUs: 10, events: 3 });
  };
  const work = () => {
    simulate(1);
    forReason("confirm", () => simulate(20));
    simulate(2);
    forReason("determinism", () => {
      forReason("confirm", () => simulate(300));
      throw new Error("given up");
    });
  };
  expect(() => metering(costs, () => cpuMs, "seed", work)).toThrow("given up");
  simulate(4_000);
  expect(costs).toEqual({
    seed: { count: 2, virtualUs: 20, events: 6, cpuMs: 3 },
    confirm: { count: 1, virtualUs: 10, events: 3, cpuMs: 20 },
    determinism: { count: 1, virtualUs: 10, events: 3, cpuMs: 300 },
  });
});

it("adds up costs in the order of a campaign, and invents no CPU time", () => {
  const one = { count: 1, virtualUs: 2, events: 3 };
  expect(Object.entries(sumOfCosts({ shrink: one }, { shrink: one, seed: one }))).toEqual([
    ["seed", one],
    ["shrink", { count: 2, virtualUs: 4, events: 6 }],
  ]);
});
