/** Which differences count, and what a variation teaches. */

import * as fc from "fast-check";
import { expect, it } from "vitest";
import { inSimulation } from "../../../check/checkers/instruments.ts";
import type { Execution } from "../runner/sequence.ts";
import { Comparer } from "./comparer.ts";
import { GeneratedValues, placeOf } from "./generated-values.ts";
import { timeOf } from "./rules.ts";
import { differencesBetween, strictEquality } from "./values.ts";

const startMs = Date.UTC(2026, 0, 1);

function execution(tables: Record<string, object[]>, clockMs = startMs): Execution {
  const entries = Object.entries(tables).map(([name, rows]) => [
    name,
    { kind: "sql", key: "id", rows: rows.map((row) => JSON.stringify(row)) },
  ]);
  const state = { clockMs, tables: Object.fromEntries(entries), omitted: {}, hasDatabase: true, can: inSimulation };
  return {
    attempts: new Map(),
    activities: new Map(),
    state,
    stateAfterReads: state,
    tookMs: 5_000,
    restarts: [],
    firstFaultUs: Number.POSITIVE_INFINITY,
  };
}

/** The places at which `found` differs from `base`, once `varied` has shown what is generated. */
function differing(base: Execution, varied: Execution, found: Execution, ignore: string[] = []): string[] {
  const evidence = new GeneratedValues();
  evidence.learn(base, varied, () => false);
  return new Comparer({ ignore }, evidence).differences(found, base, new Map(), false).map(placeOf);
}

it("reads times as Date does", () => {
  fc.assert(
    fc.property(
      fc.integer({ min: 0, max: 4_000_000_000 }),
      (seconds) => timeOf(new Date(seconds * 1_000).toISOString()) === seconds * 1_000,
    ),
    { seed: 1 },
  );
});

it("finds two documents equal exactly if their sorted forms are", () => {
  const scalar = fc.constantFrom(0, 1, "a", null);
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof({ maxDepth: 3 }, scalar, fc.array(tie("value"), { maxLength: 3 }), fc.record({ x: tie("value") })),
  }));
  const sorted = (one: unknown): string =>
    Array.isArray(one)
      ? `[${one.map(sorted).sort()}]`
      : typeof one === "object" && one !== null
        ? `{${sorted(Object.values(one)[0])}}`
        : String(one);
  const reversed = (one: unknown): unknown => (Array.isArray(one) ? one.map(reversed).reverse() : one);
  fc.assert(
    fc.property(value, value, (a, b) => {
      expect(differencesBetween(a, b, strictEquality).length === 0).toBe(sorted(a) === sorted(b));
      expect(differencesBetween(a, reversed(a), strictEquality)).toEqual([]);
    }),
    { seed: 1, numRuns: 2_000 },
  );
});

it("lets ids cross, and still sees a reference that leads to another row", () => {
  const shop = (ann: number, bob: number, owner: number) =>
    execution({
      users: [
        { id: ann, name: "ann" },
        { id: bob, name: "bob" },
      ],
      orders: [{ id: 7, owner }],
    });
  const [base, varied] = [shop(1, 2, 1), shop(101, 102, 101)];
  expect(differing(base, varied, shop(2, 1, 2))).toEqual([]);
  expect(differing(base, varied, shop(1, 2, 2))).toEqual(["orders: owner"]);
  expect(differing(base, varied, shop(2, 1, 1))).toEqual(["orders: owner"]);
});

it("compares a time that follows the clock by its distance from now, and a number that only looks like one exactly", () => {
  const day = 86_400_000;
  const plan = (nowMs: number, days: number, balance = 1_800_000_000) =>
    execution({ plans: [{ until: nowMs + days * day, balance }] }, nowMs);
  const [base, varied] = [plan(startMs, 60), plan(startMs + 187_000, 60)];
  expect(differing(base, varied, plan(startMs + 900_000, 60))).toEqual([]);
  expect(differing(base, varied, plan(startMs + 900_000, 30))).toEqual(["plans: until"]);
  expect(differing(base, varied, plan(startMs, 60, 1_800_000_001))).toEqual(["plans: balance"]);
  expect(differing(base, varied, plan(startMs, 30), ["plans.until"])).toEqual([]);
});

it("leaves out the ids in a text, but not its words, and never takes null for a generated value", () => {
  const log = (text: string, token: string | null) => execution({ log: [{ text, token }] });
  const [base, varied] = [log("order 1 paid", "k3x"), log("order 101 paid", "9qz")];
  expect(differing(base, varied, log("order 2 paid", "abc"))).toEqual([]);
  expect(differing(base, varied, log("order 2 voided", null))).toEqual(["log: text", "log: token"]);
});

it("takes a salted hash for generated although its salt has no digit or its base64 has a slash, and still sees its other parts", () => {
  const user = (salt: string, hash: string, method = "sha256") => execution({ users: [{ token: `${method}$${salt}$${hash}=` }] });
  const [base, varied] = [
    user("Xq3LmZ8pRt1vKw7YbN", "aB3dE5gH7jK9mN1pQ3sT5v"),
    user("k2PzW9cVn4HsD6fGa8", "Zy8xW6vU4tS2rQ0pO8nM6l"),
  ];
  expect(differing(base, varied, user("QwErTyUiOpAsDfGhJk", "aB3/E5gH7jK9mN1p+3sT5v"))).toEqual([]);
  for (const other of [user("QwErTyUiOpAsDfGhJk", "aB3/E5gH7jK9mN1p+3sT5v", "md5"), user("none", "none")])
    expect(differing(base, varied, other)).toEqual(["users: token"]);
});

it.each([
  ["/#/#", "/#/#/#"],
  ["uploads/#", "uploads/#/deleted"],
  ["uploads/#.png", "uploads/#.thumb.png"],
  ["uploads/#.png", "uploads/#.jpg"],
  ["owner #", "owner nobody.example.org"],
])("tells %s from %s, where # is a generated id", (text, other) => {
  for (const idOf of [
    (digit: string) => `${digit}0`.repeat(12),
    (digit: string) => "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx".replaceAll("x", digit),
  ]) {
    const file = (path: string, digit: string) => execution({ files: [{ path: path.replaceAll("#", idOf(digit)) }] });
    expect(differing(file(text, "a"), file(text, "b"), file(text, "c"))).toEqual([]);
    expect(differing(file(text, "a"), file(text, "b"), file(other, "c"))).toEqual(["files: path"]);
  }
});
