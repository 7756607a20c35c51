import { describe, expect, it } from "vitest";
import { tableLines } from "./list.ts";

describe("a table of `seedquake list`", () => {
  it("aligns its columns, and omits empty ones", () => {
    const rows = [
      ["raft.yaml", "", "a log"],
      ["a.yaml", "", "a"],
    ];
    const [head, ...lines] = tableLines(["SCENARIO", "CASE", "WHAT"], rows, Number.POSITIVE_INFINITY);
    expect(head).toContain("SCENARIO   WHAT");
    expect(lines).toEqual(["raft.yaml  a log", "a.yaml     a", ""]);
  });

  it("wraps the last column under itself in a narrow terminal", () => {
    const [, ...lines] = tableLines(["A", "WHAT"], [["x", "one two three four five six seven eight nine"]], 10);
    expect(lines).toEqual(["x  one two three four five six", "   seven eight nine", ""]);
  });

  it("is empty when it has no rows", () => {
    expect(tableLines(["A"], [], 80)).toEqual([]);
  });
});
