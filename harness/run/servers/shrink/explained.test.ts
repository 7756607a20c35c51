import { expect, it } from "vitest";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Candidate } from "../../failure/shrink/search.ts";
import { disruptionAlone, type Explained, explainedCuts } from "./explained.ts";

const s = 1_000_000;
/** A write each second from 1 s on, and a fault in each of three disruptions. */
const operations = Array.from({ length: 30 }, (_, i) => ({ id: `o${i + 1}`, client: "c1", atUs: (i + 1) * s, op: { f: "add" } }));
const faults = [5.5, 15.5, 25.5].map((at, i) => ({ id: `f${i + 1}`, fault: "kill", atUs: at * s, forUs: s, params: {} }));
const plan: Plan = { operations, faults, healAtUs: 31 * s, bootSeed: 7 };
const periods = {
  kill: { fromUs: 5 * s, toUs: 10 * s },
  "stop-all": { fromUs: 10.5 * s, toUs: 20 * s },
  "power-cut": { fromUs: 20.5 * s, toUs: 30 * s },
};

/** The violation names these operations, and the final read. */
function runOf(named: readonly number[], more: object = {}): Explained {
  const all = [...operations, { id: "probe-c1-0", atUs: 50 * s }];
  return {
    plan,
    history: all.map(({ id, atUs }) => ({ id, invokedAtUs: atUs, returnedAtUs: atUs + 100 })),
    trace: [],
    violation: { check: "converges", atUs: 51 * s },
    judgements: [{ check: "converges", verdict: "invalid", evidence: { core: named.map((n) => n - 1), culprit: 30 } }],
    effects: { f1: 1, f2: 1, f3: 1 },
    ...more,
  } as unknown as Explained;
}

function cutsOf(whole: Plan, run: Explained, findLostWrites?: unknown): Candidate[] {
  const prepared = { protocol: { world: { hasCompleteServers: true } }, workload: { findLostWrites } };
  const candidate = { scenario: { servers: [{}, {}] }, plan: whole, networkSeed: 1 };
  return explainedCuts(prepared as never, candidate as unknown as Candidate, run);
}

const explainedPlans = (...args: Parameters<typeof cutsOf>): Plan[] => cutsOf(...args).map((cut) => cut.plan);
const shown = (one: Plan): string => [...one.operations, ...one.faults].map(({ id, atUs }) => `${id}@${atUs / s}`).join(" ");

it("tries the named operations with the faults between them, moved to the beginning by whole seconds", () => {
  const run = runOf([14, 18], { violation: { check: "converges", atUs: 19 * s } });
  const plans = explainedPlans(plan, run);
  expect(plans.map(shown)).toEqual([
    "o14@1 o18@5 f2@2.5",
    "o12@1.001 o13@2.001 o14@3.001 o18@7.001 f2@4.501",
    "o12@12 o13@13 o14@14 o18@18 f2@15.5",
    "o12@1.002 o13@2.002 o14@3.002 o15@4.002 o16@5.002 o17@6.002 o18@7.002 f2@4.502",
    "o12@12 o13@13 o14@14 o15@15 o16@16 o17@17 o18@18 f2@15.5",
  ]);
  expect(plans[0]).toMatchObject({ healAtUs: 5 * s + 1_100, bootSeed: 7 });
});

it("begins with the disruption during which the write was lost, and falls back to all later faults", () => {
  const run = runOf([14], { periods });
  const lostFrom = (count: number) => (history: readonly unknown[]) => ({
    acknowledged: [],
    lost: history.length >= count ? ["o14"] : [],
  });
  expect(shown(explainedPlans(plan, run, lostFrom(20))[0]!)).toBe("o14@1 f2@2.5");
  expect(shown(explainedPlans(plan, run, lostFrom(30))[0]!)).toBe("o14@1 f3@12.5");
  expect(explainedPlans(plan, run).map(shown)).toContain("o14@1 f2@2.5 f3@12.5");
});

it("begins with the first fault that lost data, and leaves out those without an effect", () => {
  const trace = ["f1", "f3"].map((by) => ({ kind: "crash", by, lost: 1, torn: 0 }));
  expect(shown(explainedPlans(plan, runOf([14], { trace }))[0]!)).toBe("o14@1 f3@12.5");
  expect(shown(explainedPlans(plan, runOf([14], { effects: { f2: 1 } }))[0]!)).toBe("o14@1 f2@2.5");
});

it("gives a moved plan the short watch", () => {
  const [moved, , inPlace] = cutsOf({ ...plan, watch: "long" }, runOf([14]));
  expect([moved!.plan.watch, inPlace!.plan.watch]).toEqual(["short", "long"]);
});

it("has nothing to try if no planned operation is named", () => {
  expect(explainedPlans(plan, runOf([]))).toEqual([]);
  expect(explainedPlans(plan, runOf([14], { judgements: [] }))).toEqual([]);
});

function aloneIn(more: object, whole = plan) {
  const alone = disruptionAlone({ plan: whole } as Candidate, runOf([], { periods, ...more }))?.plan;
  return alone && `${alone.operations.length} operations, ${shown({ ...alone, operations: [] })}`;
}

it("tries a failed disruption alone, even if the violation names no operation", () => {
  expect(aloneIn({ disruption: periods["stop-all"] })).toBe("10 operations, f2@5.5");
  expect(aloneIn({ violation: { atUs: 17 * s } })).toBe("10 operations, f2@5.5");
  const { "power-cut": _, ...finished } = periods;
  expect(aloneIn({ violation: { atUs: 27 * s }, periods: finished })).toBe("11 operations, f3@6.5");
});

it("keeps a server down for the next disruption, and guesses none for a violation after the heal", () => {
  const lasting = { ...plan, faults: faults.with(1, { ...faults[1]!, forUs: 99 * s }) };
  expect(aloneIn({ disruption: periods["power-cut"] }, lasting)).toBe("10 operations, f2@1.5 f3@11.5");
  expect(aloneIn({})).toBeUndefined();
});
