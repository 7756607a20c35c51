import { describe, expect, it } from "vitest";
import type { Coverage } from "../../check/coverage.ts";
import { expected, violated as sample, scenario, valid } from "../../report/testing/sample.ts";
import type { Campaign, Failure } from "../campaign.ts";
import {
  type BaselineEntry,
  baselineText,
  compareWithBaseline,
  describeBaselineEntry,
  failuresOf,
  isFailureEntry,
  isKnown,
  readBaseline,
  updateBaseline,
} from "./index.ts";
import { saidBy } from "./testing/said.ts";
import { whyKept } from "./update.ts";

const file = "scenarios/baseline.json";
const name = "mutants/raft-local-reads";
const signature = "led to by an answer";
const stale: BaselineEntry = { scenario: name, verdict: "violation", check: "linearizable", signature };
const failure: Failure = { ...sample.failures[0]!, signature };
const violated: Campaign = { ...sample, failures: [failure] };

const updateFailures: typeof updateBaseline = (...args) => updateBaseline(...args).filter(isFailureEntry);

function failing(...checks: readonly (readonly [family: Failure["violation"]["family"], check: string])[]): Campaign {
  const failures = checks.map(([family, check], i) => ({
    ...failure,
    seed: 500 + i,
    violation: { ...failure.violation, family, check },
  }));
  return { ...violated, failures };
}

it("neither accepts a search that was cut short, nor forgets what it did not reach", () => {
  const coverage: Coverage = { operations: [], pairs: [], faultPoints: 0, findings: 1, cutShort: true };
  const entries = [stale, { ...stale, signature: "not reached" }];
  const empty: Campaign = { ...violated, verdict: "inconclusive", failures: [], coverage: { ...coverage, findings: 0 } };
  for (const campaign of [{ ...violated, coverage }, empty]) {
    const { known, fixed } = compareWithBaseline(file, [campaign], entries, false);
    expect([known.size, fixed]).toEqual([0, []]);
    expect(updateFailures(entries, [campaign])).toEqual(entries);
  }
});

describe("a baseline knows a failure", () => {
  it("by its scenario and check, whatever the seed", () => {
    expect(failuresOf(violated)).toEqual([stale]);
    const elsewhere = { ...violated, failures: [{ ...failure, seed: 9_999, otherSeeds: [] }] };
    expect(isKnown(elsewhere, [stale])).toBe(true);
    expect(isKnown(violated, [{ ...stale, scenario: "raft" }])).toBe(false);
  });

  it("with its unconfirmed stalls, unless a run like them has turned out differently", () => {
    const stalls = { likeSeed: failure.seed, runs: 1, seeds: [9] };
    expect(isKnown({ ...violated, unconfirmedStalls: [stalls] }, [stale])).toBe(true);
    expect(isKnown({ ...violated, unconfirmedStalls: [{ ...stalls, isRefuted: true }] }, [stale])).toBe(false);
  });

  it("but no other one of the same scenario, not even beside the known one", () => {
    const other = failing(["invariant", "election safety"]);
    expect(isKnown(other, [stale])).toBe(false);
    expect(isKnown(failing(["linearizable", "linearizable"], ["invariant", "election safety"]), [stale])).toBe(false);
    expect(failuresOf(other)).toEqual([{ ...stale, check: "invariant/election safety" }]);
    // An invariant of that name is not the checker of that name.
    expect(isKnown(failing(["invariant", "linearizable"]), [stale])).toBe(false);
  });

  it("by the signature of its shrunk story, where there is one and the baseline states it", () => {
    const { signature: _any, ...anyOf } = stale;
    const another = { ...violated, failures: [{ ...failure, signature: "led to by a crash" }] };
    expect(isKnown(another, [stale])).toBe(false);
    expect(isKnown(another, [anyOf])).toBe(true);
    // A failure that was not shrunk cannot be matched to one signature.
    const unshrunk = { ...violated, failures: [{ ...failure, shrinkRuns: 0, minimal: false, signature: "linearizable" }] };
    expect(failuresOf(unshrunk)).toEqual([anyOf]);
    expect(isKnown(unshrunk, [stale])).toBe(true);
  });

  it("by its verdict, for an exceeded limit, a violation that was not found, or an inconclusive campaign", () => {
    const limits = [
      { figure: "failover", quantile: "p95", most: 1_000 },
      { figure: "latency", quantile: "max", most: 9_000 },
    ] as const;
    const slow = {
      ...violated,
      scenario: { ...scenario, limits },
      failures: [],
      figures: { "failover.p95": 1_001, latency: 9_000 },
    };
    expect(failuresOf(slow)).toEqual([{ scenario: name, verdict: "violation", check: "limit failover.p95" }]);
    expect(failuresOf({ ...expected, verdict: "not found", failures: [] })).toEqual([
      { scenario: name, verdict: "not found", check: "linearizable" },
    ]);
    expect(failuresOf({ ...valid, verdict: "inconclusive" })).toEqual([{ scenario: "abd", verdict: "inconclusive" }]);
    // What proved nothing and now violates something is new.
    expect(isKnown(violated, [{ scenario: name, verdict: "inconclusive" }])).toBe(false);
  });

  it("never for a scenario that is as expected or was interrupted", () => {
    for (const campaign of [valid, expected, { ...valid, verdict: "interrupted" as const }])
      expect(failuresOf(campaign)).toEqual([]);
  });
});

