/** Derives requests that work on other rows: the same request for a sibling row, and the request with two of its ids swapped. */

import type { Snapshot } from "../../../check/checkers/instruments.ts";
import type { Call } from "../../races/call.ts";
import { footprintOf } from "../../races/search/conflicts.ts";
import { inputsOf, isSameInput, isSameOperation, withInputs } from "./inputs.ts";
import { type KnownRequest, maxInputs, type Reference, rowsNamedBy } from "./references.ts";
import { recordsOf, tablesIn } from "./used-rows.ts";

const siblingsPerRow = 2;

/** A small id occurs in several tables. Rows that the request has changed come first, then those of the tables that it writes. */
export function namedRowsOf({ call, activity, references }: KnownRequest, before: Snapshot, after: Snapshot): Reference[] {
  const [{ writes }, tables] = [footprintOf(activity), tablesIn(activity)];
  const inputs = inputsOf(call).filter(({ part }) => part !== "header");
  const named = inputs.slice(0, maxInputs).flatMap((input): Reference[] => {
    const encoded = references.filter((one) => one.encode !== undefined && isSameInput(one.input, input));
    return [...rowsNamedBy(String(input.value), tables, before), ...encoded].map((found) => ({ ...found, input }));
  });
  const scoreOf = ({ input, table, column, row }: Reference): number => {
    const text = JSON.stringify(row);
    const remaining = (after.tables[table]?.rows ?? []).filter((one) => one.includes(String(row[column])));
    return (
      8 * Number(!remaining.some((one) => JSON.stringify(JSON.parse(one)) === text)) +
      4 * Number(input.part === "path") +
      2 * Number(references.some((one) => one.table === table && isSameInput(one.input, input))) +
      Number(writes.includes(table)) +
      Number(column === before.tables[table]!.key) / 2
    );
  };
  const scored = named.map((one) => ({ one, score: scoreOf(one) }));
  return scored.sort((a, b) => b.score - a.score).map(({ one }) => one);
}

/** The request for another row. `likeness`: its table, and the columns in which that row equals the request's own. */
export interface Sibling {
  readonly call: Call;
  readonly likeness: string;
}

/** The other rows of its table, the most similar first. A shared value counts for more in a column with more values, such as an owner. */
function similarRows({ table, column, row }: Reference, state: Snapshot): { value: string; shared: string[] }[] {
  const rows = recordsOf(state, table);
  const textOf = (value: unknown): string => JSON.stringify(value ?? null);
  const weights = new Map(Object.keys(row).map((name) => [name, new Set(rows.map((one) => textOf(one[name]))).size]));
  return rows
    .filter((other) => other[column] != null && other[column] !== row[column])
    .map((other) => {
      const shared = [...weights.keys()].filter((name) => textOf(other[name]) === textOf(row[name]));
      return { value: String(other[column]), shared, score: shared.reduce((sum, name) => sum + weights.get(name)!, 0) };
    })
    .reverse()
    .sort((a, b) => b.score - a.score);
}

/** The likeliest to be accepted first. */
export function siblingsOf(call: Call, named: readonly Reference[], state: Snapshot): Sibling[] {
  const taken = (table: string): string[] => named.flatMap((one) => (one.table === table ? [String(one.row[one.column])] : []));
  // Each input counts with its likeliest table.
  const likeliest = named.filter((one, i) => named.findIndex(({ input }) => input === one.input) === i);
  const lists = likeliest.slice(0, 2).map((one) =>
    similarRows(one, state)
      .filter(({ value }) => !taken(one.table).includes(value))
      .slice(0, siblingsPerRow)
      .map(({ value, shared }) => ({
        call: withInputs(call, [[one.input, one.encode?.(value) ?? value]]),
        likeness: `${one.table} ${shared}`,
      })),
  );
  return Array.from({ length: siblingsPerRow }, (_, nth) => lists.flatMap((list) => list[nth] ?? [])).flat();
}

/** The request with two values swapped that name different rows of one table, as the two accounts of a transfer do. */
export function swappedCallOf(call: Call, named: readonly Reference[]): Call | undefined {
  for (const one of named)
    for (const other of named) {
      const [a, b] = [one.input, other.input];
      // Two items of one list are no roles. The test of the order of locks reverses those.
      const isList = a.part === b.part && a.name === b.name;
      if (one.table !== other.table || one.column !== other.column || isList) continue;
      const swapped = withInputs(call, [
        [a, b.value],
        [b, a.value],
      ]);
      if (!isSameOperation(swapped, call)) return swapped;
    }
  return undefined;
}
