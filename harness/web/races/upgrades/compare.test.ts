import { expect, test } from "vitest";
import type { RecordedOperation } from "../../../check/checkers/recording.ts";
import { deviationsOf, newFieldGaps } from "./compare.ts";

/** A write of "lamp", and a read with this body or error status. */
function run(read: unknown, writeStatus = 201) {
  const operation = (input: object, output: object) => ({ input, output, outcome: "ok", returnedAtUs: 5 }) as RecordedOperation;
  return new Map([
    ["o1", operation({ f: "POST /items", body: { name: "lamp" } }, { status: writeStatus })],
    ["o2", operation({ f: "GET /items" }, typeof read === "number" ? { status: read } : { status: 200, body: read })],
  ]);
}

test.each([
  ["a 5xx of the mixture", run(500), run({}), run({}), "server-error"],
  ["a 5xx that one version gives alone", run(500), run(500), run({}), undefined],
  ["old data that is not found", run(404), run({}), run({}), "refused"],
  ["a changed value", run({ n: 1 }), run({ n: 100 }), run({ n: 100 }), "wrong-data"],
  ["a value on which the versions differ", run({ n: 3 }), run({ n: 2 }), run({ n: 4 }), undefined],
  ["another order", run([1, 2]), run([2, 1]), run([2, 1]), undefined],
  ["a renamed field", run({ title: "lamp" }), run({ name: "lamp" }), run({ title: "lamp" }), undefined],
  ["a renamed field without its text", run({ title: null }), run({ name: "lamp" }), run({ title: "lamp" }), "wrong-data"],
  ["data after a write that one version refuses", run({ n: 1 }), run({ n: 0 }, 404), run({ n: 0 }), undefined],
])("%s", (_name, actual, old, current, kind) => {
  expect([...deviationsOf(actual, [old, current], {}, Number.POSITIVE_INFINITY)][0]?.kind).toBe(kind);
  expect([...deviationsOf(actual, [old, current], {}, 0)]).toEqual([]);
});

test("a new field is a gap, and an unexpected null or boolean in it is listed too", () => {
  const notes = (shown: unknown, settings = {}) =>
    newFieldGaps(run({ id: 1, shown }), run({ id: 1 }), run({ id: 1, shown: true }), settings).map(({ text }) => text);
  const gap = expect.stringMatching(/^the values of the field shown/);
  for (const value of [true, "random"]) expect(notes(value)).toEqual([gap]);
  for (const value of [false, null])
    expect(notes(value)).toEqual([gap, expect.stringContaining(`GET /items returned ${value} as shown`)]);
  expect(notes(undefined)).toEqual([]);
  expect(notes(false, { ignore: ["shown"] })).toEqual([]);
});
