/** `require: { answered }` when the default strategy makes some runs harder than the scenario does. */

import { expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { emptyTotals } from "../campaign/totals.ts";
import { judgeCampaign } from "../campaign/verdict.ts";
import { faults } from "../faults/index.ts";
import { loadScenario } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";
import { prepare } from "./prepare.ts";
import { runOnce } from "./simulate.ts";

const catalogue = { protocols, workloads, faults };
const text = "protocol: raft\nworkload: { key-value: { operations: 10, within: 1s } }\nrequire: { answered: 70% }";
const prepared = prepare(loadScenario(text, "answers.yaml", catalogue), catalogue);
const runs = Array.from({ length: 60 }, (_, i) => runOnce(prepared, i + 1));

/** The verdict on the first runs, had each kind completed so many of its ten operations. The totals pass through a journal. */
function verdictOf(count: number, usual: number, withExtras: number, from = runs): string {
  const [part, totals] = [emptyTotals(prepared), emptyTotals(prepared)];
  for (const run of from.slice(0, count))
    part.add({
      ...run,
      operations: { asked: 10, ok: run.hasExtras || run.hasAddedFaults ? withExtras : usual, fail: 0, info: 0 },
    });
  totals.merge(part.data());
  return judgeCampaign(prepared, totals, { baseSeed: 1, failures: [], interrupted: false, timing: { wallMs: 0, workers: 1 } })
    .verdict;
}

it("is met if the runs with the scenario's own options answer enough", () => {
  expect([verdictOf(60, 7, 3), verdictOf(60, 6, 3)]).toEqual(["as expected", "inconclusive"]);
});

it("is judged on all runs if there are few of those", () => {
  expect([verdictOf(12, 7, 3), verdictOf(12, 7, 7)]).toEqual(["inconclusive", "as expected"]);
});

it("leaves out the runs with faults after rare events, even in a short campaign", () => {
  const paused = prepare(loadScenario(`${text}\nfaults: [{ pause: any, every: 300ms }]`, "answers.yaml", catalogue), catalogue);
  const some = Array.from({ length: 8 }, (_, i) => ({
    ...runs[i]!,
    hasExtras: undefined,
    hasAddedFaults: runOnce(paused, i + 1).hasAddedFaults,
  })) as unknown as typeof runs;
  expect(some.some(({ hasAddedFaults }) => hasAddedFaults)).toBe(true);
  expect([verdictOf(8, 7, 0, some), verdictOf(8, 6, 0, some)]).toEqual(["as expected", "inconclusive"]);
});
