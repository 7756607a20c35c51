import { expect, it } from "vitest";
import { CLOCK_REALTIME } from "./abi/process.ts";
import { Clock } from "./clock.ts";

/** What the wall clock shows 5 ms into a run that began at second 100. */
function wallClockOf(bootNs: number): [number, number] {
  const host = { elapsed: () => 5, now: () => 100_005, ctx: { now: () => 5 } };
  const clock = new Clock(host as never, bootNs);
  clock.update();
  return clock.read(CLOCK_REALTIME);
}

it("gives machines different wall clocks, within a tenth of a millisecond", () => {
  expect(wallClockOf(1_000_123_456_789)).toEqual([100, 5_056_789]);
  expect(wallClockOf(1_000_987_699_999)).toEqual([100, 5_099_999]);
});
