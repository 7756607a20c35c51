import { expect, it } from "vitest";
import { countVerdicts } from "./verdicts.ts";

const expected = { good: true, verdict: "as expected" } as const;
const known = { good: true, verdict: "known" } as const;
const failed = { good: false, verdict: "violation" } as const;

it("does not count a known failure as expected", () => {
  expect([[expected, expected], [expected, known], [known], [expected, known, failed]].map(countVerdicts)).toEqual([
    "2 as expected",
    "1 as expected, 1 known",
    "1 known",
    "1 of 3 not as expected, 1 known",
  ]);
});

it("does not count a mutant that was not found as expected", () => {
  expect(countVerdicts([expected, { good: true, verdict: "passed" }])).toBe("1 as expected, 1 passed without finding the mutant");
});
