/** Finds the rows that a request names, so that it can be sent in another test with the ids and credentials of that test. */

import type { Activity, Snapshot } from "../../../check/checkers/instruments.ts";
import { looksVolatile } from "../../../text/volatile.ts";
import type { Call } from "../../races/call.ts";
import { type Experiment, execute } from "../../races/runner/runner.ts";
import { type CapturedRequest, fieldsOf } from "./captured.ts";
import { type Input, inputsOf, isSameInput, isSamePlace, withInputs } from "./inputs.ts";
import { lookedUpValuesOf, looksUp, type Row, recordsOf, tablesIn, usedRowsOf } from "./used-rows.ts";

/** An input of a request that identifies a row. */
export interface Reference {
  readonly input: Input;
  readonly table: string;
  readonly column: string;
  readonly row: Row;
  /** Present if the request has the value of the column in another form. It converts that of any row to this form. */
  readonly encode?: (value: string) => string;
}

/** A request that can be sent in other tests. It keeps no snapshot, since a suite has thousands. */
export interface KnownRequest extends Omit<CapturedRequest, "before"> {
  readonly references: readonly Reference[];
}

type Candidate = Omit<Reference, "input">;

export const maxInputs = 20;

/** The rows of these tables that have the value as their key, or that alone have it in another column, unless it is a mere number. */
export function rowsNamedBy(value: string, tables: readonly string[], state: Snapshot): Candidate[] {
  return tables.flatMap((table) => {
    const { key, rows = [] } = state.tables[table] ?? {};
    const matches = rows
      .filter((text) => text.includes(value))
      .map((text) => JSON.parse(text) as Row)
      .flatMap((row) => Object.keys(row).flatMap((column) => (String(row[column]) === value ? [{ table, column, row }] : [])));
    const isUnique = (column: string): boolean => matches.filter((other) => other.column === column).length === 1;
    return matches.filter(({ column }) => column === key || (!/^\d+$/.test(value) && isUnique(column)));
  });
}

/** The values of `lookedUp` that a text contains, plainly or encoded, as "bill_7" and the base64 of "Bill:7" contain 7. */
function valuesInside(text: string, lookedUp: ReadonlySet<string>): { inner: string; encode(value: string): string }[] {
  return (["utf8", "base64", "base64url", "hex"] as const).flatMap((encoding) => {
    const decoded = Buffer.from(text, encoding).toString();
    if (Buffer.from(decoded).toString(encoding) !== text || /[\s\p{C}]/u.test(decoded)) return [];
    return [...lookedUp].flatMap((inner) => {
      const at = decoded.lastIndexOf(inner);
      const [start, end] = [decoded.slice(0, at), decoded.slice(at + inner.length)];
      if (at < 0 || /[a-z\d]$/i.test(start) || /^[a-z\d]/i.test(end)) return [];
      return [{ inner, encode: (value: string) => Buffer.from(start + value + end).toString(encoding) }];
    });
  });
}

/** The rows that an input may name, the likeliest first. `lookedUp`: what `lookedUpValuesOf` returns for the request. */
function candidatesOf({ part, value: input }: Input, { activity, before }: CapturedRequest, lookedUp: Set<string>): Candidate[] {
  const [value, tables] = [String(input), tablesIn(activity)];
  const isKey = ({ table, column }: Candidate): boolean => column === before.tables[table]!.key;
  const isLookedUp = ({ table, column, row }: Candidate): boolean => looksUp(activity, row[column], table, column);
  // Neither a part of the path nor a random text equals a stored value by chance.
  const mayName = (one: Candidate): boolean =>
    part === "path" || isLookedUp(one) || (!/^\d+$/.test(value) && (isKey(one) || looksVolatile(value)));
  const plain = rowsNamedBy(value, tables, before).filter(mayName);
  // A text that reaches the database as it is, such as the title "part-1", has not been decoded.
  const mayBeEncoded = plain.length === 0 && !/^[-\d.]*$/.test(value) && !activity.steps.some(({ text }) => text.includes(value));
  const encoded = (mayBeEncoded ? valuesInside(value, lookedUp) : []).flatMap(({ inner, encode }) =>
    rowsNamedBy(inner, tables, before).map((one) => ({ ...one, encode })),
  );
  const scoreOf = (one: Candidate): number => 2 * Number(isKey(one)) + Number(isLookedUp(one));
  return [...plain, ...encoded].sort((a, b) => scoreOf(b) - scoreOf(a));
}

/**
 * A number equals some key by chance, as a quantity of 1 does. So the request is sent with another number in this input, which shows the
 * table in which it is looked up. If the request is refused before that, the lookup of the input's own row is missing.
 */
