import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { RecordedOperation } from "../checkers/operations.ts";
import { compareReplicas } from "./compare.ts";
import type { EditsRecording } from "./recording.ts";
import { findDifference, stateOf } from "./states.ts";

const recording: EditsRecording = {
  saved: { kind: "on-reply" },
  hasItems: true,
  hasCustomEdits: false,
  lives: [],
  profiles: {},
  destroyed: [],
  comparison: undefined,
};

type Outcome = RecordedOperation["outcome"];
interface Edit {
  f: string;
  item: string;
  outcome: Outcome;
}

function problemOf(edits: readonly Edit[], outputs: readonly unknown[], given: Partial<EditsRecording> = {}) {
  const times = { client: "c1", process: 0, invoked: 0, returned: 1, invokedAtUs: 1, returnedAtUs: 3 };
  const history: RecordedOperation[] = [
    ...edits.map(({ f, item, outcome }, i) => ({
      ...times,
      id: `o${i}`,
      input: { f, item, replica: "n0" },
      outcome,
      output: null,
    })),
    ...outputs.map((output, i) => ({
      ...times,
      id: `r${i}`,
      input: { f: "read", replica: `n${i}` },
      outcome: "ok" as const,
      output,
    })),
  ];
  const reads = Object.fromEntries(outputs.map((_, i) => [`n${i}`, `r${i}`]));
  return compareReplicas(
    history,
    { ...recording, ...given },
    { atUs: 10, sinceUs: 5, reads, unavailable: [], isAfterReopening: false },
  );
}

/** The simple twin: tries every choice of the unsaved edits, and sees whether one gives what all replicas show. */
function isExplained(edits: readonly Edit[], outputs: readonly string[][]): boolean {
  const [saved, open] = (["ok", "info"] as const).map((outcome) => edits.filter((edit) => edit.outcome === outcome));
  for (let mask = 0; mask < 2 ** open!.length; mask++) {
    const applied = [...saved!, ...open!.filter((_, i) => mask & (1 << i))];
    const isRemoved = (item: string) => applied.some((edit) => edit.f === "remove" && edit.item === item);
    const items = applied.filter(({ f, item }) => f === "add" && !isRemoved(item)).map(({ item }) => item);
    if (outputs.every((output) => output.toSorted().join() === items.toSorted().join())) return true;
  }
  return false;
}

it("accepts exactly the states that the saved edits and some of the others explain", () => {
  const outcome = fc.constantFrom<Outcome>("ok", "ok", "info", "fail");
  const ofItem = (item: string) =>
    fc
      .array(outcome, { maxLength: 3 })
      .map((all) => all.map((outcome, i): Edit => ({ f: i === 0 ? "add" : "remove", item, outcome })));
  const list = fc.oneof(
    { arbitrary: fc.shuffledSubarray(["x", "y"]), weight: 8 },
    fc.array(fc.constantFrom("x", "y"), { maxLength: 3 }),
  );
  const outputs = fc.oneof(
    fc.array(list, { minLength: 1, maxLength: 3 }),
    list.map((one) => [one, one.toReversed()]),
  );
  const names = new Set<string | undefined>();
  const property = fc.property(ofItem("x"), ofItem("y"), outputs, (x, y, outputs) => {
    const name = problemOf([...x, ...y], outputs)?.name;
    names.add(name);
    expect(name === undefined).toBe(isExplained([...x, ...y], outputs));
  });
  fc.assert(property, { seed: 1, numRuns: 3_000 });
  expect([...names].sort()).toEqual(["diverged", "invented", "lost", "repeated", "revived", undefined]);
});

it("lets an edit vanish that is saved only after the comparison", () => {
  const edits: Edit[] = [{ f: "add", item: "x", outcome: "ok" }];
  expect(problemOf(edits, [[]], { saved: { kind: "after", us: 8 } })?.name).toBe("lost");
  expect(problemOf(edits, [[]], { saved: { kind: "after", us: 9 } })).toBeUndefined();
});

it("compares the state of custom edits in its order, and the items beside it in any", () => {
  const edits = ["x", "y"].map((item): Edit => ({ f: "add", item, outcome: "ok" }));
  const first = { items: ["x", "y"], state: [1, 2] };
  expect(problemOf(edits, [first, { state: [1, 2], items: ["y", "x"] }], { hasCustomEdits: true })).toBeUndefined();
  expect(problemOf(edits, [first, { ...first, state: [2, 1] }], { hasCustomEdits: true })).toMatchObject({
    difference: { path: "state[0]", one: "1", other: "2" },
  });
});

it.each([
  ["text", true, false, "expected a list of the items; if it has only custom edits, write mix: { custom: 1 }"],
  [null, true, false, "expected a list"],
  [["x"], true, true, "expected { items, state }"],
  [null, false, true, "expected the state that its custom edits change"],
])("says what it expected in the place of the read %j", (output, hasItems, hasCustomEdits, expected) => {
  expect(stateOf(output, { hasItems, hasCustomEdits })).toContain(expected);
});

it("finds a difference exactly between unequal values, and shows long texts from there", () => {
  const value = fc.jsonValue({ maxDepth: 2 }).map((one) => JSON.parse(JSON.stringify(one)));
  const sorted = (_: string, one: unknown) =>
    one !== null && typeof one === "object" && !Array.isArray(one) ? Object.fromEntries(Object.entries(one).sort()) : one;
  const property = fc.property(value, value, (one, other) => {
    expect(findDifference(one, structuredClone(one))).toBeUndefined();
    expect(findDifference(one, other) === undefined).toBe(JSON.stringify(one, sorted) === JSON.stringify(other, sorted));
  });
  fc.assert(property, { seed: 1, numRuns: 300 });
  expect(findDifference(`${"a".repeat(500)}bc`, `${"a".repeat(500)}cb`)?.other).toBe(`"...${"a".repeat(15)}cb"`);
});

it("does not blame a removal that was not saved for replicas that differ", () => {
  const blamed = (outcome: Outcome) =>
    problemOf(
      [
        { f: "add", item: "x", outcome: "ok" },
        { f: "remove", item: "x", outcome },
      ],
      [["x"], []],
    );
  expect(blamed("ok")).toMatchObject({ name: "diverged", edit: { id: "o1" } });
  expect(blamed("info")).toMatchObject({ name: "diverged", edit: { id: "o0" }, unsavedRemoval: { id: "o1" } });
});
