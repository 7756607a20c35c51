import { expect, it } from "vitest";
import { Stability } from "./stability.ts";

const second = 1_000_000;

/** A start at this second, or an exit. */
type Event = number | readonly [atSeconds: number, kind: Parameters<Stability["onExit"]>[2]];

function after(events: readonly Event[], hasHealed = true): Stability {
  const stability = new Stability();
  for (const event of events) {
    if (typeof event === "number") stability.onStart(event * second);
    else stability.onExit(event[0] * second, { code: 1 }, event[1], hasHealed);
  }
  return stability;
}

it("is not stable before its first start, and then at once", () => {
  expect([after([]).isStable(0), after([0]).isStable(0)]).toEqual([false, true]);
});

it.each<[string, number, Event[], boolean?]>([
  ["half a second after a fault", 10.5, [0, 10]],
  ["twice its last uptime after a failure", 31, [0, [10, "failure"], 11]],
  ["the whole time again if a fault interrupts that", 35, [0, [10, "failure"], 11, 15]],
  ["a minute at most after a failure under faults", 262, [0, 1, [201, "failure"], 202], false],
  ["five minutes at most after a failure that follows the heal", 502, [0, 1, [201, "failure"], 202]],
  ["the sum of its uptimes across orderly exits", 34, [0, [10, "failure"], 11, [20, "orderly"], 23]],
  ["no further time for the wait after an expected exit", 31, [0, [10, "failure"], 11, [20, "expected"], 23]],
])("needs %s", (_name, stableSeconds, events, hasHealed) => {
  const stability = after(events, hasHealed);
  expect([stability.isStable(stableSeconds * second - 1), stability.isStable(stableSeconds * second)]).toEqual([false, true]);
});

it("counts failures in a row until an orderly exit", () => {
  const { failures } = after([0, [1, "failure"], 2, [3, "expected"], 4, [5, "orderly"], 6, [7, "failure"]]);
  expect(failures.map(({ times }) => times)).toEqual([1, 2, 1]);
});
