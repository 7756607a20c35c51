/** Copies of whole databases: into another database page by page, and to and from bytes. */

import type { Connection } from "./connection.ts";
import { Failure } from "./engine.ts";

export interface Copying {
  /** Copies so many pages, or all that are left if the number is negative. Returns SQLite's result code. */
  step(pages: number): number;
  progress(): { readonly totalPages: number; readonly remainingPages: number };
  finish(): void;
}

export function failureOf({ wasm }: Connection, code: number): Failure {
  return new Failure(wasm.text(wasm.c.sqlite3_errstr(code)), code);
}

/** @throws Failure */
export function beginCopy(from: Connection, fromSchema: string, to: Connection, toSchema: string): Copying {
  const { wasm } = from;
  const { c } = wasm;
  let at = wasm.lend(fromSchema, (source) =>
    wasm.lend(toSchema, (target) => c.sqlite3_backup_init(to.at, target, from.at, source)),
  );
  if (at === 0) throw to.failure();
  return {
    step: (pages) => c.sqlite3_backup_step(at, pages),
    progress: () => ({ totalPages: c.sqlite3_backup_pagecount(at), remainingPages: c.sqlite3_backup_remaining(at) }),
    finish() {
      c.sqlite3_backup_finish(at);
      at = 0;
    },
  };
}

export function serialize({ wasm, at }: Connection, schema: string): Buffer {
  const bytes = wasm.lend(schema, (name) => wasm.c.sqlite3_serialize(at, name, wasm.scratch, 0));
  const copy = wasm.buffer(bytes, bytes === 0 ? 0 : wasm.get(wasm.scratch));
  wasm.c.sqlite3_free(bytes);
  return copy;
}

/** @throws Failure */
export function deserialize(connection: Connection, bytes: Uint8Array, isReadOnly: boolean): void {
  const { wasm, at } = connection;
  const [copy, length] = wasm.copy(bytes);
  const [freeOnClose, resizable, readOnly] = [1, 2, 4];
  const flags = freeOnClose | resizable | (isReadOnly ? readOnly : 0);
  const code = wasm.lend("main", (name) => wasm.c.sqlite3_deserialize(at, name, copy, BigInt(length), BigInt(length), flags));
  if (code !== 0) throw failureOf(connection, code);
}
