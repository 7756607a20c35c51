/** The worst finding decides, and the others remain visible unless they only follow from it. */

import { describe, expect, it } from "vitest";
import type { Disruption } from "../../check/servers/disruptions.ts";
import type { Run } from "../../run/run.ts";
import { strategyOf } from "../../run/seeds.ts";
import { loadScenario } from "../../scenario/index.ts";
import { groupNotes } from "../../text/notes.ts";
import { campaignOf, catalogue, rowWith, runWith, scenarioWith, searchWith } from "../testing/store.ts";

const nap = "faults: [{ name: nap, pause: any, at: 1s, for: 100ms }]";
const failing = runWith({ verdict: "invalid", violation: { family: "invariant", check: "x", sentence: "it broke.", atUs: 1 } });

describe("several findings", () => {
  it("a violation decides, and each exceeded limit becomes a warning", () => {
    const { verdict, reason, notes } = campaignOf(scenarioWith("limits: { latency: 1ms, messages: 2 }"), [failing]);
    expect([verdict, reason]).toEqual(["violation", "seed 1 violates x: it broke."]);
    expect(groupNotes(notes).warnings).toEqual([
      expect.stringContaining("latency was 5ms"),
      expect.stringContaining("messages was 5"),
    ]);
  });

  it("an exceeded limit comes before a run without a verdict", () => {
    const unknown = runWith({ verdict: "unknown", unknown: "too long" });
    const { code, notes } = campaignOf(scenarioWith("limits: { latency: 1ms }"), [runWith(), unknown]);
    expect(code).toBe("limit-exceeded");
    expect(groupNotes(notes).warnings).toEqual(["1 of 2 runs could not be judged; the first is seed 2: too long"]);
  });

  it("a missed goal does not hide a fault without effect", () => {
    const { code, notes } = campaignOf(scenarioWith(`${nap}\nreach: [compacted]`), [runWith({ effects: { nap: 0 } })]);
    expect(code).toBe("goal-not-reached");
    expect(notes).toContainEqual(expect.stringContaining("not tested: the fault nap was planned once, but never had an effect"));
  });

  it("the gaps of runs that failed or are missing are no findings", () => {
    const scenario = scenarioWith(`${nap}\nreach: [compacted]`);
    for (const { notes } of [campaignOf(scenario, [failing]), campaignOf(scenario, [runWith()], { interrupted: true })])
      expect(notes?.join()).not.toMatch(/compacted|the fault nap/);
  });

  it("too few responses are reported once", () => {
    const silent = runWith({ operations: { asked: 10, ok: 0, fail: 0, info: 10 } });
    const { code, notes } = campaignOf(scenarioWith("require: { answered: 50% }"), [silent]);
    expect([code, groupNotes(notes).warnings]).toEqual(["not-answered", []]);
  });
});

describe("runs without the workload", () => {
  const forming = runWith({
    skipsWorkload: true,
    operations: { asked: 0, ok: 0, fail: 0, info: 0 },
    figures: { failover: [], unavailable: [], latency: [], messages: [] },
    search: searchWith({ profiles: { forming: 1 } }),
  });
  const times = (count: number, run: Run): Run[] => Array.from({ length: count }, () => run);

  it.each([
    ["limits: { unavailable: 1ms }", "the limits"],
    ["observe: { rules: { groups: [{ name: g, rules: [{ alert: Always, expr: vector(1) }] }] } }", "the alerts"],
    ["require: { answered: 50% }", "the share of responses"],
  ])("do not pass under `%s`", (keys, demand) => {
    const { verdict, code, reason, notes } = campaignOf(scenarioWith(keys), times(2, forming));
    expect([verdict, code, groupNotes(notes).warnings]).toEqual(["inconclusive", "nothing-checked", []]);
    expect(reason).toContain(`all runs had the profile forming, which ends before the workload, so nothing tested ${demand};`);
  });

  it("leave the workload untested, and rule nothing out", () => {
    const { verdict, notes, thoroughness } = campaignOf(scenarioWith(""), times(9, forming));
    expect([verdict, thoroughness]).toEqual(["as expected", undefined]);
    expect(notes).toContainEqual(expect.stringMatching(/^not tested: the workload records and its checks, because all runs/));
  });

  it("do not count towards the confidence", () => {
    const { thoroughness, notes } = campaignOf(scenarioWith("limits: { latency: 1s }"), [
      ...times(9, forming),
      ...times(6, runWith()),
    ]);
    expect(thoroughness?.oneIn).toBe(2);
    expect(notes?.join()).not.toContain("the workload");
  });
});

