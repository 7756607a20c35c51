import { expect, it } from "vitest";
import type { Tally } from "./executors/executor.ts";
import { checksRepetition, paceOfQueue, paceOfThreads } from "./pace.ts";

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

it.each([
  [6, 1, 1],
  [8, 2, 1],
  [100, 2, 5],
  [1_000, 2, 20],
])("repeats few of %d seeds with %d workers", (count, workers, expected) => {
  const pace = paceOfThreads(count, undefined);
  let repeated = 0;
  for (let submitted = 0; submitted < count;) {
    const standing = { workers, submitted, done: submitted, elapsedMs: 0 };
    const size = Math.min(pace.size(standing), count - submitted);
    if (checksRepetition(size, count, standing)) repeated++;
    submitted += size;
  }
  expect(repeated).toBe(expected);
});
