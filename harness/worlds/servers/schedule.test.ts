import { expect, it } from "vitest";
import { Schedule } from "./schedule.ts";

it.each([
  ["keeps its turn where the world sees timers", true, { id: "a", action: "wait" }],
  ["gives up its turn at once on real processes", false, { id: "b", action: "start" }],
])("a request that responds before its preemption %s", (_name, seesTimers, next) => {
  const schedule = new Schedule(
    [
      ["a", [{ after: 3 }]],
      ["b", []],
    ],
    () => "none",
    seesTimers,
  );
  expect(schedule.next(0)).toMatchObject({ id: "a", action: "start" });
  schedule.ended("a");
  expect(schedule.next(1_000)).toMatchObject(next);
});
