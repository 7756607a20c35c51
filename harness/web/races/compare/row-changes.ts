/** What happened to the existing rows of a table between two snapshots of one execution. */

import { createHash } from "node:crypto";
import type { Table } from "../../../check/checkers/instruments.ts";
import { isTimeNumber, withoutTimes } from "../../../text/volatile.ts";
import type { Call } from "../call.ts";
import { rowsOnlyIn } from "./tables.ts";
import { scalarsOf } from "./values.ts";

/** The values of a row as texts, by column or JSON path. NULL is left out. */
export type Cells = ReadonlyMap<string, readonly string[]>;

export interface RowChange {
  readonly key: string | undefined;
  readonly before: Cells;
  /** Undefined if the row was deleted. */
  readonly after: Cells | undefined;
}

export const cellsOf = (row: unknown): Cells =>
  new Map([...scalarsOf(row)].map(([field, all]) => [field, all.filter((one) => one !== null && one !== undefined).map(String)]));

export const valuesOf = (cells: Cells | undefined): string[] => [...(cells?.values() ?? [])].flat();

/** Without a primary key, a new row continues the old one with which it shares the most columns. */
export function rowChangesOf(before: Table | undefined, after: Table | undefined): RowChange[] {
  const keyOf = (row: Cells): string | undefined => (before?.key === undefined ? undefined : row.get(before.key)?.[0]);
  const added = new Set(rowsOnlyIn(after, before).map(cellsOf));
  return rowsOnlyIn(before, after)
    .map(cellsOf)
    .map((old) => {
      const key = keyOf(old);
      const shared = (row: Cells): number => [...old].filter(([field, all]) => String(row.get(field)) === String(all)).length;
      const [next] = [...added].filter((row) => keyOf(row) === key).sort((a, b) => shared(b) - shared(a));
      if (next !== undefined) added.delete(next);
      return { key, before: old, after: next };
    });
}

/** A number that is no time, also as text, which is how decimals are stored. Otherwise NaN. */
export function amountOf(value: unknown): number {
  return /^-?\d+(?:\.\d+)?$/.test(String(value)) && !isTimeNumber(Number(value)) ? Number(value) : Number.NaN;
}

export const fieldValuesOf = ({ body, form }: Call): string[] => valuesOf(cellsOf([body, form]));

/** Whether the value is neither a number, a boolean nor a time. */
export const isText = (value: string): boolean => !/^(?:true|false|-?[\d.]*)$/.test(value) && withoutTimes(value) !== "<time>";

/** The value itself, and its usual unsalted hashes. */
export function storedFormsOf(value: string): string[] {
  const hashes = ["sha1", "sha256", "sha512"].map((algorithm) => createHash(algorithm).update(value).digest());
  const encode = (hash: Buffer): string[] => [
    ...(["hex", "base64", "base64url"] as const).map((encoding) => hash.toString(encoding)),
    `\\x${hash.toString("hex")}`,
  ];
  return [value, ...hashes.flatMap(encode)];
}
