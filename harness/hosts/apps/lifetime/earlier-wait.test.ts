import { expect, it } from "vitest";
import { waitLimitUs } from "../../../worlds/servers/short-wait.ts";
import { earlierWaitUs } from "./earlier-wait.ts";

const s = 1_000_000;
/** A request every 5 s, from and to these seconds. */
const sent = (from: number, to: number): number[] => Array.from({ length: (to - from) / 5 + 1 }, (_, i) => (from + 5 * i) * s);

it("counts the time since the last fault, if clients went on sending", () => {
  expect(earlierWaitUs(100 * s, 30 * s, sent(0, 100))).toBe(70 * s);
});

it("counts neither the end of an ordinary plan nor idle time", () => {
  expect(earlierWaitUs(100 * s, 50 * s, sent(0, 100))).toBe(0);
  expect(earlierWaitUs(600 * s, 5 * s, [...sent(0, 10), ...sent(590, 600)])).toBe(0);
  expect(earlierWaitUs(600 * s, 5 * s, sent(0, 300))).toBe(0);
  expect(earlierWaitUs(600 * s, 5 * s, [...sent(0, 10), ...sent(520, 600)])).toBe(80 * s);
});

it("leaves `settle` and a quarter of the time for after the heal", () => {
  const limits = [0, 70, 500].map((waited) => waitLimitUs({}, 20 * s, waited * s) / s);
  expect(limits).toEqual([120, 50, 30]);
  expect(waitLimitUs({}, 200 * s, 500 * s)).toBe(200 * s);
});
