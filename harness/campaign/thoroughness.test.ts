/** The claim about rare bugs holds for every number of runs, and is made only if the runs are independent samples. */

import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { faults } from "../faults/index.ts";
import { budgetSentence, thoroughnessSentence } from "../report/reporters/confidence.ts";
import { type Catalogue, loadScenario } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";
import { runInProcess } from "./in-process.ts";
import { thoroughnessOf } from "./thoroughness.ts";

const catalogue: Catalogue = { protocols, workloads, faults };
const calm = "protocol: abd-register\nworkload: { register: { operations: 4, within: 1s } }\n";
const load = (more = "") => loadScenario(`${calm}${more}`, "x.yaml", catalogue);

describe("what quiet runs rule out", () => {
  it.each([6, 7, 100, 300, 10_000])("is a bug that %i runs miss in at most 5 of 100 campaigns", (runs) => {
    const { oneIn } = thoroughnessOf(load(), runs)!;
    expect((1 - 1 / oneIn) ** runs).toBeLessThanOrEqual(0.05);
    // And no more than that is promised: half as frequent a bug is missed more often.
    if (oneIn > 3) expect((1 - 1 / (2 * oneIn)) ** runs).toBeGreaterThan(0.05);
  });

  it("is not stated of runs that depend on each other, nor where a violation is expected", () => {
    for (const more of ["strategy: coverage\n", "strategy: exhaustive\n", "expect: { violation: any }\n"])
      expect(thoroughnessOf(load(more), 100)).toBeUndefined();
  });

  it("is not stated of a few runs, which only rule out that every run fails", () => {
    expect(thoroughnessOf(load(), 5)).toBeUndefined();
  });

  it("comes with the time that it takes to rule out a rare bug, unless the campaign has done so", () => {
    const quiet = runInProcess(load(), catalogue, { runs: 6 });
    const sentenceAt = (wallMs: number) => budgetSentence({ ...quiet, timing: { wallMs, workers: 1 } });
    expect(sentenceAt(170)).toBe("ruling out one that shows in 1 of 2000 runs takes 6000 runs: about `--time 3m` at this speed");
    expect([12, 30_000].map((wallMs) => /--time (\w+)/.exec(sentenceAt(wallMs)!)![1])).toEqual(["20s", "9h"]);
    expect(budgetSentence({ ...quiet, thoroughness: thoroughnessOf(load(), 6_000)! })).toBeUndefined();
  });

  it("is part of a campaign without a violation, and of no other", () => {
    const quiet = runInProcess(load(), catalogue, { runs: 9 });
    expect(quiet.thoroughness).toEqual({ oneIn: 3, certaintyPercent: 95 });
    expect(thoroughnessSentence(quiet)).toBe("a bug that shows in at least 1 of 3 runs would have been found with 95% certainty");
    const wrong = runInProcess(load("limits: { messages: 1 }\n"), catalogue, { runs: 9 });
    expect([wrong.verdict, wrong.thoroughness, thoroughnessSentence(wrong)]).toEqual(["violation", undefined, undefined]);
  });
});
