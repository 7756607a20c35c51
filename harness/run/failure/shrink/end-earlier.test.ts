import { expect, test } from "vitest";
import { endEarlier } from "./lists.ts";
import type { Search } from "./search.ts";

type Part = { id: string; atUs: number };

test.each([
  ["a time", (fault: Part) => fault],
  ["a step on disk", ({ id, atUs }: Part) => ({ id, atUs: 0, moment: { fromUs: atUs } })],
])("a plan is cut in a few runs, soon after the fault at %s that did the damage", (_, place) => {
  const parts = (prefix: string) => Array.from({ length: 64 }, (_, i) => ({ id: `${prefix}${i}`, atUs: i * 100_000 }));
  let runs = 0;
  const search = {
    over: false,
    best: { plan: { operations: parts("o"), faults: parts("f").map(place), healAtUs: 6_400_000 } },
    with: (plan: object) => ({ plan }),
    accepts(candidate: { plan: { operations: Part[]; faults: Part[]; healAtUs: number } }): boolean {
      runs++;
      const fails = candidate.plan.faults.some(({ id }) => id === "f9");
      if (fails) search.best = candidate;
      return fails;
    },
  };
  endEarlier(search as unknown as Search);
  const { operations, faults, healAtUs } = search.best.plan;
  expect([operations.length, faults.length, healAtUs, runs]).toEqual([10, 10, 1_000_000, 6]);
});
