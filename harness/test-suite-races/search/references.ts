/** Finds the rows that a request names, so that it can be sent in another test with the ids and credentials of that test. */

import type { Snapshot } from "../../check/checkers/instruments.ts";
import { type Call, isRecord, pathOf } from "../../races/call.ts";
import { isIdName, looksVolatile, nounOf } from "../../races/names.ts";
import { type CapturedRequest, fieldsOf, pathIn, withFields } from "./captured.ts";
import { lookedUpValuesOf, type Row, recordsOf, usedRowsOf } from "./used-rows.ts";

/** A value of a request that identifies a row. */
export interface Reference {
  /** The name of the parameter or field, and the value as text. */
  readonly name: string;
  readonly value: string;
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

/** Applies `change` to each text and number, with the name of its field. */
export function mapValues(value: unknown, change: (value: string | number, name: string) => unknown, name = ""): unknown {
  if (Array.isArray(value)) return value.map((item) => mapValues(item, change, name));
  if (isRecord(value)) return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, mapValues(item, change, key)]));
  return typeof value === "string" || typeof value === "number" ? change(value, name) : value;
}

function decode(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

interface Parameter {
  /** Its position among the segments of the path. */
  readonly at: number;
  /** The route up to it, without the names of parameters. */
  readonly prefix: string;
  /** The segment before it, such as "orders". */
  readonly name: string;
  readonly value: string;
}

export function parametersOf(call: Call): Parameter[] {
  const [pattern, path] = [pathOf(call).replace(/#.*/, "").split("/"), pathIn(call.url).split("/")];
  return path.flatMap((segment, at) => {
    if (!pattern[at]?.includes("{")) return [];
    const prefix = pattern
      .slice(0, at + 1)
      .join("/")
      .replace(/\{[^}]*\}/g, "{}");
    return [{ at, prefix, name: path[at - 1]!, value: decode(segment) }];
  });
}

export const queryOf = ({ url }: Call): URLSearchParams => new URLSearchParams(/\?(.*)/s.exec(url)?.[1] ?? "");

/** The rows of these tables that have the value as their key, or that alone have it in another column, unless it is a mere number. */
export function rowsNamedBy(value: string, tables: readonly string[], state: Snapshot): Omit<Reference, "name" | "value">[] {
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

/**
 * An input names a row if the request has looked that row up by it. A plain number equals some key by chance, so it must also be in the
 * path or have the name of an id. Where several tables have such a row, the names and then the statements decide.
 */
export function referencesOf({ call, activity, before }: CapturedRequest): Reference[] {
  const { steps } = activity;
  const tables = [...new Set(steps.flatMap(({ reads, writes }) => [...reads, ...writes]))];
  const lookedUp = lookedUpValuesOf(activity, before);
  const inputs = parametersOf(call).map(({ name, value }) => ({ name, value, mayBeId: true }));
  const add = (input: string | number, name: string): void => {
    const value = String(input);
    inputs.push({
      name,
      value,
      mayBeId: isIdName(name) || looksVolatile(value) || (lookedUp.has(value) && !/^\d*$/.test(value)),
    });
  };
  for (const [name, value] of queryOf(call)) add(value, name);
  mapValues(fieldsOf(call), add);
  inputs.sort((a, b) => Number(b.mayBeId) - Number(a.mayBeId));
  return inputs.slice(0, 20).flatMap(({ name, value, mayBeId }): Reference[] => {
    const plain = mayBeId ? rowsNamedBy(value, tables, before) : [];
    // A text that reaches the database as it is, such as the title "part-1", has not been decoded.
    const mayBeEncoded = plain.length === 0 && !/^[-\d.]*$/.test(value) && !steps.some(({ text }) => text.includes(value));
    const encoded = (mayBeEncoded ? valuesInside(value, lookedUp) : []).flatMap(({ inner, encode }) =>
      rowsNamedBy(inner, tables, before).map((one) => ({ ...one, encode })),
    );
    const isUsed = (table: string, row: Row): boolean =>
      usedRowsOf(activity, table, [row]).length > 0 ||
      steps.some(({ text, reads, writes }) => [...reads, ...writes].includes(table) && text.includes(value));
    const scoreOf = ({ table, column, row }: (typeof plain)[number]): number =>
      4 * Number(isNamedAfter(name, table)) + 2 * Number(column === before.tables[table]!.key) + Number(isUsed(table, row));
    const [best] = [...plain, ...encoded].sort((a, b) => scoreOf(b) - scoreOf(a));
    return best === undefined ? [] : [{ ...best, name, value }];
  });
}

/** As "order_id" and "orders" are after the table "shop_order". */
const isNamedAfter = (name: string, table: string): boolean =>
  nounOf(table).endsWith(nounOf(name.replace(/[_-]?ids?$/i, "")) || "-");

/** The row that `own` names in this table, or else one that such a row refers to, one that it has used, or the last one. */
function counterpartOf({ table, column }: Reference, own: KnownRequest, state: Snapshot): { value: unknown; isShared: boolean } {
  const named = own.references.find((one) => one.table === table);
  if (named !== undefined) return { value: named.row[column], isShared: true };
  const rows = recordsOf(state, table);
  const key = state.tables[table]?.key ?? column;
  const cells = own.references.flatMap(({ row }) => Object.entries(row));
  const linked = new Set(cells.flatMap(([name, value]) => (looksVolatile(value) || isNamedAfter(name, table) ? [value] : [])));
  const row = rows.find((one) => linked.has(one[key])) ?? usedRowsOf(own.activity, table, rows).at(-1);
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
  let sharesRow = false;
  let isComplete = true;
  const translate = <Value extends string | number>(value: Value, name: string): string | number => {
    const reference = other.references.find((one) => one.name === name && one.value === String(value));
    if (reference === undefined) return value;
    const found = counterpartOf(reference, own, state);
    sharesRow ||= found.isShared;
    isComplete &&= found.value != null;
    return typeof value === "number" ? Number(found.value) : (reference.encode ?? String)(String(found.value));
  };
  const segments = pathIn(other.call.url).split("/");
  const ownSegments = pathIn(own.call.url).split("/");
  for (const { at, prefix, name, value } of parametersOf(other.call)) {
    const isShared = parametersOf(own.call).some((one) => one.prefix === prefix);
    const translated = isShared ? value : translate(value, name);
    sharesRow ||= isShared;
    if (isShared || translated !== value) segments[at] = isShared ? ownSegments[at]! : encodeURIComponent(translated);
  }
  const query = new URLSearchParams(
    [...queryOf(other.call)].map(([name, value]): [string, string] => [name, String(translate(value, name))]),
  );
  const { "content-type": _, ...credentials } = own.call.headers ?? {};
  const headers = { ...other.call.headers, ...credentials };
  const call = { ...other.call, url: segments.join("/") + (query.size > 0 ? `?${query}` : ""), headers };
  const [fields, ownFields = {}] = [fieldsOf(call), fieldsOf(own.call)];
  // A token that both carry in the same field, and that names no row, is a credential too.
  const isCredential = (value: unknown, name: string): boolean =>
    looksVolatile(value) && looksVolatile(ownFields[name]) && !other.references.some((one) => one.name === name);
  const changed = mapValues(fields, (value, name) => (isCredential(value, name) ? ownFields[name] : translate(value, name)));
  if (!isComplete) return undefined;
  return { call: JSON.stringify(changed) === JSON.stringify(fields) ? call : withFields(call, changed as Row), sharesRow };
}
