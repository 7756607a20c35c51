/** node:sqlite as Node.js 26 has it. */

import { isAnyArrayBuffer } from "node:util/types";
import type { AppProcess } from "../../nodejs/app-process.ts";
import { fileURLToPath } from "../../nodejs/builtins/url.ts";
import { Connection, converting, type Prepared, recordOf } from "./connection.ts";
import { beginCopy, failureOf } from "./copies.ts";
import { bytesOfView, engineOf, type Failure, fitsInteger, openFlags, type SqliteValue } from "./engine.ts";
import { addAggregate, addFunction, type Signature } from "./functions.ts";

type Call = (...args: unknown[]) => unknown;
type Path = string | URL | Uint8Array;

interface RowOptions {
  readBigInts?: boolean;
  returnArrays?: boolean;
  allowBareNamedParameters?: boolean;
  allowUnknownNamedParameters?: boolean;
}

interface Options extends RowOptions {
  readonly open?: boolean;
  readonly readOnly?: boolean;
  readonly enableForeignKeyConstraints?: boolean;
  readonly enableDoubleQuotedStringLiterals?: boolean;
  readonly defensive?: boolean;
  readonly timeout?: number;
}

interface FunctionOptions {
  readonly deterministic?: boolean;
  readonly directOnly?: boolean;
  readonly useBigIntArguments?: boolean;
  readonly varargs?: boolean;
}

interface AggregateOptions extends FunctionOptions {
  readonly start: unknown;
  readonly step: Call;
  readonly inverse?: Call;
  readonly result?: Call;
}

interface BackupOptions {
  readonly source?: string;
  readonly target?: string;
  readonly rate?: number;
  readonly progress?: Call;
}

const coded = (error: Error, code: string): Error => Object.assign(error, { code });
const wrongState = (message: string): Error => coded(new Error(message), "ERR_INVALID_STATE");
const wrongType = (message: string): Error => coded(new TypeError(message), "ERR_INVALID_ARG_TYPE");

