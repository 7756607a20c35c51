import { expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faults } from "../../faults/index.ts";
import { ObservationTotals } from "../../run/metrics/observations.ts";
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
