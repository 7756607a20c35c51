import { expect, it } from "vitest";
import { StaleWrites } from "./stale-writes.ts";

/** Runs the steps as the handlers of the tasks with these numbers, and returns the places of the stale writes. */
function stalePlaces(
  state: object,
  steps: readonly (readonly [task: number, step: () => unknown])[],
  writes = new StaleWrites(),
): string[] {
  const running = { context: undefined as unknown, record: 0, task: { record: 0 } };
  writes.follow(running);
  for (const [record, step] of steps) {
    running.context = undefined;
    writes.watch(state, undefined);
    Object.assign(running, { context: {}, record: running.record + 1, task: { record } });
    step();
  }
  writes.release();
  return writes.all.map(({ write }) => write.place);
}

it("finds a write after another task's, unless the place was read again or never", () => {
  const state = { inner: { stale: 0, again: 0, unread: 0, unchanged: 0 } };
  const { inner } = state;
  const places = stalePlaces(state, [
    [1, () => inner.stale + inner.again + inner.unchanged],
    [2, () => Object.assign(inner, { stale: 1, again: 1, unread: 1 })],
    [1, () => Object.assign(inner, { stale: 2, again: inner.again + 1, unread: 2, unchanged: 2 })],
  ]);
  expect(places).toEqual(["inner.stale"]);
  expect(Object.getOwnPropertyDescriptor(inner, "stale")).toEqual({
    value: 2,
    writable: true,
    enumerable: true,
    configurable: true,
  });
});

it("tells the entries of a Map apart, also those that are missing", () => {
  const locks = new Map<string, string>();
  const places = stalePlaces({ locks }, [
    [1, () => locks.has("x") || locks.get("y")],
    [2, () => locks.set("x", "c2")],
    [1, () => locks.set("x", "c1").set("y", "c1")],
  ]);
  expect([places, Object.getOwnPropertyNames(locks)]).toEqual([["locks.x"], []]);
});

it("corrects a lost update, also if both tasks write the same number", () => {
  const sumWith = (writes: StaleWrites): number => {
    const state = { sum: 0 };
    const read: number[] = [];
    const begin = () => read.push(state.sum);
    const end = () => Object.assign(state, { sum: read.shift()! + 1 });
    stalePlaces(
      state,
      [
        [1, begin],
        [2, begin],
        [1, end],
        [2, end],
      ],
      writes,
    );
    return state.sum;
  };
  const found = new StaleWrites();
  expect([sumWith(found), sumWith(new StaleWrites(found.all[0]!.correction))]).toEqual([1, 2]);
});

it("still refuses to change an object that was frozen while it was watched", () => {
  const state = { value: 0 };
  expect(() => stalePlaces(state, [[1, () => Object.assign(Object.freeze(state), { value: 1 })]])).toThrow(TypeError);
});
