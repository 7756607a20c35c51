/** Compares the tables of two snapshots. */

import type { Snapshot, Table } from "../../../check/checkers/instruments.ts";
import { differencesBetween, type Equality, type ValueDifference } from "./values.ts";

/** Its `field` is a column, with a path if the column holds JSON. A "length" of the field "" counts rows. */
export type TableDifference = ValueDifference & { readonly source: string; readonly store: Table["kind"] };

export const rowsOf = (table: Table | undefined): unknown[] => (table?.rows ?? []).map((row) => JSON.parse(row));

/** The rows of `table` that `other` does not have with the same text. */
export function rowsOnlyIn(table: Table | undefined, other: Table | undefined): unknown[] {
  const counts = new Map<string, number>();
  for (const row of other?.rows ?? []) counts.set(row, (counts.get(row) ?? 0) + 1);
  return (table?.rows ?? []).flatMap((row) => {
    const count = counts.get(row) ?? 0;
    counts.set(row, count - 1);
    return count > 0 ? [] : [JSON.parse(row)];
  });
}

/** Rows of a larger table that have the same text in both snapshots are taken as equal, whatever they refer to. */
const smallTable = 50;

/**
 * In the simulation, an SQL table that only one snapshot has is left out, as the app may open its database only when it needs it. On real
 * processes it counts as empty, since MongoDB creates a collection at its first insert. `equalityOf` says how the values of a table are compared.
 */
export function differencesOfTables(
  found: Snapshot,
  expected: Snapshot,
  equalityOf: (table: string) => Equality,
): TableDifference[] {
  const isUnread = (snapshot: Snapshot): boolean => snapshot.isPartial === true;
  return [...new Set([...Object.keys(found.tables), ...Object.keys(expected.tables)])].flatMap((source) => {
    const own = found.tables[source];
    const other = expected.tables[source];
    const store = (own ?? other)!.kind;
    const isMissing = own === undefined || other === undefined;
    if (own === other || [found, expected].some(({ omitted }) => Object.hasOwn(omitted, source))) return [];
    const isUnopened = store === "sql" && found.can.seeInside;
    if (isMissing && (isUnopened || (store !== "call" && (isUnread(found) || isUnread(expected))))) return [];
    const total = { found: own?.rows.length ?? 0, expected: other?.rows.length ?? 0 };
    const [rows, otherRows] =
      total.found <= smallTable ? [rowsOf(own), rowsOf(other)] : [rowsOnlyIn(own, other), rowsOnlyIn(other, own)];
    return differencesBetween(rows, otherRows, equalityOf(source)).map((one) => ({
      ...one,
      ...(one.kind === "length" && one.field === "" && total),
      source,
      store,
    }));
  });
}
