import { expect, test } from "vitest";
import { Chance } from "../common/chance.ts";
import { addMaintenance } from "./maintenance.ts";

const operations = Array.from({ length: 20 }, (_, i) => ({ id: `o${i + 1}`, client: "c1", atUs: 1_000 * i, op: { f: "read" } }));
const plan = { operations, faults: [], healAtUs: 20_000 };
const plans = Array.from({ length: 200 }, (_, seed) =>
  addMaintenance(["compact", "backup"], ["c1"], plan, [], new Chance("", seed)),
);

test("runs have every combination of the kinds of maintenance, and about a quarter have none", () => {
  const kinds = plans.map((one) => [...new Set(one.operations.map(({ op }) => op.f))].sort().join());
  expect(new Set(kinds)).toEqual(new Set(["read", "compact,read", "backup,read", "backup,compact,read"]));
  const without = kinds.filter((one) => one === "read").length;
  expect(without).toBeGreaterThan(30);
  expect(without).toBeLessThan(70);
});

test("a short workload gets up to ten of a kind, and keeps its own operations", () => {
  expect(Math.max(...plans.map((one) => one.operations.filter(({ op }) => op.f === "compact").length))).toBe(10);
  for (const one of plans) expect(one.operations.filter(({ op }) => op.f === "read")).toEqual(operations);
});

test("an operation begins shortly before each crash", () => {
  const added = Array.from({ length: 20 }, (_, seed) =>
    addMaintenance(["compact"], ["c1"], plan, [500_000, 900_000], new Chance("", seed)),
  );
  const maintained = added.filter((one) => one.operations.length > operations.length);
  expect(maintained.length).toBeGreaterThan(10);
  for (const one of maintained) {
    expect(one.operations.slice(-2).map(({ op, atUs }) => [op.f, Math.ceil(atUs / 100_000)])).toEqual([
      ["compact", 5],
      ["compact", 9],
    ]);
    expect(new Set(one.operations.map(({ id }) => id)).size).toBe(one.operations.length);
  }
});

test("an operation of a built-in client keeps to its limit, at random times and before crashes", () => {
  const crashesUs = Array.from({ length: 10 }, (_, i) => 500_000 + 100_000 * i);
  const counts = Array.from({ length: 50 }, (_, seed) => {
    const added = addMaintenance(["switchover"], ["c1"], plan, crashesUs, new Chance("", seed), { switchover: { maxPerRun: 2 } });
    return added.operations.length - operations.length;
  });
  expect(Math.max(...counts)).toBe(4);
});
