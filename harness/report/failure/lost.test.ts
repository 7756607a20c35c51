import { expect, it } from "vitest";
import type { TracedRun } from "../../run/run.ts";
import { whyLines } from "../reporters/console.ts";

it("wraps the parts that a failure needs, and counts those that it leaves out", () => {
  const need = (part: string, needed: boolean) => ({ part, needed, what: "", without: "" });
  const nodes = Array.from({ length: 14 }, (_, i) => need(`node redis-sentinel${i + 1}`, true));
  const lines = whyLines({ necessity: [...nodes, need("length of partition", false)] }, {} as TracedRun, 80);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect(lines.join(" ").replace(/ +/g, " ")).toMatch(
    /^needs 14 of 15 parts: node .*sentinel12 and 2 more; without effect: length of partition$/,
  );
});
