/**
 * Stands in for the native part of the package sqlite3, versions 5 and 6. Its calls run in the thread pool, so statements outside of
 * `serialize` may overtake each other, here as there. The package's JavaScript runs unchanged on top of it.
 */

import type { AppProcess } from "../../nodejs/app-process.ts";
import { endRun } from "../../nodejs/builtins/refused.ts";
import { Connection, type Prepared, recordOf } from "./connection.ts";
import { bytesOfView, constantsOf, engineOf, Failure, nameOfCode, openFlags, type SqliteValue } from "./engine.ts";
import { watchRows } from "./functions.ts";
import { Scheduler } from "./sqlite3-scheduler.ts";

type Callback = (this: object, ...args: unknown[]) => unknown;
/** By position or by name. A parameter without a value is left as NULL. */
type Parameters = readonly (readonly [place: number | string, value: SqliteValue | undefined])[];

const defaults = {
  driver: "sqlite3",
  foreignKeys: false,
  doubleQuotes: true,
  defensive: false,
  busyTimeoutMs: 1_000,
  relaxesInWal: false,
} as const;
const [busy, misuse, fullMutex] = [5, 21, 0x1_0000];

const callbackOf = (value: unknown): Callback | undefined => (typeof value === "function" ? (value as Callback) : undefined);

/** The package's JavaScript adds the methods of EventEmitter to our classes. */
function emit(emitter: object, ...args: unknown[]): void {
  (emitter as { emit: Callback }).emit(...args);
}