it("runs in which a check saw nothing do not count towards the confidence", () => {
  const silent = runWith({ silent: [{ check: "exit-status", waitsFor: [] }] });
  const runs = Array.from({ length: 12 }, (_, i) => (i < 6 ? silent : runWith()));
  expect(campaignOf(scenarioWith(""), runs).thoroughness?.oneIn).toBe(2);
});

describe("the limits on standard disruptions", () => {
  const tolerated = "faults: [tolerated]\n";
  const judge = (limits: string, ...runs: (readonly Disruption[])[]) =>
    campaignOf(
      scenarioWith(`${tolerated}limits: { ${limits} }`),
      runs.map((disruptions) => runWith({ effects: { "tolerated-pause.1": 1 }, search: searchWith({ disruptions }) })),
    );
  const paused = (changes: Partial<Disruption>) => rowWith({ name: "pause", label: "primary is paused", seed: 2, ...changes });

  it("hold up to their value", () => {
    const rows = [
      rowWith({ writes: { acknowledged: 27, lost: 16 } }),
      paused({ resumption: { kind: "uninterrupted" }, writes: { acknowledged: 9, lost: 0 } }),
    ];
    const { verdict, figures } = judge("writes-resume: 3.84s, lost-writes: 16", rows);
    expect([verdict, figures]).toEqual(["as expected", { "writes-resume": 3_840_000, "lost-writes": 16 }]);
  });

  it.each<[string, Partial<Disruption>, string]>([
    ["writes-resume: 4s", { resumption: { kind: "resumed", afterUs: 4_100_000 } }, "writes-resume was 4.1s"],
    ["writes-resume: 10s", { resumption: { kind: "returned", afterUs: 10_400_000, outageUs: 1e7 } }, "writes-resume was 10.4s"],
    ["writes-resume: 99999h", { resumption: { kind: "never", waitedUs: 1 } }, "writes-resume was never"],
    ["lost-writes: 0", { writes: { acknowledged: 30, lost: 1 } }, "lost-writes was 1"],
  ])("`%s` names the row and the seed that exceed it", (limit, changes, figure) => {
    const { verdict, code, reason } = judge(limit, [rowWith()], [paused(changes)]);
    expect([verdict, code]).toEqual(["violation", "limit-exceeded"]);
    expect(reason).toContain(`${figure} in the row "primary is paused" (seed 2), and the limit is `);
  });

  it.each<[string, Disruption[]]>([
    ["writes-resume: 1s", []],
    ["writes-resume: 1s", [rowWith({ resumption: { kind: "untested", reason: "no write succeeded" } })]],
    ["lost-writes: 0", [rowWith()]],
    ["lost-writes: 0", [rowWith({ writes: { acknowledged: 0, lost: 0 } })]],
  ])("`%s` without a value is inconclusive (%#)", (limit, rows) => {
    const { verdict, code, reason } = judge(limit, rows);
    expect([verdict, code]).toEqual(["inconclusive", "nothing-checked"]);
    expect(reason).toMatch(/^the limit \S+ has no value for any row, because no .*; /);
  });

  it("leave the search as it is without them", () => {
    const [free, limited] = [scenarioWith(tolerated), scenarioWith(`${tolerated}limits: { writes-resume: 5s }`)];
    expect([strategyOf(limited), limited.extraClients]).toEqual([strategyOf(free), free.extraClients]);
    expect(strategyOf(scenarioWith(`${tolerated}strategy: disruptions\nlimits: { writes-resume: 5s }`))).toBe("disruptions");
  });

  it.each([
    ["limits: { writes-resume: 1s }", "come with `tolerated`"],
    [`${tolerated}strategy: random\nlimits: { writes-resume: 1s }`, "the strategy random does not have"],
    [`${tolerated}require: { answered: 50% }\nlimits: { writes-resume: 1s }`, 'left out under "old" or `require'],
    [`${tolerated}limits: { writes-resume: 1s, latency: 1s }`, "are left out under other limits"],
    [`${tolerated}limits: { lost-writes: 0 }`, "the workload register cannot count lost writes"],
    [`${tolerated}limits: { lost-writes: 0.5 }`, "expected a whole number"],
    [`${tolerated}limits: { writes-resume.p95: 1s }`, "writes-resume.p95"],
  ])("are refused where they cannot work (%#)", (keys, problem) => {
    expect(() => scenarioWith(keys, "register")).toThrow(problem);
  });

  it("are refused for a protocol", () => {
    const text = `protocol: raft\nworkload: { register: { operations: 4, within: 1s } }\n${tolerated}limits: { writes-resume: 1s }`;
    expect(() => loadScenario(text, "x.yaml", catalogue)).toThrow("only simulated Linux servers have");
  });
});
