/**
 * Decides whether the rows of a table are data, or only a record of what happened. The evidence is what the app's writes do with the
 * table. A test or a page that reads it plays no part, and neither does its name.
 */

import { unescape as decode } from "node:querystring";
import type { Activity, RequestStep, Snapshot } from "../../../check/checkers/instruments.ts";
import { type ApiResponse, type Call, isRead, isRecord } from "../call.ts";
import { amountOf, cellsOf, fieldValuesOf, isText, rowChangesOf, storedFormsOf, valuesOf } from "../compare/row-changes.ts";
import { timeOf } from "../compare/rules.ts";
import { rowsOf, rowsOnlyIn } from "../compare/tables.ts";

/**
 * What all the writes of an app show. "data": a write changes its rows. "consulted": writes read it, or delete its rows together with those
 * of another table. A table without an entry is only appended to, but by too few operations to tell.
 */
export type TableRoles = Readonly<Record<string, "log" | "consulted" | "data">>;

/** What a single race shows about a table in which it leaves an extra row. "appended": no more than that its requests only append to it. */
export type ShownRole = "history" | "sessions" | "visits" | "appended";

const minAppenders = 3;
/** A larger table, such as one of permissions, has almost every small number as a key. */
const maxRowsOfFixture = 20;

/** An insert that skips existing rows depends on what the table holds, so it does not append. */
const isAppend = ({ kind, appends }: RequestStep): boolean => kind === "sql" && appends === "always";

/** The tables that a write appends to, and those that it depends on or changes. Reading back what it has appended is neither. */
export function tableUsesOf(steps: readonly RequestStep[]): { readonly appended: Set<string>; readonly used: Set<string> } {
  const [appended, used] = [new Set<string>(), new Set<string>()];
  for (const step of steps.filter(({ verb }) => verb !== "COMMIT")) {
    for (const table of step.writes) (isAppend(step) ? appended : used).add(table);
    for (const table of step.reads) if (!appended.has(table)) used.add(table);
  }
  return { appended, used };
}

/** The tables whose existing rows a request changes. A deletion from several tables is taken for a cascade, which also removes logs. */
function changedTablesOf(steps: readonly RequestStep[]): string[] {
  const changes = steps.filter((step) => step.verb !== "COMMIT" && step.verb !== "SELECT" && !isAppend(step));
  const isCascade = new Set(changes.flatMap(({ verb, writes }) => (verb === "DELETE" ? writes : []))).size > 1;
  return changes.flatMap(({ verb, writes }) => (verb === "DELETE" && isCascade ? [] : writes));
}

/** `activities`: pairs of an operation and what it did. Rule: log-table. */
export function tableRolesOf(activities: Iterable<readonly [operation: string, Pick<Activity, "steps">]>): TableRoles {
  const appenders = new Map<string, Set<string>>();
  const [consulted, data] = [new Set<string>(), new Set<string>()];
  for (const [f, { steps }] of activities) {
    const { appended, used } = tableUsesOf(isRead({ f }) ? steps.filter(({ writes }) => writes.length > 0) : steps);
    for (const table of appended) appenders.set(table, (appenders.get(table) ?? new Set<string>()).add(f));
    for (const table of used) consulted.add(table);
    for (const table of changedTablesOf(steps)) data.add(table);
  }
  return Object.fromEntries([
    ...[...appenders].filter(([, { size }]) => size >= minAppenders).map(([table]) => [table, "log"] as const),
    ...[...consulted].map((table) => [table, "consulted"] as const),
    ...[...data].map((table) => [table, "data"] as const),
  ]);
}

/** Whether an extra row in the table leaves the data right. */
export function isRecordOnly(table: string, shown: ShownRole | undefined, roles: TableRoles): boolean {
  if (shown === "appended") return roles[table] !== "data";
  if (shown === "history") return (roles[table] ?? "log") === "log";
  return shown !== undefined || roles[table] === "log";
}

/** One execution of a write without an overlap. */
export interface Write {
  readonly call: Call;
  readonly steps: readonly RequestStep[];
  readonly before: Snapshot;
  readonly after: Snapshot;
}

