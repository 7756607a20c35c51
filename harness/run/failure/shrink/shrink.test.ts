/** Shrinking: the same kind of failure, every part that is left is necessary, and the file that is written replays to the same run. */

import { describe, expect, it } from "vitest";
import { loadScenario, writeExplicit } from "../../../scenario/index.ts";
import { prepare } from "../../prepare.ts";
import type { Prepared } from "../../prepared.ts";
import type { Run } from "../../run.ts";
import { rootSeed } from "../../seeds.ts";
import { runOnce, watchingRuns } from "../../simulate.ts";
import { shrinkNumber } from "./numbers.ts";
import { type Candidate, Search } from "./search.ts";
import { sameKind, shrink } from "./shrink.ts";
import { catalogue, firstFailure, scenario, testShrunk } from "./testing/shrunk.ts";

describe("a crash at the nth effect of its node", () => {
  it("is pinned to its place first, so that earlier parts can be removed", () => {
    const text = `
protocol: paxos
mutant: tells-before-it-syncs
strategy: crash-points
clients: 2
workload: { propose: { operations: 6, within: 1s } }
faults: [{ crash: any, every: 1s..2s, for: 10ms..1s }]
`;
    const prepared = prepare(loadScenario(text, "points.yaml", catalogue), catalogue);
    const failed = firstFailure(prepared, 3);
    const numbered = prepared.plan(failed.seed).faults.find(({ fault }) => fault === "crash");
    expect(numbered?.moment).toMatchObject({ place: "before", what: "effect" });
    const small = shrink(prepared, catalogue, failed.seed, failed);
    const left = small.scenario.explicit!.plan;
    const crash = left.faults.find(({ id }) => id === numbered!.id);
    expect(crash).toBeDefined();
    expect(crash?.moment).toBeUndefined();
    expect(left.operations).toHaveLength(1);
  });
});

describe("abd-register no-write-back, shrunk", () => testShrunk("abd-register", "no-write-back", 1));

/** All that was committed is wiped from two of three disks. */
const wiped = `
format: 1
protocol: raft
nodes: [n1, n2, n3]
clients: { names: [c1] }
workload: { key-value: { operations: 1, within: 2s } }
network: { latency: 1ms }
settle: 3s
check: [linearizable, invariants]
expect: { violation: any }
seed: 1
heal: 3s
faults:
  - { name: cut, hold: [n1 -> n3, n2 -> n3], at: 900ms, for: 900ms }
  - { name: first, crash: n1, disk: wipe, beyond: true, at: 1500ms, for: 10ms }
  - { name: second, crash: n2, disk: wipe, beyond: true, at: 1500ms, for: 10ms }
plan:
  - { id: o1, client: c1, at: 1s, f: write, key: x, value: 1 }
`;

/** Less than making this failure small and plain takes. */
const littleBudget = 120;

describe("shrinking", () => {
  // A broken invariant would be small at once.
  const prepared = prepare(scenario("raft", "local-reads", "check: linearizable\n"), catalogue);
  const failed = firstFailure(prepared);

  it("stops at its budget, and says that it did", () => {
    const cut = shrink(prepared, catalogue, failed.seed, failed, 20);
    expect([cut.runs, cut.minimal]).toEqual([20, false]);
    expect(sameKind(cut.run.violation, failed.violation)).toBe(true);
  });

  it("reserves budget to make the result 1-minimal, even if it cannot simplify it", () => {
    const little = shrink(prepared, catalogue, failed.seed, failed, littleBudget);
    const again = prepare(little.scenario, catalogue);
    const { seed, plan } = little.scenario.explicit!;
    const fails = (left: typeof plan): boolean => sameKind(runOnce(again, seed, { plan: left }).violation, failed.violation);
    expect([little.minimal, little.cutShort, little.runs < littleBudget]).toEqual([true, true, true]);
    for (const { id } of plan.operations)
      expect([id, fails({ ...plan, operations: plan.operations.filter((other) => other.id !== id) })]).toEqual([id, false]);
    for (const { id } of plan.faults)
      expect([id, fails({ ...plan, faults: plan.faults.filter((other) => other.id !== id) })]).toEqual([id, false]);
  });

  it("can continue from the counterexample that it wrote when it was stopped", () => {
    const cut = shrink(prepared, catalogue, failed.seed, failed, 30);
    const read = loadScenario(writeExplicit(cut.scenario, catalogue), "counterexample.yaml", catalogue);
    const on = shrink(prepare(read, catalogue), catalogue, read.explicit!.seed, cut.run);
    expect(cut.minimal).toBe(false);
    expect(on.minimal).toBe(true);
    expect(on.before).toEqual(cut.after);
    expect(on.after.operations + on.after.faults).toBeLessThan(cut.after.operations + cut.after.faults);
  });

  it("keeps a failure within the protocol's tolerance", () => {
    const exceeded = "more durable state was destroyed than raft states that it tolerates";
    const wiping = prepare(loadScenario(wiped, "wiped.yaml", catalogue), catalogue);
    const lost = runOnce(wiping, 1);
    expect([lost.verdict, lost.exceeded]).toEqual(["invalid", expect.stringContaining(exceeded)]);
    // As if it had been found within: then it is another failure.
    expect(() => shrink(wiping, catalogue, 1, { ...lost, exceeded: undefined } as unknown as Run)).toThrow(
      "did not fail in the same way",
    );
  });

  it("keeps the best so far when it is interrupted", () => {
    let asked = 0;
    const cut = shrink(prepared, catalogue, failed.seed, failed, 1_000, { interrupted: () => ++asked > 25 });
    expect([cut.minimal, sameKind(cut.run.violation, failed.violation)]).toEqual([false, true]);
    expect(cut.runs).toBeLessThanOrEqual(25);
    expect(cut.after.faults).toBeLessThan(cut.before.faults);
  });

  it("gives the same story every time", () => {
    const [a, b] = [1, 2].map(() => shrink(prepared, catalogue, failed.seed, failed, 100));
    expect(a!.scenario).toEqual(b!.scenario);
    expect(a!.runs).toBe(b!.runs);
  });

  it("refuses a run that does not fail again", () => {
    const other = { ...failed, violation: { ...failed.violation!, check: "election safety", family: "invariant" as const } };
    expect(() => shrink(prepared, catalogue, failed.seed, other)).toThrow("did not fail in the same way");
  });
});