export function makeSqlite3(proc: AppProcess): object {
  const engine = engineOf(proc);
  const schedulers = new WeakMap<object, Scheduler>();

  /** Gives an error to the callback, or else to the listeners. */
  const fail = (self: object, callback: Callback | undefined, { message, code }: Failure): void => {
    const name = nameOfCode(engine, code & 255);
    const error = Object.assign(new Error(`${name}: ${message}`), { errno: code & 255, code: name });
    if (callback === undefined) emit(self, "error", error);
    else callback.call(self, error);
  };
  const respond = (self: object, callback: Callback | undefined, outcome: unknown): void => {
    if (outcome instanceof Failure) fail(self, callback, outcome);
    else callback?.call(self, null);
  };

  class Database {
    readonly #scheduler = new Scheduler(proc);

    constructor(filename: unknown, ...rest: unknown[]) {
      if (typeof filename !== "string") throw new TypeError("String expected");
      const mode = Number.isInteger(rest[0]) ? (rest.shift() as number) : openFlags.readWrite | openFlags.create | fullMutex;
      Object.defineProperties(this, { filename: { value: filename }, mode: { value: mode } });
      const scheduler = this.#scheduler;
      schedulers.set(this, scheduler);
      scheduler.inPool(
        () => new Connection(proc, filename, mode, defaults),
        (outcome) => {
          if (outcome instanceof Connection) scheduler.connection = outcome;
          respond(this, callbackOf(rest[0]), outcome);
          if (this.open) emit(this, "open");
        },
      );
    }

    get open(): boolean {
      return this.#scheduler.connection !== undefined;
    }

    #schedule(isExclusive: boolean, callback: Callback | undefined, start: (connection: Connection) => void): this {
      this.#scheduler.schedule(isExclusive, start, (why) => fail(this, callback, new Failure(why, misuse)));
      return this;
    }

    close(callback?: Callback): this {
      const scheduler = this.#scheduler;
      return this.#schedule(true, callback, (connection) =>
        scheduler.inPool(
          () => {
            if (connection.statements.size > 0)
              throw new Failure("unable to close due to unfinalized statements or unfinished backups", busy);
            connection.close();
          },
          (outcome) => {
            if (connection.at === 0) scheduler.connection = undefined;
            respond(this, callback, outcome);
            if (!this.open) emit(this, "close");
          },
        ),
      );
    }

    exec(sql: unknown, callback?: Callback): this {
      if (typeof sql !== "string") throw new TypeError("Argument 0 must be a string");
      return this.#schedule(true, callback, (connection) =>
        this.#scheduler.inPool(
          (earlier) => connection.exec(earlier?.rest ?? sql, (statement) => this.#scheduler.trace?.(statement.expandedSql)),
          (outcome) => respond(this, callback, outcome),
        ),
      );
    }

    wait(callback?: Callback): this {
      return this.#schedule(true, callback, () => callback?.call(this, null));
    }

    loadExtension(file: string, callback?: Callback): this {
      return this.#schedule(true, callback, (connection) => connection.lacks(`the extension ${file}`));
    }

    serialize(during?: Callback): this {
      this.#scheduler.setSerial(true, during?.bind(this));
      return this;
    }

    parallelize(during?: Callback): this {
      this.#scheduler.setSerial(false, during?.bind(this));
      return this;
    }

    configure(option: string, value: unknown, limit?: number): this {
      const announce = (name: string, ...args: unknown[]): void => void proc.after(0, () => emit(this, name, ...args));
      const trace = (sql: string): void => {
        announce("trace", sql);
        announce("profile", sql, 0);
      };
      const { c } = engine.wasm;
      const options: Readonly<Record<string, (connection: Connection) => unknown>> = {
        busyTimeout: ({ at }) => c.sqlite3_busy_timeout(at, value as number),
        limit: ({ at }) => c.sqlite3_limit(at, value as number, limit!),
        change: (connection) => watchRows(connection, (change) => announce("change", ...change)),
        trace: () => Object.assign(this.#scheduler, { trace }),
        profile: () => Object.assign(this.#scheduler, { trace }),
      };
      if (!Object.hasOwn(options, option)) throw new TypeError(`${option} is not a valid configuration option`);
      if (option === "busyTimeout" && typeof value !== "number") throw new TypeError("Value must be an integer");
      return this.#schedule(false, undefined, options[option]!);
    }

    /** A statement takes no time here, so there is never one to interrupt. */
    interrupt(): this {
      if (!this.open) throw new Error("Database is not open");
      return this;
    }
  }

  /** Its calls run one after the other. */
  class Statement {
    readonly #database: Database;
    readonly #scheduler: Scheduler;
    readonly #waiting: { readonly start: () => void; readonly callback: Callback | undefined }[] = [];
    /** Undefined for a text without a statement. */
    #prepared: Prepared | undefined;
    #state: "preparing" | "failed" | "free" | "working" | "finalized" = "preparing";
    #isAtEnd = false;

    constructor(database: Database, sql: unknown, callback?: Callback) {
      const scheduler = schedulers.get(database);
      if (scheduler === undefined) throw new TypeError("Database object expected");
      if (typeof sql !== "string") throw new TypeError("SQL query expected");
      Object.defineProperty(this, "sql", { value: sql });
      this.#database = database;
      this.#scheduler = scheduler;
      const prepare = (connection: Connection): void =>
        scheduler.inPool(
          () => connection.prepare(sql),
          (outcome) => {
            if (!(outcome instanceof Failure)) this.#prepared = outcome.statement;
            respond(this, callback, outcome);
          },
          (outcome) => this.#goOn(outcome instanceof Failure ? "failed" : "free"),
        );
      scheduler.schedule(false, prepare, (why) => fail(database, callback, new Failure(why, misuse)));
    }

    #goOn(state?: "failed" | "free"): void {
      this.#state = state ?? this.#state;
      while (this.#waiting.length > 0 && this.#state !== "preparing" && this.#state !== "working") {
        const { start, callback } = this.#waiting.shift()!;
        if (this.#state === "free") start();
        else if (this.#state === "finalized") fail(this, callback, new Failure("Statement is already finalized", misuse));
      }
    }

    /** `work` gets the statement with the parameters among `args` bound. */
    #call<T>(args: unknown[], work: (prepared: Prepared) => T, then: (result: T, callback?: Callback) => void): this {
      const callback = callbackOf(args.at(-1));
      const parameters = parametersOf(callback === undefined ? args : args.slice(0, -1));
      const bound = (): T => {
        const prepared = this.#prepared;
        if (prepared === undefined) throw new Failure("not an error", misuse);
        if (parameters.length > 0) {
          this.#rewind(prepared);
          prepared.unbind();
        }
        for (const [place, value] of parameters) {
          if (value !== undefined)
            prepared.bind(typeof place === "number" ? place : prepared.parameters().indexOf(place) + 1, value);
        }
        return work(prepared);
      };
      const start = (): void => {
        this.#state = "working";
        this.#scheduler.inPool(
          bound,
          (outcome) => (outcome instanceof Failure ? fail(this, callback, outcome) : then(outcome, callback)),
          () => this.#goOn("free"),
        );
      };
      this.#waiting.push({ start, callback });
      this.#goOn();
      return this;
    }

    #rewind(prepared: Prepared): void {
      prepared.reset();
      this.#isAtEnd = false;
    }

    #step(prepared: Prepared): object | undefined {
      if (!prepared.isRunning) this.#scheduler.trace?.(prepared.expandedSql);
      this.#isAtEnd = !prepared.step();
      if (this.#isAtEnd) return undefined;
      return recordOf(
        prepared.names(),
        prepared.values().map((value) => (typeof value === "bigint" ? Number(value) : value)),
      );
    }

    #rows(prepared: Prepared): object[] {
      const rows: object[] = [];
      this.#rewind(prepared);
      for (let row = this.#step(prepared); row !== undefined; row = this.#step(prepared)) rows.push(row);
      return rows;
    }

    bind(...args: unknown[]): this {
      return this.#call(
        args,
        () => {},
        (_, callback) => callback?.call(this, null),
      );
    }

    reset(callback?: Callback): this {
      return this.#call(
        [callback].filter(Boolean),
        (prepared) => this.#rewind(prepared),
        () => callback?.call(this, null),
      );
    }

    /** Each call without parameters gives the next row. The statement keeps its lock until it is reset. */
    get(...args: unknown[]): this {
      return this.#call(
        args,
        (prepared) => (this.#isAtEnd ? undefined : this.#step(prepared)),
        (row, callback) => callback?.call(this, null, ...(row === undefined ? [] : [row])),
      );
    }

    run(...args: unknown[]): this {
      const work = (prepared: Prepared): object => {
        this.#rewind(prepared);
        this.#step(prepared);
        const { lastRowid, changes } = this.#scheduler.connection!;
        return { lastID: Number(lastRowid), changes };
      };
      return this.#call(args, work, (counts, callback) => callback?.call(Object.assign(this, counts), null));
    }

    all(...args: unknown[]): this {
      return this.#call(
        args,
        (prepared) => this.#rows(prepared),
        (rows, callback) => callback?.call(this, null, rows),
      );
    }

    each(...args: unknown[]): this {
      const complete = callbackOf(args.at(-2)) && callbackOf(args.at(-1));
      const give = (rows: object[], callback?: Callback): void => {
        for (const row of rows) callback?.call(this, null, row);
        complete?.call(this, null, rows.length);
      };
      return this.#call(complete === undefined ? args : args.slice(0, -1), (prepared) => this.#rows(prepared), give);
    }

    finalize(callback?: Callback): Database {
      const start = (): void => {
        this.#state = "finalized";
        this.#prepared?.finalize();
        callback?.call(this);
      };
      this.#waiting.push({ start, callback });
      this.#goOn();
      return this.#database;
    }
  }

  class Backup {
    constructor() {
      endRun(
        proc,
        "db.backup of sqlite3 is not simulated; copy the database with VACUUM INTO, or turn that part of the app off for these runs",
      );
    }
  }

  const { c } = engine.wasm;
  const constants = ["resultCodes", "openFlags", "limits"]
    .flatMap((group) => Object.entries(constantsOf(engine, group)))
    .map(([name, value]) => [name.replace("SQLITE_", ""), value]);
  const version = {
    VERSION: engine.wasm.text(c.sqlite3_libversion()),
    VERSION_NUMBER: c.sqlite3_libversion_number(),
    SOURCE_ID: engine.wasm.text(c.sqlite3_sourceid()),
  };
  return { ...Object.fromEntries(constants), ...version, Database, Statement, Backup };
}

const isDate = (value: unknown): value is Date => Object.prototype.toString.call(value) === "[object Date]";

/** Parameters come as an array, as an object, or one by one. */
function parametersOf(args: readonly unknown[]): Parameters {
  const [first] = args;
  const isValue =
    typeof first !== "object" || first === null || first instanceof RegExp || isDate(first) || ArrayBuffer.isView(first);
  if (isValue || Array.isArray(first))
    return Array.from(isValue ? args : (first as unknown[]), (value, i) => [i + 1, toSqlite(value)]);
  return Object.entries(first).map(([name, value]) => [/^\d+$/.test(name) ? Number(name) : name, toSqlite(value)]);
}

function toSqlite(value: unknown): SqliteValue | undefined {
  if (value === null || typeof value === "string") return value;
  if (typeof value === "number") return (value | 0) === value ? BigInt(value) : value;
  if (typeof value === "boolean") return BigInt(value);
  if (value instanceof RegExp) return String(value);
  if (isDate(value)) return value.getTime();
  if (ArrayBuffer.isView(value)) return Buffer.from(bytesOfView(value));
  return typeof value === "object" || typeof value === "function" ? "[object Object]" : undefined;
}