export function makeNodeSqlite(proc: AppProcess): object {
  const convert = ({ message, code }: Failure): Error => {
    const { wasm } = engineOf(proc);
    return Object.assign(new Error(message), {
      code: "ERR_SQLITE_ERROR",
      errcode: code,
      errstr: wasm.text(wasm.c.sqlite3_errstr(code)),
    });
  };
  const connect = (path: Path, options: Options): Connection => {
    const name = path instanceof URL ? fileURLToPath(path) : typeof path === "string" ? path : Buffer.from(path).toString();
    const flags = options.readOnly === true ? openFlags.readOnly : openFlags.readWrite | openFlags.create;
    const defaults = {
      driver: "node:sqlite",
      foreignKeys: options.enableForeignKeyConstraints ?? true,
      doubleQuotes: options.enableDoubleQuotedStringLiterals ?? false,
      defensive: options.defensive ?? true,
      busyTimeoutMs: options.timeout ?? 0,
      relaxesInWal: false,
    } as const;
    return converting(convert, () => new Connection(proc, name, flags, defaults));
  };
  const connections = new WeakMap<object, Connection>();
  const opened = (database: object): Connection => {
    const connection = connections.get(database);
    if (connection === undefined) throw wrongState("database is not open");
    return connection;
  };

  class StatementSync {
    readonly #connection: Connection;
    readonly #given: Prepared | undefined;
    readonly #options: RowOptions;

    constructor(connection: Connection, prepared: Prepared | undefined, options: RowOptions) {
      this.#connection = connection;
      this.#given = prepared;
      this.#options = options;
    }

    get #prepared(): Prepared {
      if (this.#given?.isFinalized !== false) throw wrongState("statement has been finalized");
      return this.#given;
    }
    get sourceSQL(): string {
      return this.#prepared.sql;
    }
    get expandedSQL(): string {
      return this.#prepared.expandedSql;
    }

    #execute<T>(args: unknown[], work: (prepared: Prepared) => T): T {
      const prepared = this.#prepared;
      try {
        return converting(convert, () => work(bindAll(prepared, args, this.#options)));
      } finally {
        prepared.reset();
      }
    }

    #row(): object {
      const values = this.#prepared.values().map((value) => fromSqlite(value, this.#options.readBigInts));
      return this.#options.returnArrays === true ? values : bare(recordOf(this.#prepared.names(), values));
    }

    run(...args: unknown[]): object {
      return this.#execute(args, (prepared) => {
        prepared.step();
        const failure = prepared.reset();
        if (failure !== undefined) throw failure;
        const number = this.#options.readBigInts === true ? BigInt : Number;
        return { changes: number(this.#connection.changes), lastInsertRowid: number(this.#connection.lastRowid) };
      });
    }

    get(...args: unknown[]): object | undefined {
      return this.#execute(args, (prepared) => (prepared.step() ? this.#row() : undefined));
    }

    all(...args: unknown[]): object[] {
      return this.#execute(args, (prepared) => {
        const rows: object[] = [];
        while (prepared.step()) rows.push(this.#row());
        return rows;
      });
    }

    iterate(...args: unknown[]): Iterator<object> {
      converting(convert, () => bindAll(this.#prepared, args, this.#options));
      return this.#rows();
    }

    *#rows(): Generator<object> {
      try {
        while (converting(convert, () => this.#prepared.step())) yield this.#row();
      } finally {
        this.#given?.reset();
      }
    }

    columns(): object[] {
      return this.#prepared
        .columns()
        .map(({ column, database, name, table, type }) => bare({ column, database, name, table, type }));
    }

    setReadBigInts(isOn: boolean): void {
      this.#options.readBigInts = isOn;
    }
    setReturnArrays(isOn: boolean): void {
      this.#options.returnArrays = isOn;
    }
    setAllowBareNamedParameters(isOn: boolean): void {
      this.#options.allowBareNamedParameters = isOn;
    }
    setAllowUnknownNamedParameters(isOn: boolean): void {
      this.#options.allowUnknownNamedParameters = isOn;
    }
  }

  class DatabaseSync {
    readonly #path: Path;
    readonly #options: Options;

    constructor(path: Path, options: Options = {}) {
      if (typeof path !== "string" && !(path instanceof URL) && !(path instanceof Uint8Array))
        throw wrongType('The "path" argument must be a string, Uint8Array, or URL without null bytes.');
      this.#path = path;
      this.#options = options;
      if (options.open !== false) this.open();
    }

    get isOpen(): boolean {
      return connections.has(this);
    }
    get isTransaction(): boolean {
      return opened(this).inTransaction;
    }

    open(): void {
      if (this.isOpen) throw wrongState("database is already open");
      connections.set(this, connect(this.#path, this.#options));
    }

    close(): void {
      opened(this).close();
      connections.delete(this);
    }

    [Symbol.dispose](): void {
      if (this.isOpen) this.close();
    }

    location(schema = "main"): string | null {
      return opened(this).pathOf(schema) || null;
    }

    exec(sql: unknown): void {
      converting(convert, () => opened(this).exec(sqlOf(sql)));
    }

    prepare(sql: unknown, options?: RowOptions): StatementSync {
      const { statement } = converting(convert, () => opened(this).prepare(sqlOf(sql)));
      return new StatementSync(opened(this), statement, { ...this.#options, ...options });
    }

    function(name: string, ...rest: [Call] | [FunctionOptions, Call]): void {
      const [options, call] = rest.length === 1 ? [{}, rest[0]] : rest;
      const signature = signatureOf(name, options, call.length);
      converting(convert, () =>
        addFunction(opened(this), signature, (values) => resultOf(call(...argumentsOf(values, options)))),
      );
    }

    aggregate(name: string, options: AggregateOptions): void {
      const { start, step, inverse, result } = options;
      const changing = (call: Call) => (total: unknown, values: SqliteValue[]) => call(total, ...argumentsOf(values, options));
      const aggregate = {
        start: () => (typeof start === "function" ? (start as Call)() : start),
        step: changing(step),
        inverse: inverse && changing(inverse),
        result: (total: unknown) => resultOf(result === undefined ? total : result(total)),
      };
      const signature = signatureOf(name, options, Math.max(step.length, inverse?.length ?? 0, 1) - 1);
      converting(convert, () => addAggregate(opened(this), signature, aggregate));
    }

    /** Its functions are tags for templates, whose values become parameters. */
    createTagStore(): object {
      const tag =
        (method: "run" | "get" | "all" | "iterate") =>
        (parts: readonly string[], ...values: unknown[]) =>
          this.prepare(parts.join("?"))[method](...values);
      return { db: this, run: tag("run"), get: tag("get"), all: tag("all"), iterate: tag("iterate"), clear() {} };
    }

    enableDefensive(isOn: boolean): void {
      opened(this).set("defensive", isOn);
    }
    enableLoadExtension(): void {}
    loadExtension(file: string): never {
      return opened(this).lacks(`the extension ${file}`);
    }
    createSession(): never {
      return opened(this).lacks("a session");
    }
    applyChangeset(): never {
      return opened(this).lacks("a changeset");
    }
    setAuthorizer(): never {
      return opened(this).lacks("an authorizer");
    }
  }

  const backup = async (database: DatabaseSync, path: Path, options: BackupOptions = {}): Promise<number> => {
    const { source = "main", target = "main", rate = 100, progress } = options;
    const to = connect(path, {});
    const copying = converting(convert, () => beginCopy(opened(database), source, to, target));
    try {
      for (;;) {
        await new Promise<void>((go) => proc.soon(go));
        const code = copying.step(rate);
        if (code === 101) return copying.progress().totalPages;
        if (![0, 5, 6].includes(code)) throw convert(failureOf(to, code));
        progress?.(copying.progress());
      }
    } finally {
      copying.finish();
      to.close();
    }
  };
  const constants = { SQLITE_CHANGESET_OMIT: 0, SQLITE_CHANGESET_REPLACE: 1, SQLITE_CHANGESET_ABORT: 2 };
  return { Database: DatabaseSync, DatabaseSync, Statement: StatementSync, StatementSync, backup, constants };
}

function bare(fields: object): object {
  return Object.setPrototypeOf(fields, null) as object;
}

function sqlOf(sql: unknown): string {
  if (typeof sql !== "string") throw wrongType('The "sql" argument must be a string.');
  return sql;
}

function signatureOf(
  name: string,
  { deterministic = false, directOnly = false, varargs }: FunctionOptions,
  count: number,
): Signature {
  return { name, argumentCount: varargs === true ? -1 : count, deterministic, directOnly };
}

function argumentsOf(values: readonly SqliteValue[], { useBigIntArguments }: FunctionOptions): unknown[] {
  return values.map((value) => fromSqlite(value, useBigIntArguments));
}

function fromSqlite(value: SqliteValue, hasBigInts = false): unknown {
  if (value instanceof Uint8Array) return Uint8Array.from(value);
  if (typeof value !== "bigint" || hasBigInts) return value;
  if (Number.isSafeInteger(Number(value))) return Number(value);
  throw coded(new RangeError(`Value is too large to be represented as a JavaScript number: ${value}`), "ERR_OUT_OF_RANGE");
}

/** Undefined if SQLite has no such value. */
function toSqlite(value: unknown): SqliteValue | undefined {
  if (typeof value === "bigint" && !fitsInteger(value))
    throw coded(new TypeError("BigInt value is too large to bind."), "ERR_INVALID_ARG_VALUE");
  if (value === undefined) return null;
  if (isAnyArrayBuffer(value)) return new Uint8Array(value);
  if (value === null || typeof value === "number" || typeof value === "string" || typeof value === "bigint") return value;
  return ArrayBuffer.isView(value) ? bytesOfView(value) : undefined;
}

function resultOf(returned: unknown): SqliteValue {
  const value = toSqlite(returned);
  if (value === undefined)
    throw coded(new Error("Returned JavaScript value cannot be converted to a SQLite value"), "ERR_SQLITE_ERROR");
  return value;
}

/** An object with the named parameters may come first. The others follow one by one. */
function bindAll(prepared: Prepared, args: readonly unknown[], options: RowOptions): Prepared {
  prepared.reset();
  prepared.unbind();
  const names = prepared.parameters();
  const bind = (index: number, given: unknown): void => {
    const value = toSqlite(typeof given === "boolean" ? BigInt(given) : given);
    if (value === undefined) throw wrongType(`Provided value cannot be bound to SQLite parameter ${index + 1}.`);
    prepared.bind(index + 1, value);
  };
  const [first] = args;
  const hasObject = typeof first === "object" && first !== null && !ArrayBuffer.isView(first) && !isAnyArrayBuffer(first);
  for (const [key, value] of hasObject ? Object.entries(first) : []) {
    const isBare = (name: string): boolean => options.allowBareNamedParameters !== false && name !== "" && name.slice(1) === key;
    const index = names.findIndex((name) => name === key || isBare(name));
    if (index >= 0) bind(index, value);
    else if (options.allowUnknownNamedParameters !== true) throw wrongState(`Unknown named parameter '${key}'`);
  }
  let index = 0;
  for (const value of args.slice(hasObject ? 1 : 0)) {
    while (/^[^?]/.test(names[index] ?? "")) index++;
    bind(index++, value);
  }
  return prepared;
}
