/** Finds the rows that a request has read or written, from the conditions of its statements. */

import type { Activity, Condition, RequestStep, Snapshot } from "../../../check/checkers/instruments.ts";
import { isRecord } from "../../races/call.ts";
import { rowsOf } from "../../races/compare/tables.ts";

export type Row = Readonly<Record<string, unknown>>;

export const recordsOf = ({ tables }: Snapshot, table: string): Row[] => rowsOf(tables[table]).filter(isRecord);

const tablesOf = ({ reads, writes }: RequestStep): string[] => [...reads, ...writes];

export const tablesIn = ({ steps }: Activity): string[] => [...new Set(steps.flatMap(tablesOf))];

/** Drivers send a UUID with or without its dashes. */
const normalize = (value: unknown): string =>
  String(value)
    .replace(/(?<=\w)-/g, "")
    .toLowerCase();

/** Those that may apply to this table, with plain column names. */
function conditionsOn(step: RequestStep, table: string): Condition[] {
  return (step.conditions ?? []).flatMap(([name, value]): Condition[] => {
    const [column = "", qualifier = table] = name.split(".").reverse();
    return qualifier !== table && tablesOf(step).includes(qualifier) ? [] : [[column, normalize(value)]];
  });
}

const meets = (row: Row, [column, value]: Condition): boolean =>
  (column === "" ? Object.values(row) : [row[column]]).some((cell) => cell != null && normalize(cell) === value);

/** Those of `rows` that meet the most conditions of the statement. Undefined if none meets any, as with a range or a join. */
function selectedBy(step: RequestStep, table: string, rows: readonly Row[]): Row[] | undefined {
  const conditions = conditionsOn(step, table);
  const scores = rows.map((row) => conditions.filter((condition) => meets(row, condition)).length);
  const best = scores.reduce((a, b) => Math.max(a, b), 0);
  return best === 0 ? undefined : rows.filter((_, i) => scores[i] === best);
}

/** The existing rows of the table that the request is known to have used. Those that it has written come last. */
export function usedRowsOf({ steps }: Activity, table: string, rows: readonly Row[]): Row[] {
  return steps
    .filter((step) => step.appends === undefined && tablesOf(step).includes(table))
    .sort((a, b) => Number(a.writes.includes(table)) - Number(b.writes.includes(table)))
    .flatMap((step) => selectedBy(step, table, rows) ?? []);
}

/** Whether the request selects rows by this value, in any table and column unless they are given. Without SQL, only its reads show that. */
export function looksUp({ steps }: Activity, value: unknown, table?: string, column?: string): boolean {
  const isMatch = ([name, other]: Condition): boolean => name !== "" && name === (column ?? name) && other === normalize(value);
  return steps.some((step) => {
    if (table !== undefined && !tablesOf(step).includes(table)) return false;
    if (step.conditions === undefined) return step.writes.length === 0 && step.text.split(/[^\w@.+-]+/).includes(String(value));
    return (table === undefined ? tablesOf(step) : [table]).some((one) => conditionsOn(step, one).some(isMatch));
  });
}

/** The values by which the request has looked rows up, as the rows have them. */
export function lookedUpValuesOf(activity: Activity, state: Snapshot): Set<string> {
  const values = tablesIn(activity).flatMap((table) => {
    const conditions = activity.steps.flatMap((step) => (tablesOf(step).includes(table) ? conditionsOn(step, table) : []));
    const named = conditions.filter(([column]) => column !== "");
    return (named.length === 0 ? [] : recordsOf(state, table)).flatMap((row) =>
      named.flatMap((condition) => (meets(row, condition) ? [String(row[condition[0]])] : [])),
    );
  });
  return new Set(values);
}

/**
 * Whether one request writes a row that the other reads or writes. A statement whose rows are unknown may use any row of its tables.
 * `states`: the databases before and after the two.
 */
export function mayShareRow(one: Activity, other: Activity, states: readonly Snapshot[]): boolean {
  const written = new Set([...one.steps, ...other.steps].flatMap(({ writes }) => writes));
  return [...written].some((table) => {
    const rows = states.flatMap((state) => recordsOf(state, table));
    const usesIn = ({ steps }: Activity) =>
      steps
        .filter((step) => step.verb !== "COMMIT" && tablesOf(step).includes(table))
        .map((step) => ({ writes: step.writes.includes(table), rows: selectedBy(step, table, rows) }));
    const theirs = usesIn(other);
    return usesIn(one).some((a) =>
      theirs.some((b) => (a.writes || b.writes) && (!a.rows || !b.rows || a.rows.some((row) => b.rows!.includes(row)))),
    );
  });
}
