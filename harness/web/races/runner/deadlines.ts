/** Finds the times in an app's rows that are still to come. */

import type { Snapshot } from "../../../check/checkers/instruments.ts";
import { timeOf } from "../compare/rules.ts";
import { rowsOf } from "../compare/tables.ts";
import { scalarsOf } from "../compare/values.ts";

export interface Deadline {
  readonly table: string;
  readonly column: string;
  /** In ms since 1970. */
  readonly atMs: number;
}

/** A later time stands for "never". */
const horizonMs = 50 * 365 * 86_400_000;

/** The latest future time in each column that has one, the earliest column first. */
export function deadlinesIn({ tables, clockMs }: Snapshot): Deadline[] {
  const deadlines = Object.entries(tables).flatMap(([table, contents]) => {
    const latest = new Map<string, number>();
    for (const row of contents.kind === "call" ? [] : rowsOf(contents))
      for (const [column, values] of scalarsOf(row))
        for (const value of [values].flat()) {
          const atMs = timeOf(value) ?? 0;
          if (atMs > (latest.get(column) ?? clockMs) && atMs < clockMs + horizonMs) latest.set(column, atMs);
        }
    return [...latest].map(([column, atMs]) => ({ table, column, atMs }));
  });
  return deadlines.sort((a, b) => a.atMs - b.atMs);
}
