/** What a campaign makes of the rows of several runs: its table, its limits, and the runs for skipped rows. */

import { describe, expect, it } from "vitest";
import { type Disruption, madeUpBy } from "../../check/servers/disruptions.ts";
import { prepare } from "../../run/prepare.ts";
import type { Run } from "../../run/run.ts";
import { isLastRun } from "../tally.ts";
import { campaignOf, catalogue, rowWith, runWith, scenarioWith, searchWith } from "../testing/store.ts";
import { emptyTotals } from "../totals.ts";
import { MakeUpRuns } from "./make-up-runs.ts";

const scenarioOf = (limits: string) => scenarioWith(`faults: [tolerated]\nlimits: { ${limits} }`);
const judge = (limits: string, ...runs: Run[]) => campaignOf(scenarioOf(limits), runs);
const runOf = (...disruptions: Disruption[]) =>
  runWith({ effects: { "tolerated-pause.1": 1 }, search: searchWith({ disruptions }) });
const losing = (lost: number, seed = 1) => rowWith({ seed, writes: { acknowledged: 9, lost } });
const untested = (changes: Partial<Disruption> = {}) =>
  rowWith({ name: "kill", label: "killed", resumption: { kind: "untested", reason: "too slow" }, ...changes });

it("shows the worst sample of a row, in any order", () => {
  const slow = { ...losing(0, 3), resumption: { kind: "resumed", afterUs: 9e6 } } as const;
  const never = rowWith({ seed: 5, resumption: { kind: "never", waitedUs: 1 } });
  const ascending = [untested({ name: "cut-off" }), losing(0, 2), slow, losing(1, 4), never];
  for (let count = 2; count <= ascending.length; count++) {
    const runs = ascending.slice(0, count).map((row) => runOf(row));
    for (const ordered of [runs, runs.toReversed()])
      expect(judge("", ...ordered).metrics.search!.disruptions).toMatchObject([ascending[count - 1]!]);
  }
});

it("applies `lost-writes` to runs without a row, and counts no loss twice", () => {
  const writes = { acknowledged: 20, lost: 2 };
  const { verdict, reason } = judge("lost-writes: 1", runOf(losing(0)), runWith({ writes }));
  expect([verdict, reason]).toEqual(["violation", expect.stringContaining("lost-writes was 2 in the run of seed 2")]);
  expect(judge("lost-writes: 1", { ...runOf(losing(1), { ...losing(1), name: "kill" }), writes }).verdict).toBe("as expected");
});

it("applies `writes-resume` to the time after the fault, if the row has one", () => {
  const run = runOf(rowWith({ afterFaultUs: 2e6 }));
  expect(judge("writes-resume: 2s", run).verdict).toBe("as expected");
  expect(judge("writes-resume: 1s", run).reason).toContain("writes-resume was 2s from the fault's end in the row");
  const never = rowWith({ afterFaultUs: 1, resumption: { kind: "never", waitedUs: 2 } });
  expect(judge("writes-resume: 1s", runOf(never)).reason).toContain("was never in the row");
});

it.each(["writes-resume: 5s", "lost-writes: 0"])("needs every row that applies for `%s`", (limit) => {
  const { verdict, reason } = judge(limit, runOf(losing(0), untested()));
  expect([verdict, reason]).toEqual(["inconclusive", expect.stringContaining('no value for the row "killed" (too slow)')]);
  expect(judge(limit, runOf(losing(0), untested({ omission: "inapplicable" }))).verdict).toBe("as expected");
});

it("stops at a row above its limit with --bail, and fails although rows are missing", () => {
  const run = runOf(losing(2), untested());
  const stops = (limit: string, bail: boolean) => isLastRun(scenarioOf(limit), run, bail);
  expect([stops("lost-writes: 1", true), stops("lost-writes: 2", true), stops("lost-writes: 1", false)]).toEqual([
    true,
    false,
    false,
  ]);
  expect(judge("lost-writes: 1", run).verdict).toBe("violation");
});

it("needs a count of losses in every row for `lost-writes`", () => {
  expect(judge("lost-writes: 0", runOf(losing(0), rowWith({ name: "kill" }))).verdict).toBe("inconclusive");
});