/** A search that has come nowhere yet. */
function searchOf(prepared: Prepared, failed: Run): Search {
  const first = {
    scenario: prepared.scenario,
    plan: prepared.plan(failed.seed),
    networkSeed: rootSeed(prepared.scenario, failed.seed),
  };
  const search = new Search(prepared, catalogue, first, failed, 1_000, {});
  expect(search.accepts(first)).toBe(true);
  return search;
}

describe("a search for a smaller failure", () => {
  // A broken invariant would be small at once.
  const prepared = prepare(scenario("raft", "local-reads", "check: linearizable\n"), catalogue);
  const failed = firstFailure(prepared);

  it("does not repeat a failed attempt until it starts over, even if other parts were removed", () => {
    const search = searchOf(prepared, failed);
    const nothing = (): Candidate => search.with({ operations: [], faults: search.best.plan.faults.slice(-1) });
    expect([search.once("almost all", nothing()), search.runs]).toEqual([false, 2]);
    const { faults: all } = search.best.plan;
    expect(all.some((gone) => search.accepts(search.with({ faults: all.filter((fault) => fault !== gone) })))).toBe(true);
    const { runs } = search;
    const fewer = (): Candidate => search.with({ operations: search.best.plan.operations.slice(-1), faults: [] });
    // Another candidate, under the same name.
    expect([search.once("almost all", fewer()), search.runs]).toEqual([false, runs]);
    search.forgetRejected();
    expect([search.once("almost all", fewer()), search.runs]).toEqual([false, runs + 1]);
  });

  it("reserves a share of its budgets, including events, for later passes", () => {
    const search = searchOf(prepared, failed);
    let runs = 0;
    const spend = (): void => {
      for (let us = 1; !search.over; us++) {
        search.accepts(
          search.with(
            { operations: [], faults: [] },
            { settleUs: us, clients: [...search.best.scenario.clients, `c${us + 100}`] },
          ),
        );
        runs++;
      }
    };
    search.reserveBudget(0.97, spend);
    expect([runs, search.runs, search.over]).toEqual([29, 30, false]);
  });

  it("stops a run once it is too long to be accepted", () => {
    const search = searchOf(prepared, failed);
    const { events } = search.run;
    const seen: number[] = [];
    const watched = new Search(prepared, catalogue, search.best, failed, 1_000, {});
    expect([watched.accepts(search.best, events), watched.run.events]).toEqual([true, events]);
    const beat = (event: number): number => seen.push(event);
    expect(watchingRuns({ beat }, () => watched.accepts(search.with({ operations: [] }), 100))).toBe(false);
    expect(seen.length).toBeGreaterThan(0);
    expect(seen.length).toBeLessThanOrEqual(101);
  });
});

describe("a number", () => {
  /** A search in which a number fails from `edge` on, and that counts what it is asked. */
  const trying = (edge: number): { readonly search: Search; readonly asked: number[] } => {
    const asked: number[] = [];
    const accepts = (candidate: unknown): boolean => asked.push(candidate as number) > 0 && (candidate as number) >= edge;
    return { search: { accepts } as unknown as Search, asked };
  };
  const make = (value: number): Candidate => value as unknown as Candidate;

  it.each([1_000, 1_700_000, 2_345_000, 2_999_000])("is bisected to just above %d us, which is too little", (edge) => {
    const { search, asked } = trying(edge);
    shrinkNumber(search, 3_000_000, 1_000, make);
    const best = Math.min(3_000_000, ...asked.filter((value) => value >= edge));
    expect(best - edge).toBeLessThanOrEqual(best / 5);
    expect(asked.length).toBeLessThanOrEqual(8);
    expect(new Set(asked).size).toBe(asked.length);
  });

  it("that is small is moved exactly to the boundary", () => {
    const { search, asked } = trying(3);
    shrinkNumber(search, 7, 1, make, 1);
    expect(Math.min(...asked.filter((value) => value >= 3))).toBe(3);
  });
});

it("reports the smallest size so far, also after it has gone back to a larger candidate", () => {
  const prepared = prepare(scenario("raft", "no-up-to-date-check"), catalogue);
  const lost = firstFailure(prepared);
  const plan = prepared.plan(lost.seed);
  const original = { scenario: prepared.scenario, plan, networkSeed: rootSeed(prepared.scenario, lost.seed) };
  const without = (n: number): Candidate => ({ ...original, plan: { ...plan, operations: plan.operations.slice(0, -n) } });
  const reported: number[] = [];
  const search = new Search(prepared, catalogue, original, lost, 100, { progress: (_runs, left) => void reported.push(left) });
  expect([original, without(3), without(1), without(2)].map((candidate) => search.accepts(candidate))).not.toContain(false);
  expect(reported.map((left) => plan.operations.length - left)).toEqual([0, 0, 3, 3]);
});
