/** Stands in for the native part of the package libsql, versions 0.3 to 0.5, on which @libsql/client opens local files. */

import type { AppProcess } from "../../nodejs/app-process.ts";
import { endRun } from "../../nodejs/builtins/refused.ts";
import { Connection, converting, type Prepared, recordOf } from "./connection.ts";
import { bytesOfView, engineOf, type Failure, fitsInteger, nameOfCode, openFlags, type SqliteValue } from "./engine.ts";

interface Database {
  readonly connection: Connection;
  isClosed: boolean;
  safeIntegers: boolean;
}

interface Statement {
  readonly connection: Connection;
  /** Undefined for a text without a statement. */
  readonly prepared: Prepared | undefined;
  isRaw: boolean;
  safeIntegers: boolean;
}

const defaults = { driver: "libsql", foreignKeys: true, doubleQuotes: false, defensive: false, relaxesInWal: false } as const;

export function makeLibsql(proc: AppProcess): object {
  // libsql has no name for the error of a STRICT table.
  const nameOf = (code: number): string => (code === 3091 ? `UNKNOWN_SQLITE_ERROR_${code}` : nameOfCode(engineOf(proc), code));
  const convert = ({ message, code }: Failure): Error =>
    Object.assign(new Error(message), { rawCode: code, code: nameOf(code), libsqlError: true });
  const lacks = (what: string) => (): never =>
    endRun(
      proc,
      `libsql was called with ${what}, but only plain local files are simulated; give it a URL such as "file:/data/app.db", and no other options`,
    );
  const opened = ({ connection, isClosed }: Database): Connection => {
    if (isClosed) throw new TypeError("The database connection is not open");
    return connection;
  };

  const calls = {
    databaseOpen(path: string, _token: string, _cipher?: string, key = "", busyTimeoutMs = 0): Database {
      if (/^(?:libsql|https?):\/\//.test(path)) lacks("a remote database")();
      if (key !== "") lacks("an encrypted file")();
      const flags = openFlags.readWrite | openFlags.create;
      const refusal = ({ code }: Failure): Error =>
        Object.assign(new Error(`ConnectionFailed("Unable to open connection to local database ${path}: ${code}")`), {
          code: "",
        });
      const connection = converting(refusal, () => new Connection(proc, path, flags, { ...defaults, busyTimeoutMs }));
      return { connection, isClosed: false, safeIntegers: false };
    },
    databaseOpenWithSync: lacks("an embedded replica"),
    databaseOpenWithRpcSync: lacks("an embedded replica"),
    databaseSyncSync: lacks("an embedded replica"),
    databaseAuthorizer: lacks("an authorizer"),
    databaseLoadExtension(this: Database, file: string): never {
      return this.connection.lacks(`the extension ${file}`);
    },
    databaseMaxWriteReplicationIndex: () => undefined,
    databaseInTransaction: ({ connection }: Database) => connection.inTransaction,
    databaseInterrupt() {},
    statementInterrupt() {},
    databaseClose(this: Database): void {
      if (!this.isClosed) this.connection.close();
      this.isClosed = true;
    },
    databaseDefaultSafeIntegers(this: Database, isOn: boolean): void {
      this.safeIntegers = isOn;
    },
    databaseExecSync(this: Database, sql: string): void {
      converting(convert, () => opened(this).exec(sql));
    },
    databasePrepareSync(this: Database, sql: string): Statement {
      const { statement } = converting(convert, () => opened(this).prepare(sql));
      return { connection: this.connection, prepared: statement, isRaw: false, safeIntegers: this.safeIntegers };
    },
    statementIsReader(this: Statement): boolean {
      return (this.prepared?.columnCount ?? 0) > 0;
    },
    statementRaw(this: Statement, isOn: boolean): void {
      if (!calls.statementIsReader.call(this)) throw new Error("The raw() method is only for statements that return data");
      this.isRaw = isOn;
    },
    statementSafeIntegers(this: Statement, isOn: boolean): void {
      this.safeIntegers = isOn;
    },
    statementColumns(this: Statement): object[] {
      return this.prepared?.columns() ?? [];
    },
    statementRun(this: Statement, parameters: object): object {
      const { connection } = this;
      const before = connection.totalChanges;
      converting(convert, () => bind(this, parameters)?.step());
      const changes = connection.totalChanges === before ? 0 : connection.changes;
      return { changes, duration: 0, lastInsertRowid: Number(connection.lastRowid) };
    },
    statementGet(this: Statement, parameters: object): unknown {
      const row = converting(convert, () => (bind(this, parameters)?.step() === true ? rowOf(this, false) : undefined));
      this.prepared?.reset();
      return row === undefined || this.isRaw ? row : { ...row, _metadata: { duration: 0 } };
    },
    statementRowsSync(this: Statement, parameters: object): Statement {
      return { ...this, prepared: converting(convert, () => bind(this, parameters)) };
    },
    /** Fills `rows` from its start, as far as there are any. */
    rowsNext(this: { prepared: Prepared | undefined } & Statement, rows: unknown[]): void {
      for (let i = 0; i < rows.length && this.prepared !== undefined; i++) {
        if (converting(convert, () => this.prepared!.step())) rows[i] = rowOf(this, !this.isRaw);
        else Object.assign(this, { prepared: undefined });
      }
    },
  };

  /** For libsql/promise. */
  const later = (call: (...args: never[]) => unknown) =>
    function (this: unknown, ...args: unknown[]): Promise<unknown> {
      return new Promise<void>((go) => proc.soon(go)).then(() => Reflect.apply(call, this, args));
    };
  return {
    ...calls,
    databaseExecAsync: later(calls.databaseExecSync),
    databasePrepareAsync: later(calls.databasePrepareSync),
    statementRowsAsync: later(calls.statementRowsSync),
  };
}

/** `hasArrayBuffers`: libsql gives a BLOB in that form only in the rows of `all` and `iterate` that are objects. */
function rowOf({ prepared, isRaw, safeIntegers }: Statement, hasArrayBuffers: boolean): object {
  const values = prepared!.values().map((value) => {
    if (typeof value === "bigint" && !safeIntegers) return Number(value);
    return hasArrayBuffers && value instanceof Uint8Array ? Uint8Array.from(value).buffer : value;
  });
  return isRaw ? values : recordOf(prepared!.names(), values);
}

function bind({ prepared }: Statement, parameters: object): Prepared | undefined {
  if (prepared === undefined) return undefined;
  if (prepared.isFinalized) throw new TypeError("The database connection is not open");
  const names = prepared.parameters();
  const given: unknown[] = Array.isArray(parameters) ? parameters : names.map((name) => Reflect.get(parameters, name.slice(1)));
  const values = given.map(toSqlite);
  prepared.reset();
  // libsql does not mind values that are too many.
  for (const [i, value] of values.slice(0, names.length).entries()) prepared.bind(i + 1, value);
  return prepared;
}

function toSqlite(value: unknown): SqliteValue {
  if (value === null || value === undefined) return null;
  if (typeof value === "number" || typeof value === "string") return value;
  if (typeof value === "bigint" && !fitsInteger(value)) throw new RangeError("BigInt value is too large to be converted");
  if (typeof value === "bigint") return value;
  if (value instanceof Uint8Array || value instanceof Float32Array) return bytesOfView(value);
  throw new Error("SQLite3 can only bind numbers, strings, bigints, buffers, and null");
}
