/** The SQLite instance of one process, and the values and errors that it exchanges with the drivers. */

import type { AppProcess } from "../../nodejs/app-process.ts";
import { Vfs } from "./vfs.ts";
import { type Pointer, Wasm } from "./wasm.ts";

/** An INTEGER is a bigint, and a REAL a number. Each driver converts them in its own way. */
export type SqliteValue = null | bigint | number | string | Uint8Array;

export interface SqliteEngine {
  readonly proc: AppProcess;
  readonly wasm: Wasm;
  readonly vfs: Vfs;
  /** How many connections the process has opened. */
  connections: number;
}

const engines = new WeakMap<AppProcess, SqliteEngine>();

/** All drivers of a process share one engine, and so see each other's locks. */
export function engineOf(proc: AppProcess): SqliteEngine {
  const known = engines.get(proc);
  if (known !== undefined) return known;
  const wasm = new Wasm(proc);
  const engine = { proc, wasm, vfs: new Vfs(proc, wasm), connections: 0 };
  engines.set(proc, engine);
  return engine;
}

export const openFlags = { readOnly: 1, readWrite: 2, create: 4 } as const;

/** An error of SQLite, before a driver has put it into its own form. */
export class Failure extends Error {
  /** The extended result code. Its lowest byte is the primary one. */
  readonly code: number;
  /** How long SQLite would have waited for a lock before it gave up, in ms. */
  waitsMs = 0;
  /** Of a script: the statements that have not run, beginning with the one that failed. */
  rest: string | undefined;

  constructor(message: string, code: number) {
    super(message);
    this.code = code;
  }
}

type Constants = Readonly<Record<string, Readonly<Record<string, number>>>>;
let constants: Constants | undefined;

/** A group of SQLite's constants, such as "resultCodes", as the build itself lists them. */
export function constantsOf({ wasm }: SqliteEngine, group: string): Readonly<Record<string, number>> {
  constants ??= JSON.parse(wasm.text(wasm.c.sqlite3__wasm_enum_json())) as Constants;
  return constants[group]!;
}

/** "SQLITE_CONSTRAINT_UNIQUE" */
export function nameOfCode(engine: SqliteEngine, code: number): string {
  const codes = constantsOf(engine, "resultCodes");
  return Object.keys(codes).find((name) => codes[name] === code) ?? `UNKNOWN_SQLITE_ERROR_${code}`;
}

export function fitsInteger(value: bigint): boolean {
  return BigInt.asIntN(64, value) === value;
}

/** Reads an sqlite3_value. A BLOB is a Buffer of its own. */
export function readValue(wasm: Wasm, at: Pointer): SqliteValue {
  const { c } = wasm;
  switch (c.sqlite3_value_type(at)) {
    case 1:
      return c.sqlite3_value_int64(at);
    case 2:
      return c.sqlite3_value_double(at);
    case 3:
      return wasm.bytes(c.sqlite3_value_text(at), c.sqlite3_value_bytes(at)).toString();
    case 4:
      return wasm.buffer(c.sqlite3_value_blob(at), c.sqlite3_value_bytes(at));
    default:
      return null;
  }
}

/** Gives SQLite a parameter or the result of a function. `to` are the first arguments of the C function. */
export function writeValue(wasm: Wasm, as: "bind" | "result", to: readonly number[], value: SqliteValue): number {
  const { c } = wasm;
  if (value === null) return c[`sqlite3_${as}_null`](...to);
  if (typeof value === "bigint") return c[`sqlite3_${as}_int64`](...to, value);
  if (typeof value === "number") return c[`sqlite3_${as}_double`](...to, value);
  const [write, transient] = [c[`sqlite3_${as}_${typeof value === "string" ? "text" : "blob"}`], -1];
  return wasm.lend(value, (at, length) => write(...to, at, length, transient));
}

export function bytesOfView(view: ArrayBufferView): Uint8Array {
  return new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
}
