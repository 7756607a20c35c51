import { expect, it } from "vitest";
import { countVerdicts } from "./verdicts.ts";

const passed = { good: true, verdict: "as expected" } as const;
const known = { good: true, verdict: "known" } as const;
const failed = { good: false, verdict: "violation" } as const;

it("does not count a known failure as expected", () => {
  expect([[passed, passed], [passed, known], [known], [passed, known, failed]].map(countVerdicts)).toEqual([
    "2 as expected",
    "1 as expected, 1 known",
    "1 known",
    "1 of 3 not as expected, 1 known",
  ]);
});
