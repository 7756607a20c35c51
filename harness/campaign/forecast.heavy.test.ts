import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { faults } from "../faults/index.ts";
import { forecastSentence } from "../report/reporters/confidence.ts";
import { prepare } from "../run/prepare.ts";
import { runOnce } from "../run/simulate.ts";
import { type Catalogue, loadScenario } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";
import { behaviourOf, forecast, forecastOf } from "./forecast.ts";
import { runInProcess } from "./in-process.ts";
import { emptyTotals } from "./totals.ts";

const catalogue: Catalogue = { protocols, workloads, faults };
const load = (name: string) => loadScenario(readFileSync(`scenarios/${name}.yaml`, "utf8"), `${name}.yaml`, catalogue);
const prepared = prepare(load("abd-register-harsh"), catalogue);

describe("the forecast", () => {
  it("recommends more seeds for a harsh scenario, and other faults for a calm one", () => {
    const [harsh, calm] = ["lock-redis-harsh", "failure-detector-calm"].map((name) =>
      runInProcess(load(name), catalogue, { runs: 30 }),
    );
    expect(harsh!.forecast!.findPercent).toBeGreaterThan(50);
    expect(forecastSentence(harsh!)).toMatch(/10000 more seeds find it with a chance of about \d+%$/);
    expect(forecastSentence(calm!)).toContain("other faults would help");
  });

  it("is made only for the strategy on which it was calibrated", () => {
    expect(
      runInProcess({ ...load("failure-detector-calm"), strategy: "random" }, catalogue, { runs: 10 }).forecast,
    ).toBeUndefined();
  });

  it("falls as a campaign grows, even if every run is new", () => {
    const [short, long, endless] = [100, 10_000, 1_000_000].map((runs) => forecast({ runs, behaviours: runs }));
    expect(short! > long! && long! > endless!).toBe(true);
  });

  it("is not made after a few runs, and never promises certainty", () => {
    expect(forecastOf(9, 9)).toBeUndefined();
    expect(forecastOf(10, 10)!.findPercent).toBeLessThan(100);
    expect(forecastOf(1_000, 1)!.findPercent).toBeGreaterThan(0);
  });
});

describe("behaviours", () => {
  it("differ by goals and by effective fault items, but not by which occurrence of an item had the effect", () => {
    const run = runOnce(prepared, 1);
    const crashed = behaviourOf({ ...run, effects: { "crash.1": 1, "pause.1": 0 } });
    expect(behaviourOf({ ...run, effects: { "crash.2": 5, "crash.3": 1 } })).toBe(crashed);
    expect(behaviourOf({ ...run, effects: { "pause.1": 1 } })).not.toBe(crashed);
    expect(behaviourOf({ ...run, goals: ["another"] })).not.toBe(behaviourOf(run));
  });

  it("are counted once across shards, and not at all with a journal that lacks them", () => {
    const [part, whole] = [emptyTotals(prepared), emptyTotals(prepared)];
    for (const seed of [1, 2]) part.add(runOnce(prepared, seed));
    whole.merge(part.data());
    whole.merge(part.data());
    expect(whole.behaviours?.result().count).toBe(2);
    const { behaviours: _, ...old } = part.data();
    whole.merge(old);
    expect(whole.behaviours).toBeUndefined();
  });
});
