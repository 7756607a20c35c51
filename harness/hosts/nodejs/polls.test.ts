import { expect, it } from "vitest";
import { Polls } from "./polls.ts";

/** Each delay is set once during a hold, from 1 s to 61 s. */
function afterSetting(delays: readonly number[]): Polls {
  const polls = new Polls(() => 1_000);
  polls.heldUntilMs = 61_000;
  for (const ms of delays) polls.delayFor(ms);
  return polls;
}

const often = (...delays: number[]): number[] => Array.from({ length: 20 }, () => delays).flat();

it("holds only a delay that was set often, keeps the order, and never shortens one", () => {
  const polls = afterSetting([...often(0, 20, 5_000, 6_000, 600_000), 5_500]);
  const delays = (): number[] => [0, 20, 5_000, 5_500, 6_000, 600_000].map((ms) => polls.delayFor(ms));
  expect(delays()).toEqual([0, 60_010, 62_500, 5_500, 63_000, 600_000]);
  polls.heldUntilMs = undefined;
  expect(delays()).toEqual([0, 20, 5_000, 5_500, 6_000, 600_000]);
});

it("follows a long hold only for a second, and only if a timer was over a minute late", () => {
  let nowMs = 0;
  const polls = new Polls(() => nowMs);
  const followsAfter = (heldMs: number, laterMs: number): boolean => {
    polls.onTimer(heldMs);
    nowMs += laterMs;
    return polls.followsLongHold;
  };
  expect([followsAfter(60_000, 0), followsAfter(60_001, 1_000), followsAfter(0, 1)]).toEqual([false, true, false]);
});

it("holds a poll with jitter, but no delay of another size", () => {
  const polls = afterSetting(Array.from({ length: 20 }, (_, i) => 1_100 + 7 * i));
  expect([polls.hasAny, polls.delayFor(1_500), polls.delayFor(3_000), polls.hasAny]).toEqual([false, 60_750, 3_000, true]);
});
