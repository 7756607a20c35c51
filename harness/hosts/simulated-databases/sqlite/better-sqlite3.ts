/** Stands in for the native part of better-sqlite3, versions 7 to 13. The package's JavaScript runs unchanged on top of it. */

import type { AppProcess } from "../../nodejs/app-process.ts";
import { Connection, converting, type Prepared, recordOf } from "./connection.ts";
import { beginCopy, deserialize, failureOf, serialize } from "./copies.ts";
import { bytesOfView, engineOf, type Failure, fitsInteger, nameOfCode, openFlags, type SqliteValue } from "./engine.ts";
import { addAggregate, addFunction } from "./functions.ts";
import { blanks } from "./statements.ts";

type Call = (...args: unknown[]) => unknown;
type Mode = "flat" | "pluck" | "expand" | "raw";
type ErrorType = new (message: string, code: string) => Error;

const defaults = {
  driver: "better-sqlite3",
  foreignKeys: true,
  doubleQuotes: false,
  defensive: true,
  relaxesInWal: true,
} as const;
const isBusy = "This database connection is busy executing a query";

/** What a database shares with its statements. */
class State {
  readonly connection: Connection;
  readonly log: Call | null;
  readonly convert: (failure: Failure) => Error;
  isBusy = false;
  isUnsafe = false;
  safeIntegers = false;
  iterators = 0;

  constructor(connection: Connection, log: Call | null, convert: State["convert"]) {
    this.connection = connection;
    this.log = log;
    this.convert = convert;
  }

  /** `iterators`: whether the call is possible while a statement is iterated. */
  mustBeFree(iterators: "allowed" | "if unsafe" | "never"): void {
    if (this.connection.at === 0) throw new TypeError("The database connection is not open");
    const mayIterate = iterators === "allowed" || (iterators === "if unsafe" && this.isUnsafe);
    if (this.isBusy || (this.iterators > 0 && !mayIterate)) throw new TypeError(isBusy);
  }

  whileBusy<T>(work: () => T): T {
    this.isBusy = true;
    try {
      return converting(this.convert, work);
    } finally {
      this.isBusy = false;
    }
  }
}