describe("a suite against its baseline", () => {
  const gone: BaselineEntry = { ...stale, check: "invariant/election safety" };
  const elsewhere: BaselineEntry = { ...stale, scenario: "did not run" };

  it("separates known, new and fixed failures of the scenarios that ran", () => {
    expect(compareWithBaseline(file, [valid, violated], [stale, gone, elsewhere], false)).toEqual({
      file,
      known: new Set([violated]),
      failures: new Map([[failure, "known"]]),
      fixed: [gone],
      inconclusive: new Set(),
      objections: new Map(),
      newFigures: new Map(),
      partlyGuarded: new Map([[violated, ["linearizable"]]]),
      remarks: [
        expect.stringContaining("only the check and the signature could be compared"),
        expect.stringContaining("how often"),
      ],
    });
  });

  it("does not call a failure fixed if the run may not have reached it", () => {
    expect(compareWithBaseline(file, [violated], [stale, gone], true).fixed).toEqual([]);
    expect(compareWithBaseline(file, [{ ...valid, scenario, verdict: "interrupted" }], [stale], false).fixed).toEqual([]);
  });

  it("keeps an entry without a counterexample in an update, and says how to remove it", () => {
    const passing = { ...valid, scenario };
    expect(updateFailures([gone], [passing])).toEqual([gone]);
    expect(whyKept(gone, [passing])?.why).toMatch(/no counterexample.*delete its line/);
    expect(updateFailures([{ scenario: name, verdict: "inconclusive" }], [passing])).toEqual([]);
  });

  it("is rewritten with the current failures in a stable order, keeping other scenarios and the user's notes", () => {
    const old = [{ ...stale, note: "issue 412" }, elsewhere];
    const now = updateFailures(old, [failing(["linearizable", "linearizable"], ["liveness", "liveness"]), valid]);
    const counts = { failed: 3, runs: violated.runs };
    expect(now).toEqual([elsewhere, { ...stale, ...counts, note: "issue 412" }, { ...stale, ...counts, check: "liveness" }]);
    expect(updateFailures(now.toReversed(), [])).toEqual(now);
    expect(readBaseline(baselineText(now), file)).toEqual(now);
    const bare = now.map(({ signature: _story, failed: _failed, runs: _runs, ...rest }) => rest);
    expect(baselineText(bare)).toMatchInlineSnapshot(`
      "{
        "format": 1,
        "failures": [
          { "scenario": "did not run", "verdict": "violation", "check": "linearizable" },
          { "scenario": "mutants/raft-local-reads", "verdict": "violation", "check": "linearizable", "note": "issue 412" },
          { "scenario": "mutants/raft-local-reads", "verdict": "violation", "check": "liveness" }
        ]
      }
      "
    `);
    expect(baselineText([])).toBe('{\n  "format": 1,\n  "failures": []\n}\n');
  });
});

