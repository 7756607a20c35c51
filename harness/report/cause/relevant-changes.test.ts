import { expect, it } from "vitest";
import type { TracedRun } from "../../run/run.ts";
import { changeChooserOf } from "./relevant-changes.ts";
import { stateChanges } from "./state-changes.ts";

/** What the steps show of these successive states of n1. */
function choose(all: readonly Record<string, unknown>[], violation: object = { family: "linearizable", data: { value: 1 } }) {
  const states = all.map((changed, i) => ({ n: i + 1, node: "n1", first: i === 0, changed }));
  const chooser = changeChooserOf({ states, trace: [], history: [{ client: "c2" }], violation } as unknown as TracedRun);
  return [...stateChanges(states).values()].map((changes) => chooser(changes));
}

const request = { id: "c2#1", client: "c2", serial: 1, op: { f: "write", value: 1 } };

it("leaves out pending calls and requests, even if they have the value of the violation", () => {
  const call = (counter: number) => ({ "n1.1.1": { cell: { stamp: [counter, "n1"] } } });
  const steps = choose([
    { calls: {}, current: null, value: 0 },
    { calls: call(0), current: { request } },
    { calls: call(1), value: 1 },
    { calls: {}, current: null },
  ]);
  expect(steps).toMatchObject([
    { shown: [], omitted: ["calls", "current"] },
    { shown: ["value 0 -> 1"], omitted: [] },
    { shown: [], omitted: ["calls", "current"] },
  ]);
});

it("shows stored data, although a delete has emptied its table", () => {
  const steps = choose([{ data: {} }, { data: { x: { value: 7 } } }, { data: {} }, { data: { x: { value: 8 } } }]);
  expect(steps.flatMap(({ shown }) => shown)).toEqual([
    "data.x none -> {value: 7}",
    "data.x {value: 7} -> none",
    "data.x none -> {value: 8}",
  ]);
});

it("shows a short entry that an invariant names, but not the request of a client that it names", () => {
  const states = [
    { locks: {}, waiting: [] },
    { locks: { x: { holder: "c2" } }, waiting: [{ request }] },
    { locks: {}, waiting: [] },
  ];
  expect(choose(states, { family: "invariant", data: { holder: "c2" } }).map(({ shown }) => shown)).toEqual([
    ["locks.x none -> {holder: c2}"],
    ["locks.x {holder: c2} -> none"],
  ]);
});

it("shortens a large object to whole fields, beginning with the one that the violation names", () => {
  const copy = { timestamp: { counter: 12, writer: "replica3" }, owner: "somebody", value: 1 };
  expect(choose([{ copy: null }, { copy }])[0]!.shown).toEqual(["copy null -> {owner: somebody, value: 1, ...}"]);
});

it("does not read the part that successive states share once for each state", () => {
  const countReads = (length: number): number => {
    let reads = 0;
    const shared = {
      get value() {
        reads++;
        return 7;
      },
    };
    const steps = choose(Array.from({ length }, (_, count) => ({ data: { shared, count } })));
    expect(steps.at(-1)!.shown).toEqual([`data.count ${length - 2} -> ${length - 1}`]);
    return reads;
  };
  expect(countReads(100)).toBe(countReads(10));
});
