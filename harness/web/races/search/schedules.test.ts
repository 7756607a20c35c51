/** Holding a request only between conflicting steps loses no outcome. */

import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { Activity } from "../../../check/checkers/instruments.ts";
import { conflictingPoints } from "./schedules.ts";

type Program = readonly (readonly [table: string, writes: boolean])[];

const activityOf = (program: Program): Activity => ({
  steps: program.map(([table, writes], turn) => ({
    ...{ kind: "sql", verb: "", text: "", from: "api", to: "db", commits: writes, turn },
    reads: writes ? [] : [table],
    writes: writes ? [table] : [],
  })),
  waits: 0,
  files: { reads: [], writes: [] },
});

/** What each step reads and who writes last, when `b` runs after the first `count` steps of `a`. */
function outcome(a: Program, b: Program, count: number): string {
  const named = (program: Program, name: string) => program.map(([table, writes], i) => ({ table, writes, name: name + i }));
  const seen: Record<string, string> = {};
  for (const { table, writes, name } of named(a, "a").toSpliced(count, 0, ...named(b, "b"))) {
    if (writes) seen[table] = name;
    else seen[name] = seen[table] ?? "start";
  }
  return JSON.stringify(Object.entries(seen).sort());
}

it("reaches every outcome of one preemption", () => {
  const program = fc.array(fc.tuple(fc.constantFrom("x", "y", "z"), fc.boolean()), { minLength: 1, maxLength: 6 });
  fc.assert(
    fc.property(program, program, (a, b) => {
      const chosen = conflictingPoints(activityOf(a), activityOf(b)).map((point) => ("after" in point ? point.after : -1));
      const outcomes = (counts: readonly number[]) => new Set([0, a.length, ...counts].map((count) => outcome(a, b, count)));
      expect(outcomes(chosen)).toEqual(outcomes([...a.keys()]));
    }),
    { seed: 1, numRuns: 500 },
  );
});