it("says what to write if `connect` prevents the test of a failover", () => {
  const scenario = scenarioWith("supports: [failover]\nfaults: [tolerated]");
  const { reason } = campaignOf(scenario, [runOf(untested({ name: "stays-down", unnamed: ["b", "c"] }))]);
  expect(reason).toMatch(/^not tested: `failover`, because .* Add b,c to its hosts/);
});

describe("skipped rows", () => {
  const names = ["kill", "stop-all", "power-cut"] as const;
  const first = runOf(losing(0), ...names.map((name) => untested({ name, omission: "skipped" })));

  /** Each added run measures two rows. Returns the rows with which they begin. */
  function makeUp(limits: string, ...runs: Run[]) {
    const scenario = scenarioOf(limits);
    const totals = emptyTotals(prepare(scenario, catalogue));
    for (const run of runs) totals.add(run);
    const begun: unknown[] = [];
    const batch = ({ firstSeed: seed }: { firstSeed: number }) => {
      begun.push(madeUpBy(seed));
      const from = names.indexOf(madeUpBy(seed) as never);
      return () => [runOf(...names.slice(from, from + 2).map((name) => rowWith({ name, seed })))];
    };
    const steps = new MakeUpRuns({ batch }, scenario, {}).addTo(totals, 1);
    for (let step = steps.next(); !step.done;) step = steps.next(step.value());
    return begun;
  }

  it("get as few runs as they need", () => {
    expect(makeUp("lost-writes: 0", first)).toEqual(["kill", "power-cut"]);
    expect(makeUp("", first, runWith({ seed: 2 }))).toEqual(["kill", "power-cut"]);
  });

  it.each([false, true])("of a service go before the search, and outlast an interrupt (bail: %s)", (bail) => {
    const scenario = scenarioOf("");
    const totals = emptyTotals(prepare(scenario, catalogue));
    totals.add(first);
    let isInterrupted = false;
    const batch = () => () => [runOf(...names.map((name) => rowWith({ name })))];
    const runs = new MakeUpRuns({ batch }, { ...scenario, services: [] }, { bail, interrupted: () => isInterrupted });
    for (const steps of [runs.runEarly(totals, 5), runs.addTo(totals, 1)]) {
      expect(totals.runs).toBe(1);
      for (let step = steps.next(); !step.done;) step = steps.next(step.value());
      isInterrupted = true;
    }
    expect(totals.runs).toBe(bail ? 1 : 2);
  });

  it("get none in a short campaign without a limit", () => {
    expect(makeUp("", first)).toEqual([]);
  });
});

describe("a campaign that begins after the table's seeds", () => {
  const names = ["kill", "stop-all"] as const;
  const { seed: _, ...unmade } = untested();
  const tableRun = (seed: number) => ({
    ...runOf(...names.map((name, i) => (i + 1 === seed ? { ...losing(0, seed), name } : { ...unmade, name }))),
    seed,
  });

  function added(limits: string, baseSeed: number, ...runs: Run[]) {
    const scenario = scenarioOf(limits);
    const totals = emptyTotals(prepare(scenario, catalogue));
    for (const run of runs) totals.add(run);
    const seeds: number[] = [];
    const batch = (task: { firstSeed: number }) => () => [tableRun(task.firstSeed)];
    const steps = new MakeUpRuns({ batch }, scenario, { onRun: ({ seed }) => seeds.push(seed) }).addTo(totals, baseSeed);
    for (let step = steps.next(); !step.done;) step = steps.next(step.value());
    expect(totals.metrics.search?.makeUpRuns ?? 0).toBe(seeds.length);
    return seeds;
  }

  it("runs those seeds too, as far as a limit lacks their rows", () => {
    expect(added("lost-writes: 0", 50, runWith({ seed: 50 }))).toEqual([1, 2]);
    expect(added("lost-writes: 0", 2, tableRun(2))).toEqual([1]);
    expect(added("lost-writes: 0", 50, runOf(losing(0, 50)))).toEqual([]);
    expect(added("", 50, runWith({ seed: 50 }))).toEqual([]);
  });
});
