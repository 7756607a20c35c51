import { expect, it } from "vitest";
import { abridgeRows } from "./timeline-abridge.ts";

it("keeps the rows around the violation of a long run, and says which are left out", () => {
  const rows = Array.from({ length: 9_000 }, (_, i) => ({ atUs: i * 1_000, text: `row ${i}`, quiet: 0, names: [] }));
  const lines = abridgeRows(rows, 3, 5_000_000);
  expect(lines).toHaveLength(2_002);
  expect(lines).toContain("row 5000");
  expect([lines[0], lines.at(-1)]).toEqual([
    "...  the rows from 0.000 to 3199.000 ms are left out; trace.jsonl has them",
    "...  the rows from 5200.000 to 8999.000 ms are left out; trace.jsonl has them",
  ]);
});
