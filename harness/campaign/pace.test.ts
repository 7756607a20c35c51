import { expect, it } from "vitest";
import { paceOfThreads } from "./pace.ts";

it("hands out long runs one by one, so that each shows as progress", () => {
  const standing = { workers: 1, submitted: 0, done: 0, elapsedMs: 0 };
  expect(paceOfThreads(1_000, undefined).size(standing)).toBe(50);
  expect(paceOfThreads(1_000, undefined, true).size(standing)).toBe(1);
});
