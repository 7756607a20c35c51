import { expect, it } from "vitest";
import { retryPauseUs } from "./retry-pauses.ts";

it("pauses longest halfway to the deadline, and not at all for the first retries", () => {
  const pauseUs = (count: number, nowUs: number): number =>
    retryPauseUs("final request", { count, sinceUs: 0 }, { invokedAtUs: nowUs, nowUs, deadlineUs: 32_000 });
  expect([160, 16_000, 31_840, 40_000].map((nowUs) => pauseUs(21, nowUs))).toEqual([10, 1_000, 10, 0]);
  expect(pauseUs(20, 16_000)).toBe(0);
});