function* trial(call: Call, activity: Activity, input: Input, candidates: readonly Candidate[]): Experiment<string | undefined> {
  const [{ row, column, encode = String }] = candidates as [Candidate];
  let number = Number(row[column]) + 1;
  while (looksUp(activity, number)) number++;
  const actions = [{ id: "o1", call: withInputs(call, [[input, encode(String(number))]]) }];
  const varied = (yield* execute({ actions, last: [] }, { isTrial: true })).activities.get("o1");
  if (varied === undefined || !looksUp(varied, number)) return undefined;
  const isMissing = (one: Candidate): boolean => !looksUp(varied, one.row[one.column], one.table, one.column);
  return (candidates.find((one) => looksUp(varied, number, one.table, one.column)) ?? candidates.find(isMissing))?.table;
}

/** An input names a row if the request has looked that row up by it. `tried`: the results of earlier trials, to which this adds. */
export function* referencesOf(request: CapturedRequest, tried: Map<string, string | undefined>): Experiment<Reference[]> {
  const { call, activity, before } = request;
  const lookedUp = lookedUpValuesOf(activity, before);
  const isLikely = ({ value }: Input): number => Number(lookedUp.has(String(value)) || looksVolatile(value));
  const inputs = inputsOf(call).filter(({ part }) => part !== "header");
  const references: Reference[] = [];
  for (const input of inputs.sort((a, b) => isLikely(b) - isLikely(a)).slice(0, maxInputs)) {
    const candidates = candidatesOf(input, request, lookedUp);
    const numeric = candidates.filter(
      ({ row, column, table }) => /^\d{1,9}$/.test(String(row[column])) && looksUp(activity, row[column], table, column),
    );
    const isId = input.part === "path" || candidates[0]?.encode !== undefined;
    const key = JSON.stringify([call.f, input.part, input.name, numeric.map(({ table }) => table)]);
    const needsTrial = numeric.length > Number(isId);
    if (needsTrial && !tried.has(key)) tried.set(key, yield* trial(call, activity, input, numeric));
    const best = numeric.find(({ table }) => table === tried.get(key)) ?? (needsTrial && !isId ? undefined : candidates[0]);
    if (best !== undefined) references.push({ ...best, input });
  }
  return references;
}

/**
 * The row that `own` names in the table of this reference of `other`, or else one that such a row refers to, one that it has used, or the
 * last one. A column refers to the table if it holds a random id, or if `other` has looked rows up in it by its own id.
 */
function counterpartOf(reference: Reference, other: Activity, own: KnownRequest, state: Snapshot) {
  const { table, column } = reference;
  const rows = recordsOf(state, table);
  const key = state.tables[table]?.key ?? column;
  const refersTo = (row: Row): boolean =>
    own.references.some((one) =>
      Object.entries(one.row).some(
        ([name, value]) =>
          name !== one.column &&
          value === row[key] &&
          (looksVolatile(value) || looksUp(other, reference.row[key], one.table, name)),
      ),
    );
  const named = own.references.find((one) => one.table === table)?.row;
  const row = named ?? rows.find(refersTo) ?? usedRowsOf(own.activity, table, rows).at(-1);
  return { value: (row ?? rows.at(-1))?.[column], isShared: row !== undefined };
}

/**
 * The request `other` of another test, with the ids and the credentials of `own`. `sharesRow`: both now name the same row. Undefined if
 * this state has no row for one of its ids.
 */
export function transplant(
  other: KnownRequest,
  own: KnownRequest,
  state: Snapshot,
): { readonly call: Call; readonly sharesRow: boolean } | undefined {
  const [ownInputs, ownFields = {}] = [inputsOf(own.call), fieldsOf(own.call)];
  const changes: [Input, string | number][] = [];
  let sharesRow = false;
  for (const input of inputsOf(other.call)) {
    const shared = input.part === "path" ? ownInputs.find((one) => isSamePlace(one, input)) : undefined;
    const reference = other.references.find((one) => isSameInput(one.input, input));
    if (shared !== undefined) {
      changes.push([input, shared.value]);
      sharesRow = true;
    } else if (reference !== undefined) {
      const { value, isShared } = counterpartOf(reference, other.activity, own, state);
      if (value == null) return undefined;
      changes.push([input, (reference.encode ?? String)(String(value))]);
      sharesRow ||= isShared;
    } else if (input.part === "field" && looksVolatile(input.value) && looksVolatile(ownFields[input.name]))
      // A token that both carry in the same field, and that names no row, is a credential.
      changes.push([input, String(ownFields[input.name])]);
  }
  const { "content-type": _, ...credentials } = own.call.headers ?? {};
  return { call: withInputs({ ...other.call, headers: { ...other.call.headers, ...credentials } }, changes), sharesRow };
}
