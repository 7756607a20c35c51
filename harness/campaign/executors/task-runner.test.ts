import { expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faults } from "../../faults/index.ts";
import { ObservationTotals } from "../../run/metrics/observations.ts";
import { tiny } from "../../run/testing/tiny.ts";
import { loadScenario } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";
import { TaskRunner } from "./task-runner.ts";

it("passes on a warning that none of a batch's runs has, without a count or a seed", () => {
  const catalogue = { protocols, workloads, faults };
  const scenario = loadScenario("protocol: raft\nworkload: { key-value: { operations: 2, within: 1s } }", "x.yaml", catalogue);
  const task = { kind: "batch", scenario, firstSeed: 1, count: 2, bail: false, twice: false } as const;
  const runs = new TaskRunner(catalogue).do(task, {
    notices: new Map([["key", { code: "possible-cause", text: "from a search" }]]),
  });
  const totals = new ObservationTotals();
  for (const { seed, observations = [] } of runs) totals.add(seed, observations);
  expect(totals.data()).toEqual([{ code: "possible-cause", text: "from a search", times: 0, runs: 0 }]);
});

/** A protocol with two mutants, of which both throw at a request. `starts` counts the starts of its nodes without a mutant. */
function withMutants() {
  const starts = { correct: 0 };
  const throwing = () => ({ onMessage() {}, onRequest: (request) => request.no.such });
  const mutants = ["one", "two"].map((name) => ({ name, breaks: "It throws.", create: throwing }));
  const create = (ctx) => {
    starts.correct++;
    return { onMessage() {}, onRequest: (request) => ctx.reply(request, null) };
  };
  const { scenario, catalogue } = tiny({ mutants, create }, "faults: [tolerated]");
  return { starts, scenario, catalogue };
}

it("makes the planning runs once for all mutants of a scenario, and plans as it does without them", () => {
  const { starts, scenario, catalogue } = withMutants();
  const plans = (runner, mutant) =>
    [1, 2, 3, 4].map((seed) => runner.do({ kind: "plan", scenario: { ...scenario, mutant }, seed }, {}));
  const runner = new TaskRunner(catalogue);
  plans(runner, "one");
  const forFirst = starts.correct;
  const second = plans(runner, "two");
  expect(forFirst).toBeGreaterThan(0);
  expect(starts.correct).toBe(forFirst);
  expect(second).toEqual(plans(new TaskRunner(catalogue), "two"));
});

it("makes no further run for a failure that is only counted", () => {
  const { starts, scenario: correct, catalogue } = withMutants();
  const scenario = { ...correct, mutant: "one" };
  const runner = new TaskRunner(catalogue);
  const [run] = runner.do({ kind: "batch", scenario, firstSeed: 1, count: 1, bail: true, twice: false }, {});
  const before = starts.correct;
  const counted = runner.do({ kind: "failure", scenario, run, budget: 0, traces: false }, {});
  expect([starts.correct, counted.run.trace]).toEqual([before, []]);
  const traced = runner.do({ kind: "failure", scenario, run, budget: 0 }, {});
  expect(starts.correct).toBeGreaterThan(before);
  expect([counted.violation, counted.after]).toEqual([traced.violation, traced.after]);
});