/** The values of a row's own columns, without its key and without the contents of JSON. */
function columnsOf(row: unknown, key: string | undefined): unknown[] {
  const columns = Object.entries(isRecord(row) ? row : {});
  return columns.filter(([name, value]) => name !== key && typeof value !== "object").map(([, value]) => value);
}

/** The old and the new value of each cell that the write has changed in other tables than this one. */
function changedCellsOf({ before, after }: Write, table: string): (readonly [old: string | undefined, now: string])[] {
  return Object.keys(after.tables)
    .filter((name) => name !== table && after.tables[name] !== before.tables[name])
    .flatMap((name) => rowChangesOf(before.tables[name], after.tables[name]))
    .flatMap((row) =>
      [...(row.after ?? [])].flatMap(([field, [now]]) => {
        const old = row.before.get(field)?.[0];
        return now === undefined || now === old ? [] : [[old, now] as const];
      }),
    );
}

/** The numbers in the rows that the write appends, other than 0 and 1, which also serve as flags. */
function appendedNumbersOf({ before, after }: Write, table: string): number[] {
  return rowsOnlyIn(after.tables[table], before.tables[table])
    .flatMap((row) => columnsOf(row, after.tables[table]!.key))
    .map((value) => Math.abs(amountOf(value)))
    .filter((number) => !Number.isNaN(number) && number !== 0 && number !== 1);
}

function isKeyIn({ tables }: Snapshot, names: readonly string[], number: number): boolean {
  return names.some((name) => {
    const { key, rows = [] } = tables[name] ?? {};
    return key !== undefined && rows.some((row) => row.includes(String(number)) && Number(JSON.parse(row)[key]) === number);
  });
}

/** A statement whose text was truncated may have any value. */
const mayMention = ({ text }: RequestStep, number: number): boolean =>
  text.includes("...") || (text.match(/\d+(?:\.\d+)?/g) ?? []).some((digits) => Number(digits) === number);

/**
 * Whether the write appends a number that it sends, copies from a row, or adds to a stored one. Such a row counts towards a total, as a
 * payment does. An id does not, and neither does the old or new value of what the write changes. Rule: appended-amount.
 */
export function appendsAmount(write: Write, table: string): boolean {
  const { call, steps, before, after } = write;
  const touched = [...new Set(steps.flatMap(({ reads, writes }) => [...reads, ...writes]))].filter((name) => name !== table);
  const small = Object.keys(after.tables).filter((name) => name !== table && after.tables[name]!.rows.length <= maxRowsOfFixture);
  const changes = changedCellsOf(write, table).map((cell) => cell.map(amountOf) as [number, number]);
  const isDifference = (number: number): boolean => changes.some(([old, now]) => Math.abs(Math.abs(now - old) - number) < 1e-9);
  const sent = fieldValuesOf(call).map((value) => Math.abs(amountOf(value)));
  const others = steps.filter(({ writes }) => !writes.includes(table));
  // A small amount equals some key by chance. An id that the request sends is also looked up or stored by another statement.
  const isSentAmount = (number: number): boolean =>
    sent.includes(number) &&
    !changes.flat().includes(number) &&
    (isDifference(number) || !others.some((step) => mayMention(step, number)));
  const appended = appendedNumbersOf(write, table);
  if (appended.some(isSentAmount)) return true;
  const numbers = appended.filter((number) => !isKeyIn(after, [...touched, ...small], number));
  if (numbers.length === 0) return false;
  const stored = touched.flatMap((name) =>
    rowsOf(before.tables[name]).flatMap((row) => columnsOf(row, before.tables[name]!.key)),
  );
  const sources = [...sent, ...stored.map((value) => Math.abs(amountOf(value)))];
  return numbers.some((number) => isDifference(number) || (sources.includes(number) && !changes.flat().includes(number)));
}

/** Whether each number that the write appends is a key, or an old or new value of what it changes. Any other may be a computed amount or a fee. */
function appendsKnownNumbers(write: Write, table: string, isKnown = (_: number): boolean => false): boolean {
  const others = Object.keys(write.after.tables).filter((name) => name !== table);
  const changed = changedCellsOf(write, table).flat().map(amountOf);
  return appendedNumbersOf(write, table).every(
    (number) => isKnown(number) || changed.includes(number) || isKeyIn(write.after, others, number),
  );
}

