import { expect, it } from "vitest";
import type { Disruption, DisruptionName, Resumption } from "../../../check/servers/disruptions.ts";
import { type ComparedCase, compareCases } from "./comparison.ts";
import { longestOf, worstOf } from "./damage.ts";
import { describeComparison } from "./overview.ts";

const after = (seconds: number): Resumption => ({ kind: "resumed", afterUs: seconds * 1e6 });
const returned = (seconds: number): Resumption => ({ kind: "returned", afterUs: seconds * 1e6, outageUs: 1 });

function row(resumption: Resumption, lost?: number, name: DisruptionName = "kill"): Disruption {
  return { name, label: name, servers: [], resumption, ...(lost !== undefined && { writes: { acknowledged: 99, lost } }) };
}

function caseOf(name: string, disruptions: Disruption[], file = "a.yaml"): ComparedCase {
  return { scenario: { file, case: name } as ComparedCase["scenario"], metrics: { search: { disruptions } } };
}

it.each([
  ["a loss", row(after(1), 3), row(after(1), 0), [true, false]],
  ["two losses, whose counts depend on the pace", row(after(1), 3), row(after(1), 30), [false, false]],
  ["a loss beside one that was not counted", row(after(1), 3), row(after(1)), [false, false]],
  ["a loss beside a longer outage", row(after(1), 3), row(after(9), 0), [true, true]],
  ["a gap of under 2 s", row(after(0.2)), row(after(2)), [false, false]],
  ["a small share", row(after(30)), row(after(35)), [false, false]],
  ["no failover", row(returned(5)), row(after(20)), [true, false]],
  ["two outages whose length seedquake chose", row(returned(5)), row(returned(50)), [false, false]],
  ["a row that was not tested", row(after(50), 3), row({ kind: "untested", reason: "x" }), [false, false]],
])("marks the worse case of %s", (_, first, second, marks) => {
  const [comparison] = compareCases([caseOf("a", [first]), caseOf("b", [second])]);
  expect(comparison!.rows[0]!.cells.map((cell) => cell!.isWorse)).toEqual(marks);
});

it("aligns rows by their names, and compares only the cases of one file", () => {
  const [kill, pause] = [row(after(1)), row(after(2), 0, "pause")];
  expect(compareCases([caseOf("a", [kill]), caseOf("x", [kill], "b.yaml"), caseOf("b", [pause, kill])])).toMatchObject([
    {
      cases: [{ index: 0 }, { index: 2 }],
      rows: [{ cells: [null, { resumption: "2.0 s" }] }, { cells: [{ resumption: "1.0 s" }, { resumption: "1.0 s" }] }],
    },
  ]);
});

it("ranks a loss above any outage, and names no row if none did damage", () => {
  const rows = [row(after(30), 0), row(after(1), 2), row({ kind: "never", waitedUs: 1 })];
  expect([worstOf(rows), longestOf(rows)]).toEqual([rows[1], [rows[2]]]);
  expect(worstOf([row({ kind: "uninterrupted" }, 0)])).toBeUndefined();
});

it("names all rows that show the longest time", () => {
  const rows = [row(after(8.68)), row(after(8.71)), row(after(8.6))];
  expect(longestOf(rows)).toEqual(rows.slice(0, 2));
  expect(longestOf([row({ kind: "uninterrupted" })])).toEqual([]);
});

it.each([
  [
    row(after(9), 0),
    '"a" is missing writes in 1 of 1 disruption, where "b" keeps them; "b" has a longer outage in 1 of 1 disruption.',
  ],
  [row(after(1), 3), "No case is marked as worse."],
  [row({ kind: "untested", reason: "x" }), "No disruption was tested in more than one case."],
])("sums up comparison %#", (second, sentence) => {
  expect(compareCases([caseOf("a", [row(after(1), 3)]), caseOf("b", [second])]).map(describeComparison)).toEqual([sentence]);
});