describe("the rate of a known failure", () => {
  const one = (seeds: number, more: Partial<Failure> = {}): Failure => ({
    ...failure,
    otherSeeds: [],
    moreSeeds: seeds - 1,
    ...more,
  });
  const of40 = (...failures: Failure[]): Campaign => ({ ...violated, runs: 40, failures });
  const recorded = updateFailures([], [of40(one(8))]);
  const passes = (campaign: Campaign, entries = recorded): boolean =>
    compareWithBaseline(file, [campaign], entries, false).known.has(campaign);
  const always = of40(one(40));

  it("makes it new when it is much higher", () => {
    expect([passes(of40(one(14))), passes(always)]).toEqual([true, false]);
    expect(saidBy(compareWithBaseline(file, [always], recorded, false))).toMatch(
      /is new: it is much more frequent: it is violated in 40 of 40 runs; \S+ has 8 of 40;.*rule more-frequent/,
    );
  });

  it("is that of the whole check, whichever signature its runs are counted under", () => {
    const other = { signature: "another", seed: 7 };
    const both = updateFailures([], [of40(one(1), one(19, other))]);
    expect(both.map(({ failed }) => failed)).toEqual([19, 1]);
    expect(passes(of40(one(19), one(1, other)), both)).toBe(true);
    expect(passes(of40(one(20), one(20, other)), both)).toBe(false);
  });

  it("counts a run once if every run is shrunk", () => {
    const all = of40(one(1, { seed: 1, otherSeeds: [2, 3] }), one(1, { seed: 2 }), one(1, { seed: 3 }));
    expect(updateFailures([], [all])).toMatchObject([{ failed: 3, runs: 40 }]);
  });

  it("is not compared with an entry without counts or under --bail, and the report says so", () => {
    for (const [entries, bailed, hint] of [
      [[stale], false, "--update-baseline"],
      [recorded, true, "--bail"],
    ] as const) {
      const comparison = compareWithBaseline(file, [always], entries, bailed);
      expect([comparison.known.size, comparison.remarks?.at(-1)]).toEqual([1, expect.stringContaining(hint)]);
    }
  });

  it("is neither recorded nor compared if the runs are not independent", () => {
    const searched = { ...always, coverage: { findings: 1 } as Coverage };
    for (const campaign of [searched, { ...always, scenario: { ...always.scenario, strategy: "coverage" as const } }]) {
      expect(passes(campaign)).toBe(true);
      expect(updateFailures([], [campaign])).toEqual([stale]);
    }
  });
});

it("says in a sentence what is wrong with a baseline", () => {
  const wrong = (text: string): string => {
    try {
      return String(readBaseline(text, file).length);
    } catch (error) {
      return (error as Error).message;
    }
  };
  expect(wrong("failures: []")).toMatch(/^scenarios\/baseline\.json: expected a baseline, which is JSON, found something else: /);
  for (const counts of ['"failed":3', '"runs":3', '"failed":4,"runs":3'])
    expect(wrong(`{"format":1,"failures":[{"scenario":"a","verdict":"violation",${counts}}]}`)).toMatch(
      /both "failed" and "runs"/,
    );
  expect(wrong('{"format":2,"failures":[]}')).toMatch(/found an error in the field "format": .*expected 1/);
  expect(wrong('{"format":1,"failures":[{"scenario":"a","verdict":"flaky"}]}')).toMatch(/in the field "failures\.0\.verdict": /);
  expect(wrong('{"format":1,"failures":[{"scenario":"a","verdict":"unknown","seed":3}]}')).toMatch(
    /in the field "failures\.0": .*"seed"/,
  );
});

it("puts a failure in words", () => {
  expect(
    [
      { ...stale, signature: "linearizable; after a crash; led to by client return < client answer ok" },
      { ...stale, signature: undefined },
      { ...stale, verdict: "not found" as const, signature: undefined },
      { scenario: "a", verdict: "unknown" as const },
    ].map(describeBaselineEntry),
  ).toEqual([
    `${name}: linearizable is violated (linearizable; after a crash)`,
    `${name}: linearizable is violated`,
    `${name}: linearizable is not found`,
    "a: unknown",
  ]);
});