/** Whether the rows that the write appends cannot hold an amount. They may hold a time as a number. */
export const appendsNoAmount = (write: Write, table: string): boolean =>
  !appendsAmount(write, table) && appendsKnownNumbers(write, table, (number) => timeOf(number) !== undefined);

/**
 * Whether the rows that the write appends only describe what it changes elsewhere. Either they quote an old value beside the new one, or
 * the write is an edit: it stores what it sends in another table, and can be repeated. A step that can be taken only once, such as paying
 * an order, may append its very result. Rule: history-row.
 */
export function appendsHistory(write: Write, table: string, isRefusedIfRepeated: boolean): boolean {
  const { call, before, after } = write;
  const others = Object.keys(after.tables).filter((name) => name !== table);
  const changes = changedCellsOf(write, table);
  if (!appendsKnownNumbers(write, table)) return false;
  const quoted = valuesOf(cellsOf(rowsOnlyIn(after.tables[table], before.tables[table])));
  if (changes.some((cell) => cell.every((value) => value !== undefined && isText(value) && quoted.includes(value)))) return true;
  const added = others
    .filter((name) => (after.tables[name]?.rows.length ?? 0) > (before.tables[name]?.rows.length ?? 0))
    .flatMap((name) => valuesOf(cellsOf(rowsOnlyIn(after.tables[name], before.tables[name]))).filter(isText));
  const sent = fieldValuesOf(call);
  return !isRefusedIfRepeated && [...changes.map(([, now]) => now), ...added].some((value) => sent.includes(value));
}

/** The rows that a race leaves in a table beyond those of a serial ordering, with the requests that overlapped. */
export interface ExtraRows {
  readonly table: string;
  readonly rows: readonly unknown[];
  readonly state: Snapshot;
  readonly calls: readonly Call[];
}

const holdsInput = ({ rows, calls }: ExtraRows): boolean =>
  calls.flatMap(fieldValuesOf).some((value) => isText(value) && valuesOf(cellsOf(rows)).includes(value));

/** Whether each row has a value of its own that a client received in a cookie, and none that a client sent. Rule: second-session. */
export function areSessions(extra: ExtraRows, responses: readonly (ApiResponse | undefined)[]): boolean {
  const cookies = responses
    .flatMap((response) => response?.cookies ?? [])
    .map((line) => decode(/=([^;]*)/.exec(line)?.[1] ?? ""));
  // A signed cookie has the id as one of its words.
  const received = cookies.flatMap((value) => [value, ...(value.match(/[\w-]+/g) ?? [])]).flatMap(storedFormsOf);
  const all = valuesOf(cellsOf(rowsOf(extra.state.tables[extra.table])));
  const isToken = (value: string): boolean =>
    isText(value) && received.includes(value) && all.indexOf(value) === all.lastIndexOf(value);
  return extra.rows.every((row) => valuesOf(cellsOf(row)).some(isToken)) && !holdsInput(extra);
}

/**
 * Whether the rows note when a client was last seen: a request that finds its row sets only times in it, and has its effect in another
 * table. The caller checks that no other row refers to them. `serial`: the steps of the serial ordering. Rule: visit-row.
 */
export function areVisits(extra: ExtraRows, serial: readonly RequestStep[]): boolean {
  const writes = serial.filter((step) => step.verb !== "COMMIT" && step.verb !== "SELECT" && step.writes.length > 0);
  const own = writes.filter((step) => step.writes.includes(extra.table));
  const updates = own.filter((step) => !isAppend(step));
  const isTime = (column: string): boolean =>
    extra.rows.every((row) => isRecord(row) && timeOf(String(row[column])) !== undefined);
  const setsOnlyTimes = ({ assigns = [] }: RequestStep): boolean => assigns.length > 0 && assigns.every(isTime);
  return updates.length > 0 && updates.every(setsOnlyTimes) && own.length < writes.length && !holdsInput(extra);
}
