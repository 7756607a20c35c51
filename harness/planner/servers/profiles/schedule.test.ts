import { expect, test } from "vitest";
import { scheduleOf } from "./schedule.ts";

const shares = new Map([
  ["few-targets", { rate: 4, enoughRuns: 30 }],
  ["more-targets", { rate: 4, enoughRuns: 200 }],
  ["endless", { rate: 2, enoughRuns: Number.POSITIVE_INFINITY }],
]);
const schedule = () => scheduleOf(shares, (rotation) => rotation);
const runs = Array.from({ length: 1_000 }, (_, i) => i + 1).map(schedule());
const countIn = (from: number, to: number): number[] =>
  [...shares.keys()].map((name) => runs.slice(from, to).filter((run) => run.name === name).length);

test("a profile keeps its share until it has had enough runs, and then a quarter of it", () => {
  expect(countIn(0, 75)).toEqual([30, 30, 15]);
  expect(countIn(75, 175)).toEqual([14, 57, 29]);
  expect(countIn(900, 1_000)).toEqual([25, 25, 50]);
});

test("the turns of a profile go on counting when the shares change", () => {
  for (const [i, { name, turn }] of runs.entries()) expect(turn).toBe(runs.slice(0, i).filter((run) => run.name === name).length);
});

test("a seed has the same run if no earlier seed was planned", () => {
  for (const seed of [1_000, 400, 76, 75, 1]) expect(schedule()(seed)).toEqual(runs[seed - 1]);
});
