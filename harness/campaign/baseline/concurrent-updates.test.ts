import { expect, it } from "vitest";
import { mergeUpdates } from "./concurrent-updates.ts";
import type { BaselineEntry } from "./file.ts";

const entry = (scenario: string, note?: string): BaselineEntry => ({ scenario, verdict: "violation", check: "liveness", note });
const merge = (base: BaselineEntry[], ours: BaselineEntry[], theirs: BaselineEntry[]) =>
  mergeUpdates({ base, ours, theirs }, "known.json");

it("applies the additions, changes and removals of both sides", () => {
  const [a, b, c, d] = ["a", "b", "c", "d"].map((name) => entry(name));
  const ours = [entry("a", "ours"), b!, d!, entry("e")];
  const theirs = [a!, entry("b", "theirs"), c!, entry("f")];
  expect(merge([a!, b!, c!, d!], ours, theirs)).toEqual([entry("a", "ours"), entry("b", "theirs"), entry("e"), entry("f")]);
});

it("accepts the same change from both sides, and keeps two lines with one key", () => {
  const twins = [entry("a", "one"), entry("a", "two")];
  expect(merge(twins, [...twins, entry("b")], [...twins, entry("b")])).toEqual([...twins, entry("b")]);
});

it.each([
  ["changed", [entry("a")], [entry("a", "ours")], [entry("a", "theirs")]],
  ["added", [], [entry("a", "ours")], [entry("a", "theirs")]],
  ["removed and changed", [entry("a")], [], [entry("a", "theirs")]],
])("refuses an entry that the two sides have %s differently", (_, base, ours, theirs) => {
  expect(() => merge(base, ours, theirs)).toThrow(/^known\.json was not updated: .* the entry "a: liveness is violated"/);
});
