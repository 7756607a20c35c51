import { expect, it } from "vitest";
import type { Tally } from "./executors/executor.ts";
import { paceOfQueue, paceOfThreads } from "./pace.ts";

it("hands out long runs one by one, so that each shows as progress", () => {
  const standing = { workers: 1, submitted: 0, done: 0, elapsedMs: 0 };
  expect(paceOfThreads(1_000, undefined).size(standing)).toBe(50);
  expect(paceOfThreads(1_000, undefined, true).size(standing)).toBe(1);
});

it.each([300, 2_000, 20_000])("gives four workers of a queue even shares of 50 runs that take %d ms each", (runMs) => {
  const pace = paceOfQueue(50, undefined, true);
  const shares = [0, 0, 0, 0];
  for (let submitted = 0; submitted < 50;) {
    const runs = pace.size({ workers: 4, submitted, done: submitted, elapsedMs: 0 });
    shares[shares.indexOf(Math.min(...shares))]! += runs;
    submitted += runs;
    pace.learn!({ tookMs: runs * runMs, part: { runs } } as Tally);
  }
  expect(shares.sort()).toEqual([12, 12, 13, 13]);
});
