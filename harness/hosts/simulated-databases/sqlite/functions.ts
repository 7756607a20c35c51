/** Functions that a program adds to SQL, and its listener for changed rows. */

import type { Connection } from "./connection.ts";
import { readValue, type SqliteValue, writeValue } from "./engine.ts";
import type { Callback, Pointer } from "./wasm.ts";

export interface Signature {
  readonly name: string;
  /** -1 for any number. */
  readonly argumentCount: number;
  readonly deterministic: boolean;
  readonly directOnly: boolean;
}

export interface Aggregate {
  start(): unknown;
  step(total: unknown, values: SqliteValue[]): unknown;
  /** Takes a row out again. With it, the function can be used in windows. */
  readonly inverse: ((total: unknown, values: SqliteValue[]) => unknown) | undefined;
  result(total: unknown): SqliteValue;
}

/** What the program throws fails the statement, and is thrown again when SQLite has returned. */
function guarded(connection: Connection, signature: string, work: (context: Pointer, values: SqliteValue[]) => void): Callback {
  const { wasm } = connection;
  const call = (context: Pointer, length = 0, list: Pointer = 0): void => {
    try {
      if (connection.thrown !== undefined) return;
      work(
        context,
        Array.from({ length }, (_, i) => readValue(wasm, wasm.get(list + 4 * i))),
      );
    } catch (error) {
      connection.thrown = { error };
      wasm.lend("a function of the program threw", (text, size) => wasm.c.sqlite3_result_error(context, text, size));
    }
  };
  return [signature, call];
}

function create(
  connection: Connection,
  kind: "function_v2" | "window_function",
  signature: Signature,
  calls: readonly Pointer[],
): void {
  const { wasm, at } = connection;
  const { name, argumentCount, deterministic, directOnly } = signature;
  const flags = 1 | (deterministic ? 0x800 : 0) | (directOnly ? 0x8_0000 : 0);
  if (wasm.lend(name, (text) => wasm.c[`sqlite3_create_${kind}`](at, text, argumentCount, flags, 0, ...calls, 0)) !== 0)
    throw connection.failure();
}

/** @throws Failure */
export function addFunction(connection: Connection, signature: Signature, call: (values: SqliteValue[]) => SqliteValue): void {
  const { wasm } = connection;
  const callback = guarded(connection, "viii", (context, values) => void writeValue(wasm, "result", [context], call(values)));
  create(connection, "function_v2", signature, [...wasm.pointersTo([callback]), 0, 0]);
}

/** @throws Failure */
export function addAggregate(connection: Connection, signature: Signature, { start, step, inverse, result }: Aggregate): void {
  const { wasm } = connection;
  const groups = new Map<Pointer, { total: unknown; isWindow: boolean }>();
  /** SQLite keeps zeroed memory for each group of rows. A 1 there says that the group has begun. */
  const groupOf = (context: Pointer) => {
    const at = wasm.c.sqlite3_aggregate_context(context, 4);
    if (wasm.get(at) === 0) groups.set(at, { total: start(), isWindow: false });
    wasm.put(at, 1);
    return groups.get(at)!;
  };
  const change = (by: Aggregate["step"]): Callback =>
    guarded(connection, "viii", (context, values) => {
      const group = groupOf(context);
      group.total = by(group.total, values);
    });
  const give = (isFinal: boolean): Callback =>
    guarded(connection, "vi", (context) => {
      const group = groupOf(context);
      if (!(isFinal && group.isWindow)) writeValue(wasm, "result", [context], result(group.total));
      group.isWindow = true;
    });
  const inWindows = inverse === undefined ? [0, 0] : wasm.pointersTo([give(false), change(inverse)]);
  create(connection, "window_function", signature, [...wasm.pointersTo([change(step), give(true)]), ...inWindows]);
}

export type RowChange = readonly [kind: string, database: string, table: string, rowid: number];

/** `listener` is called inside the statement, and must neither throw nor use the connection. */
export function watchRows({ wasm, at }: Connection, listener: (change: RowChange) => void): void {
  const kinds: Readonly<Record<number, string>> = { 9: "delete", 18: "insert", 23: "update" };
  const call = (_: Pointer, kind: number, database: Pointer, table: Pointer, rowid: bigint): void =>
    listener([kinds[kind]!, wasm.text(database), wasm.text(table), Number(rowid)]);
  wasm.c.sqlite3_update_hook(at, wasm.pointersTo([["viiiij", call]])[0]!, 0);
}
