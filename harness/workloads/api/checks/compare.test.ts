/** Which differences between two answers count. */

import { expect, it } from "vitest";
import type { Settings } from "../settings.ts";
import { differencesOf } from "./compare.ts";
import { idsOf } from "./match.ts";

function differences(found: unknown, expected: unknown, settings: Settings = {}): string[] {
  const rules = { settings, volatile: new Set<string>(), idNames: new Set<string>(), nouns: new Set(["order", "balance"]) };
  const ids = idsOf([{ status: 200, body: found }], [{ status: 200, body: expected }], rules);
  return differencesOf("GET /orders", found, expected, rules, ids).map(({ field, kind }) => `${field} ${kind}`);
}

it("lets ids be renamed, also in links and as keys, and ignores times", () => {
  const order = (id: number, at: string) => ({ id, link: `/orders/${id}`, at, byId: { [id]: { order: id } } });
  expect(differences(order(3, "2026-01-01T00:00:01.000Z"), order(2, "2026-01-01T00:00:07.250Z"))).toEqual([]);
});

it("does not take an amount for an id, although the two are equal", () => {
  expect(differences({ id: 3, balance: 3, count: "3" }, { id: 2, balance: 2, count: "2" })).toEqual([
    "balance value",
    "count value",
  ]);
});

it("tells a time from none, and a number that two items share", () => {
  expect(differences({ paidAt: null }, { paidAt: "2026-01-01T00:00:01Z" })).toEqual(["paidAt value"]);
  expect(differences([{ number: 1 }, { number: 1 }], [{ number: 1 }, { number: 2 }])).toEqual(["number twice"]);
});

it("compares lists without their order, unless they are listed as ordered", () => {
  const [one, other] = [{ tags: ["a", "b"] }, { tags: ["b", "a"] }];
  expect(differences(one, other)).toEqual([]);
  expect(differences(one, other, { ordered: ["tags"] })).toEqual(["tags value", "tags value"]);
  expect(differences(one, { tags: ["a"] })).toEqual(["tags length"]);
  expect(differences(one, { tags: ["a"] }, { ignore: ["tags"] })).toEqual([]);
});
