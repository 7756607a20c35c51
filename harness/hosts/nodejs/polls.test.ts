import { expect, it } from "vitest";
import { Polls } from "./polls.ts";

it("slows only a short delay that has expired often, and only while it is told to", () => {
  const polls = new Polls();
  for (let i = 0; i < 100; i++) for (const ms of [0, 20, 5_000]) polls.countExpiry(ms);
  polls.countExpiry(500);
  const delays = (): number[] => [0, 20, 500, 5_000].map((ms) => polls.delayFor(ms));
  expect(delays()).toEqual([0, 20, 500, 5_000]);
  polls.isSlowed = true;
  expect(delays()).toEqual([0, 1_000, 500, 5_000]);
});
