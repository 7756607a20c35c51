/** Which failures are one bug: those whose shrunk stories are the same. */

import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { faults } from "../faults/index.ts";
import { qualifiedCheck, shapeKey } from "../run/failure/identity.ts";
import type { Run, Violation } from "../run/run.ts";
import { type Catalogue, loadScenario } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";
import type { Failure } from "./campaign.ts";
import type { FailureGroup } from "./failure-groups.ts";
import { distinctBugs, failuresToShrink, seedsOf } from "./failure-groups.ts";
import { runInProcess } from "./in-process.ts";

const catalogue: Catalogue = { protocols, workloads, faults };
const violation = (sentence: string, check = "election safety"): Violation => ({ family: "invariant", check, sentence, atUs: 1 });

describe("bugs", () => {
  const failure = (seed: number, signature: string, otherSeeds: number[], moreSeeds?: number): Failure =>
    ({
      seed,
      signature,
      violation: violation(signature),
      otherSeeds,
      ...(moreSeeds === undefined ? {} : { moreSeeds }),
    }) as unknown as Failure;

  it("are reported once, under the lowest seed, with all seeds that show them", () => {
    const bugs = distinctBugs([failure(1, "a", [4]), failure(2, "b", []), failure(3, "a", [5, 6], 10)]);
    expect(bugs.map(({ seed, otherSeeds, moreSeeds }) => [seed, otherSeeds, moreSeeds])).toEqual([
      [1, [3, 4, 5, 6], 10],
      [2, [], undefined],
    ]);
    expect(bugs.map(seedsOf)).toEqual([15, 1]);
  });

  it("are told apart by their cycles of locks, although stalls have one signature", () => {
    const stalls = ["a.go:1 a.go:2", undefined, "a.go:1 a.go:2"].map((cycle, i) => ({
      ...failure(i + 1, "liveness", []),
      violation: { family: "liveness" as const, check: "liveness", sentence: "", atUs: 1, ...(cycle && { cycle }) },
    }));
    expect(new Set(stalls.map((one) => shapeKey(one.violation))).size).toBe(2);
    expect(distinctBugs(stalls).map(({ seed, otherSeeds }) => [seed, ...otherSeeds])).toEqual([[1, 3], [2]]);
  });

  it("are searched in the first shapes of a check; the remaining seeds count towards the first", () => {
    const kinds = new Map(
      Array.from({ length: 20 }, (_, i): [string, FailureGroup] => [
        `${i}`,
        { first: { seed: i + 1, violation: violation("v") } as unknown as Run, others: [], count: 1 },
      ]),
    );
    const groups = failuresToShrink(kinds);
    expect(groups.map(({ first }) => first.seed)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]);
    expect(groups[0]!.count).toBe(9);
    expect(groups.reduce((sum, { count }) => sum + count, 0)).toBe(20);
  });

  it("of a campaign: dozens of failing seeds of one mutant collapse", () => {
    const text = `
protocol: paxos
mutant: promise-not-persisted
nodes: { proposer: 2, acceptor: 3, learner: 1 }
clients: 2
workload: { propose: { operations: 20, within: 2s, decisions: 4 } }
faults:
  - { crash: acceptor, every: 10ms..30ms, for: 1ms..5ms }
runs: 40
`;
    const campaign = runInProcess(loadScenario(text, "many.yaml", catalogue), catalogue);
    expect(campaign.invalid).toBeGreaterThan(20);
    expect(new Set(campaign.failures.map(({ violation: found }) => qualifiedCheck(found)))).toEqual(
      new Set(["invariant/promises bind"]),
    );
    expect(campaign.failures.length).toBeLessThanOrEqual(2);
    expect(campaign.failures.reduce((sum, one) => sum + seedsOf(one), 0)).toBe(campaign.invalid);
  });
});
