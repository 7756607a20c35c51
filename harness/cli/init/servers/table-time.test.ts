import { expect, it } from "vitest";
import { estimateTable } from "../table-time.ts";

it("estimates a table by its progress, and by its starts if they take longer", () => {
  expect(estimateTable({ runs: 2, startMs: 25_000 }, 0, 60_000)).toBe(
    "the whole table would take roughly 4 to 5 minutes here: the first start took 25 s, and 0 of its 2 runs ended in 60 s",
  );
  expect(estimateTable({ runs: 4, startMs: 2_000 }, 1, 60_000)).toContain("roughly 3 minutes");
  expect(estimateTable({ runs: 3 }, 0, 60_000)).toContain("roughly 5 minutes here: 0 of");
});

it("has no estimate for a table that is complete", () => {
  expect(estimateTable({ runs: 2, startMs: 25_000 }, 2, 60_000)).toBeUndefined();
});
