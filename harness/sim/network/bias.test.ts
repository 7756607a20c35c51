/** A biased delay is one that the network could also have generated without the bias. */

import { expect, test } from "vitest";
import { finish } from "../core/chance.ts";
import { applyBias } from "./bias.ts";
import { delayUs } from "./latency.ts";

const randoms = Array.from({ length: 2_000 }, (_, i) => finish(i * 7_919));
const conditions = { kind: "heavy-tail", minUs: 1_000, medianUs: 6_000, maxUs: 400_000 } as const;
const usual = randoms.map((random) => delayUs(conditions, random)).sort((a, b) => a - b);

test("late messages are slower than nearly all others, early ones faster than half of them, and none is beyond the range", () => {
  const late = randoms.map((random, i) => delayUs(conditions, applyBias(random, "late", randoms.at(-1 - i)!)));
  const early = randoms.map((random, i) => delayUs(conditions, applyBias(random, "early", randoms.at(-1 - i)!)));
  expect(Math.min(...late)).toBeGreaterThanOrEqual(usual[Math.floor(usual.length * 0.92)]!);
  expect(Math.max(...late)).toBeLessThanOrEqual(400_000);
  expect(Math.max(...early)).toBeLessThanOrEqual(6_000);
  expect(Math.min(...early)).toBeGreaterThanOrEqual(1_000);
});

test("either is one or the other, about as often", () => {
  const kinds = randoms.map((random, i) => applyBias(random, "either", randoms.at(-1 - i)!) === applyBias(random, "late", 0));
  const share = kinds.filter((late) => late).length / kinds.length;
  expect(share).toBeGreaterThan(0.45);
  expect(share).toBeLessThan(0.55);
});