export function makeBetterSqlite3(proc: AppProcess): object {
  let SqliteError: ErrorType;
  const convert = ({ message, code }: Failure): Error => new SqliteError(message, nameOfCode(engineOf(proc), code));
  const connect = (path: string, flags: number, busyTimeoutMs: number): Connection =>
    converting(convert, () => new Connection(proc, path, flags, { ...defaults, busyTimeoutMs }));
  // Programs add to its prototype, so each process has a class of its own.
  const OwnStatement = class extends Statement {};

  class Database {
    readonly name: string;
    readonly memory: boolean;
    readonly readonly: boolean;
    readonly #state: State;

    constructor(
      path: string,
      name: string,
      memory: boolean,
      readonly: boolean,
      mustExist: boolean,
      timeoutMs: number,
      log: Call | null,
      bytes: Buffer | null,
    ) {
      const flags = readonly ? openFlags.readOnly : openFlags.readWrite | (mustExist ? 0 : openFlags.create);
      const connection = connect(path, flags, timeoutMs);
      if (bytes != null) converting(convert, () => deserialize(connection, bytes, readonly));
      this.#state = new State(connection, log, convert);
      this.name = name;
      this.memory = memory;
      this.readonly = readonly;
    }

    get open(): boolean {
      return this.#state.connection.at !== 0;
    }
    get inTransaction(): boolean {
      return this.#state.connection.inTransaction;
    }

    prepare(sql: unknown, database: object, isPragma = false, isExplained = false): Statement {
      const source = stringOf(sql);
      this.#state.mustBeFree(isPragma ? "if unsafe" : "allowed");
      const { statement, rest } = converting(convert, () => this.#state.connection.prepare(source));
      if (statement === undefined) throw new RangeError("The supplied SQL string contains no statements");
      if (rest.replace(blanks, "") !== "") {
        statement.finalize();
        throw new RangeError("The supplied SQL string contains more than one statement");
      }
      return new OwnStatement(this.#state, statement, { source, database, isPragma, isExplained });
    }

    exec(sql: unknown): void {
      const [state, source] = [this.#state, stringOf(sql)];
      state.mustBeFree("if unsafe");
      state.whileBusy(() => state.connection.exec(source, (statement) => state.log?.(statement.expandedSql.trimStart())));
    }

    close(): void {
      if (!this.open) return;
      this.#state.mustBeFree("never");
      this.#state.connection.close();
    }

    defaultSafeIntegers(...args: unknown[]): void {
      this.#state.safeIntegers = switchOf(args);
    }

    unsafeMode(...args: unknown[]): void {
      this.#state.isUnsafe = switchOf(args);
      this.#state.connection.set("defensive", !this.#state.isUnsafe);
    }

    /** `integers`: 1 for bigints, 0 for numbers, 2 for the connection's setting. */
    #reader(integers: number): (values: SqliteValue[]) => unknown[] {
      this.#state.mustBeFree("never");
      const isSafe = integers < 2 ? integers === 1 : this.#state.safeIntegers;
      return (values) => values.map((value) => fromSqlite(value, isSafe));
    }

    function(
      call: Call,
      name: string,
      argumentCount: number,
      integers: number,
      deterministic: boolean,
      directOnly: boolean,
    ): void {
      const read = this.#reader(integers);
      const signature = { name, argumentCount, deterministic, directOnly };
      converting(convert, () =>
        addFunction(this.#state.connection, signature, (values) => resultOf(name, call(...read(values)))),
      );
    }

    aggregate(
      start: unknown,
      step: Call,
      inverse: Call | null,
      result: Call | null,
      name: string,
      argumentCount: number,
      integers: number,
      deterministic: boolean,
      directOnly: boolean,
    ): void {
      const read = this.#reader(integers);
      const changing = (call: Call) => (total: unknown, values: SqliteValue[]) => {
        const next = call(total, ...read(values));
        return next === undefined ? total : next;
      };
      const aggregate = {
        start: () => (typeof start === "function" ? (start as Call)() : start),
        step: changing(step),
        inverse: inverse === null ? undefined : changing(inverse),
        result: (total: unknown) => resultOf(name, result === null ? total : result(total)),
      };
      converting(convert, () =>
        addAggregate(this.#state.connection, { name, argumentCount, deterministic, directOnly }, aggregate),
      );
    }

    serialize(schema: string): Buffer {
      this.#state.mustBeFree("never");
      return serialize(this.#state.connection, schema);
    }

    backup(_database: object, schema: string, path: string, isNew: boolean): object {
      const state = this.#state;
      state.mustBeFree("allowed");
      const target = connect(path, openFlags.readWrite | openFlags.create, 0);
      const copying = converting(convert, () => beginCopy(state.connection, schema, target, "main"));
      let isDone = false;
      return {
        transfer(pages: number) {
          state.mustBeFree("allowed");
          const code = copying.step(pages);
          isDone = code === 101;
          if (code !== 0 && code !== 5 && !isDone) throw convert(failureOf(target, code));
          return copying.progress();
        },
        close() {
          copying.finish();
          target.close();
          if (isNew && !isDone) proc.host.files.remove(path);
        },
      };
    }

    table(): never {
      return this.#state.connection.lacks("a virtual table that is written in JavaScript");
    }

    loadExtension(file: string): never {
      return this.#state.connection.lacks(`the extension ${file}`);
    }
  }

  const initialize = (type: ErrorType): void => {
    SqliteError = type;
  };
  return { Database, initialize, setErrorConstructor: initialize };
}

class Statement {
  readonly reader: boolean;
  readonly readonly: boolean;
  readonly source: string;
  readonly database: object;
  readonly #state: State;
  readonly #prepared: Prepared;
  #mode: Mode = "flat";
  #safeIntegers: boolean;
  #isBound: boolean;
  #isIterated = false;

  constructor(
    state: State,
    prepared: Prepared,
    about: { source: string; database: object; isPragma: boolean; isExplained: boolean },
  ) {
    this.#state = state;
    this.#prepared = prepared;
    this.#safeIntegers = state.safeIntegers;
    this.#isBound = about.isExplained;
    this.reader = prepared.columnCount > 0 || about.isPragma;
    this.readonly = prepared.isReadOnly;
    this.source = about.source;
    this.database = about.database;
  }

  get busy(): boolean {
    return this.#isIterated;
  }

  run(...args: unknown[]): object {
    const { connection } = this.#state;
    return this.#execute(args, "if unsafe", () => {
      const before = connection.totalChanges;
      this.#prepared.step();
      const failure = this.#prepared.reset();
      if (failure !== undefined) throw failure;
      const changes = connection.totalChanges === before ? 0 : connection.changes;
      return { changes, lastInsertRowid: fromSqlite(connection.lastRowid, this.#safeIntegers) };
    });
  }

  get(...args: unknown[]): unknown {
    this.#mustRead();
    return this.#execute(args, "allowed", () => (this.#prepared.step() ? this.#rowReader()() : undefined));
  }

  all(...args: unknown[]): unknown[] {
    this.#mustRead();
    return this.#execute(args, "allowed", () => {
      const rows: unknown[] = [];
      for (let read: (() => unknown) | undefined; this.#prepared.step(); rows.push(read())) read ??= this.#rowReader();
      return rows;
    });
  }

  iterate(...args: unknown[]): IterableIterator<unknown> {
    const [state, prepared] = [this.#state, this.#prepared];
    this.#mustRead();
    this.#begin(args, "allowed");
    this.#isIterated = true;
    state.iterators++;
    let isOver = false;
    let read: (() => unknown) | undefined;
    const end = (): IteratorResult<unknown> => {
      if (state.isBusy) throw new TypeError(isBusy);
      if (!isOver) {
        isOver = true;
        this.#isIterated = false;
        state.iterators--;
        this.#end();
      }
      return { value: undefined, done: true };
    };
    const step = (): boolean => {
      if (read === undefined) state.log?.(prepared.expandedSql);
      return prepared.step();
    };
    const next = (): IteratorResult<unknown> => {
      if (isOver || state.isBusy) return end();
      try {
        if (!state.whileBusy(step)) return end();
      } catch (error) {
        end();
        throw error;
      }
      read ??= this.#rowReader();
      return { value: read(), done: false };
    };
    const iterator = { statement: this, next, return: end, [Symbol.iterator]: () => iterator };
    return iterator;
  }

  bind(...args: unknown[]): this {
    if (this.#isBound) throw new TypeError("The bind() method can only be invoked once per statement object");
    this.#begin(args, "allowed");
    this.#isBound = true;
    return this;
  }

  pluck(...args: unknown[]): this {
    return this.#setMode("pluck", args);
  }
  expand(...args: unknown[]): this {
    return this.#setMode("expand", args);
  }
  raw(...args: unknown[]): this {
    return this.#setMode("raw", args);
  }

  safeIntegers(...args: unknown[]): this {
    this.#mustRest();
    this.#safeIntegers = switchOf(args);
    return this;
  }

  columns(): object[] {
    if (!this.reader) throw new TypeError("The columns() method is only for statements that return data");
    this.#state.mustBeFree("allowed");
    return this.#prepared.columns();
  }

  toString(): string {
    return this.#isBound && !this.#prepared.isFinalized ? this.#prepared.expandedSql : this.source;
  }

  #setMode(mode: Mode, args: unknown[]): this {
    if (!this.reader) throw new TypeError(`The ${mode}() method is only for statements that return data`);
    this.#mustRest();
    if (switchOf(args)) this.#mode = mode;
    else if (this.#mode === mode) this.#mode = "flat";
    return this;
  }

  #mustRead(): void {
    if (!this.reader) throw new TypeError("This statement does not return data. Use run() instead");
  }

  #mustRest(): void {
    if (this.#state.isBusy) throw new TypeError(isBusy);
    if (this.#isIterated) throw new TypeError("This statement is busy executing a query");
  }

  #begin(args: unknown[], iterators: "allowed" | "if unsafe"): void {
    this.#state.mustBeFree("allowed");
    this.#mustRest();
    this.#state.mustBeFree(iterators);
    if (!this.#isBound) bindAll(this.#prepared, args);
    else if (args.length > 0) throw new TypeError("This statement already has bound parameters");
  }

  #end(): void {
    this.#prepared.reset();
    if (!this.#isBound) this.#prepared.unbind();
  }

  #execute<T>(args: unknown[], iterators: "allowed" | "if unsafe", work: () => T): T {
    this.#begin(args, iterators);
    return this.#state.whileBusy(() => {
      try {
        this.#state.log?.(this.#prepared.expandedSql);
        return work();
      } finally {
        this.#end();
      }
    });
  }

  /** Called after the first step, as that may prepare the statement again, with other columns. */
  #rowReader(): () => unknown {
    const [prepared, mode] = [this.#prepared, this.#mode];
    const values = (): unknown[] => prepared.values().map((value) => fromSqlite(value, this.#safeIntegers));
    if (mode === "raw") return values;
    if (mode === "pluck") return () => values()[0];
    const names = prepared.names();
    if (mode === "flat") return () => recordOf(names, values());
    const tables = prepared.columns().map(({ table }) => table ?? "$");
    return () => {
      const row = recordOf(
        tables,
        tables.map(() => ({})),
      ) as Record<string, Record<string, unknown>>;
      for (const [i, value] of values().entries()) row[tables[i]!]![names[i]!] = value;
      return row;
    };
  }
}

function stringOf(argument: unknown): string {
  if (typeof argument !== "string") throw new TypeError("Expected first argument to be a string");
  return argument;
}

function switchOf(args: unknown[]): boolean {
  if (args.length > 0 && typeof args[0] !== "boolean") throw new TypeError("Expected first argument to be a boolean");
  return args[0] !== false;
}

function fromSqlite(value: SqliteValue, safeIntegers: boolean): unknown {
  return typeof value === "bigint" && !safeIntegers ? Number(value) : value;
}

/** Undefined if SQLite has no such value. */
function toSqlite(value: unknown): SqliteValue | undefined {
  if (value === null || value === undefined) return null;
  if (typeof value === "number" || typeof value === "string") return value;
  if (typeof value === "bigint") return fitsInteger(value) ? value : undefined;
  return ArrayBuffer.isView(value) ? bytesOfView(value) : undefined;
}

function resultOf(name: string, returned: unknown): SqliteValue {
  const value = toSqlite(returned);
  if (value !== undefined) return value;
  if (typeof returned === "bigint") throw new RangeError(`User-defined function ${name}() returned a bigint that was too big`);
  throw new TypeError(`User-defined function ${name}() returned an invalid value`);
}

/** Parameters without a name come singly or in arrays, and those with names in one plain object. */
function bindAll(prepared: Prepared, args: readonly unknown[]): void {
  const names = prepared.parameters();
  const hasNames = names.some((name) => name !== "");
  let [lastUnnamed, count, hasObject] = [-1, 0, false];
  const bind = (index: number, given: unknown): void => {
    const value = toSqlite(given);
    if (value === undefined && typeof given === "bigint") throw new RangeError("The bound string, buffer, or bigint is too big");
    if (value === undefined) throw new TypeError("SQLite3 can only bind numbers, strings, bigints, buffers, and null");
    if (index < 0) throw new RangeError("Too many parameter values were provided");
    prepared.bind(index + 1, value);
    count++;
  };
  const bindNext = (value: unknown): void => {
    lastUnnamed = names.indexOf("", lastUnnamed + 1);
    bind(lastUnnamed, value);
  };
  for (const arg of args) {
    const isObject = typeof arg === "object" && arg !== null && !ArrayBuffer.isView(arg);
    if (Array.isArray(arg)) for (const value of arg) bindNext(value);
    else if (isObject && Object.getPrototypeOf(Object.getPrototypeOf(arg) ?? arg) === null) {
      if (hasObject) throw new TypeError("You cannot specify named parameters in two different objects");
      hasObject = true;
      for (const [i, name] of names.entries()) {
        if (name === "") continue;
        if (!Object.hasOwn(arg, name.slice(1))) throw new RangeError(`Missing named parameter "${name.slice(1)}"`);
        bind(i, Reflect.get(arg, name.slice(1)));
      }
    } else if (isObject && hasNames) throw new TypeError("Named parameters can only be passed within plain objects");
    else bindNext(arg);
  }
  if (count === names.length) return;
  throw hasNames && !hasObject
    ? new TypeError("Missing named parameters")
    : new RangeError("Too few parameter values were provided");
}
