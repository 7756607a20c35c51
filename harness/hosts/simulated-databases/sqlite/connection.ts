/** A connection to a database, and its prepared statements: what all drivers have in common. Each statement is stated in the trace. */

import type { Statement } from "../../../sim/model/trace.ts";
import type { AppProcess } from "../../nodejs/app-process.ts";
import { endRun } from "../../nodejs/builtins/refused.ts";
import { followLines } from "../../nodejs/places.ts";
import { reportSql } from "../sql-activity.ts";
import {
  engineOf,
  Failure,
  nameOfCode,
  openFlags,
  readValue,
  type SqliteEngine,
  type SqliteValue,
  writeValue,
} from "./engine.ts";
import { lackOf } from "./lacks.ts";
import { describeRun } from "./statements.ts";
import { type Query, SqliteStore } from "./store.ts";
import type { Pointer, Wasm } from "./wasm.ts";

/** What a driver has compiled into its own SQLite, or sets on each connection. */
export interface Defaults {
  readonly driver: "better-sqlite3" | "sqlite3" | "node:sqlite" | "libsql";
  readonly foreignKeys: boolean;
  /** Whether "text" counts as a string where no column has that name. */
  readonly doubleQuotes: boolean;
  readonly defensive: boolean;
  readonly busyTimeoutMs: number;
  /** `synchronous` is NORMAL in WAL mode, unless the program sets it. */
  readonly relaxesInWal: boolean;
}

export interface Column {
  readonly name: string;
  readonly column: string | null;
  readonly table: string | null;
  readonly database: string | null;
  readonly type: string | null;
}

interface Tables {
  readonly reads: Set<string>;
  readonly writes: Set<string>;
}

const settings = { foreignKeys: 1002, triggers: 1003, defensive: 1010, quotesInQueries: 1013, quotesInSchema: 1014 } as const;
const actions = { delete: 9, insert: 18, pragma: 19, read: 20, update: 23 } as const;
const [row, done, busy] = [100, 101, 5];

export class Connection {
  readonly engine: SqliteEngine;
  readonly wasm: Wasm;
  readonly number: number;
  /** The sqlite3 struct; 0 once it is closed. */
  at: Pointer;
  /** What a function of the program threw inside the running statement. */
  thrown: { readonly error: unknown } | undefined;
  readonly statements = new Set<Prepared>();
  private readonly defaults: Defaults;
  private readonly path: string;
  /** Whether `synchronous` is NORMAL because of `relaxesInWal`; undefined if that does not apply. */
  private isRelaxed: boolean | undefined;
  /** Those of the statement that is being prepared. */
  private tables: Tables | undefined;
  /** While it runs statements of the harness, which the trace does not show. */
  private isSilent = false;

  /** @throws Failure */
  constructor(proc: AppProcess, name: string, flags: number, defaults: Defaults) {
    this.engine = engineOf(proc);
    this.wasm = this.engine.wasm;
    this.defaults = defaults;
    this.number = ++this.engine.connections;
    const { wasm } = this;
    const code = wasm.lend(name, (text) => wasm.c.sqlite3_open_v2(text, wasm.scratch, flags, 0));
    this.at = wasm.get(wasm.scratch);
    if (code !== 0) {
      const failure = new Failure(wasm.text(wasm.c.sqlite3_errstr(code)), code);
      this.close();
      throw failure;
    }
    this.path = this.pathOf("main");
    this.isRelaxed = defaults.relaxesInWal ? false : undefined;
    // The WebAssembly build has larger pages than all drivers.
    this.runQuietly("PRAGMA page_size = 4096");
    this.set("foreignKeys", defaults.foreignKeys);
    this.set("defensive", defaults.defensive);
    this.set("quotesInQueries", defaults.doubleQuotes);
    this.set("quotesInSchema", defaults.doubleQuotes);
    wasm.c.sqlite3_busy_timeout(this.at, defaults.busyTimeoutMs);
    const notice = (_: Pointer, action: number, first: Pointer, second: Pointer): number => this.notice(action, first, second);
    wasm.c.sqlite3_set_authorizer(this.at, wasm.pointersTo([["iiiiii", notice]])[0]!, 0);
    followLines();
    proc.host.instruments?.addStore(proc, this.path || `:memory: ${this.number}`, new SqliteStore((work) => this.inspect(work)));
  }

  /** Runs statements of the harness on this database: on a connection of their own, unless it is in memory. @throws Failure */
  private inspect<Result>(work: (query: Query) => Result): Result | undefined {
    const connection = this.path === "" ? this : new Connection(this.engine.proc, this.path, openFlags.readWrite, this.defaults);
    if (connection.at === 0 || connection.inTransaction) return undefined;
    const query: Query = (sql, values = []) => {
      const statement = connection.prepare(sql).statement!;
      try {
        for (const [i, value] of values.entries()) statement.bind(i + 1, value);
        const rows: SqliteValue[][] = [];
        while (statement.step()) rows.push(statement.values());
        return rows;
      } finally {
        statement.finalize();
      }
    };
    connection.isSilent = true;
    let hasForeignKeys = this.defaults.foreignKeys;
    try {
      hasForeignKeys = query("PRAGMA foreign_keys")[0]![0] === 1n;
      for (const setting of ["foreignKeys", "triggers", "defensive"] as const) connection.set(setting, false);
      return work(query);
    } finally {
      if (connection.inTransaction) connection.runQuietly("ROLLBACK");
      connection.set("foreignKeys", hasForeignKeys);
      connection.set("triggers", true);
      connection.set("defensive", this.defaults.defensive);
      connection.isSilent = false;
      if (connection !== this) connection.close();
    }
  }

  get inTransaction(): boolean {
    return this.at !== 0 && this.wasm.c.sqlite3_get_autocommit(this.at) === 0;
  }
  get changes(): number {
    return this.wasm.c.sqlite3_changes(this.at);
  }
  get totalChanges(): number {
    return this.wasm.c.sqlite3_total_changes(this.at);
  }
  get lastRowid(): bigint {
    return this.wasm.c.sqlite3_last_insert_rowid(this.at);
  }

  /** The file of an attached database; empty if it has none. */
  pathOf(schema: string): string {
    return this.wasm.lend(schema, (name) => this.wasm.text(this.wasm.c.sqlite3_db_filename(this.at, name)));
  }

  set(setting: keyof typeof settings, isOn: boolean): void {
    this.wasm.c.sqlite3__wasm_db_config_ip(this.at, settings[setting], Number(isOn), 0);
  }

  /** Ends the run, because the program needs something that only its driver's own SQLite has. */
  lacks(what: string): never {
    const { driver } = this.defaults;
    return endRun(
      this.engine.proc,
      `${driver} was called with ${what}, which the simulated SQLite does not support; turn that part of the app off for these runs, or swap its module with \`replace\``,
    );
  }

  /** Prepares the first statement of a text, if there is one. `rest` is what follows it. @throws Failure */
  prepare(sql: string): { readonly statement: Prepared | undefined; readonly rest: string } {
    return this.wasm.lend(sql, (text) => {
      const { statement, next } = this.prepareAt(text);
      return { statement, rest: this.wasm.text(next) };
    });
  }

  /** Runs all statements of a script. `before` sees each. @throws Failure */
  exec(sql: string, before?: (statement: Prepared) => void): void {
    this.wasm.lend(sql, (text, length) => {
      for (let at = text; at < text + length;) {
        let statement: Prepared | undefined;
        try {
          const prepared = this.prepareAt(at);
          ({ statement } = prepared);
          if (statement === undefined) return;
          before?.(statement);
          while (statement.step());
          at = prepared.next;
        } catch (error) {
          if (error instanceof Failure) error.rest = this.wasm.text(at);
          throw error;
        } finally {
          statement?.finalize();
        }
      }
    });
  }

  close(): void {
    for (const statement of this.statements) statement.finalize();
    this.wasm.c.sqlite3_close_v2(this.at);
    this.at = 0;
  }

  /** The connection's last error. `sleptMs`: what the file layer had slept before the call that failed. */
  failure(sleptMs = this.engine.vfs.sleptMs): Failure {
    const { c } = this.wasm;
    const failure = new Failure(this.wasm.text(c.sqlite3_errmsg(this.at)), c.sqlite3_extended_errcode(this.at));
    if ((failure.code & 255) === busy) failure.waitsMs = this.engine.vfs.sleptMs - sleptMs;
    return failure;
  }

  /** States a statement that has ended. */
  tell(sql: string, outcome: Failure | Pick<Statement, "result" | "rowCount">, tables?: Tables): void {
    const { proc } = this.engine;
    if (proc.dead || this.isSilent) return;
    const said = outcome instanceof Failure ? { error: `${nameOfCode(this.engine, outcome.code)}: ${outcome.message}` } : outcome;
    reportSql(proc.host, { ...describeRun(sql, said, tables), from: proc.host.id, connection: this.number });
  }

  /** Stands in for SQLITE_DEFAULT_WAL_SYNCHRONOUS, which the WebAssembly build has at FULL. */
  followJournalMode(): void {
    if (this.isRelaxed === undefined || this.inTransaction) return;
    const isWal = this.engine.vfs.isInWalMode(this.path);
    if (isWal !== this.isRelaxed && this.runQuietly(`PRAGMA synchronous = ${isWal ? "NORMAL" : "FULL"}`)) this.isRelaxed = isWal;
  }

  private runQuietly(sql: string): boolean {
    return this.wasm.lend(sql, (text) => this.wasm.c.sqlite3_exec(this.at, text, 0, 0, 0)) === 0;
  }

  private prepareAt(text: Pointer): { readonly statement: Prepared | undefined; readonly next: Pointer } {
    const { wasm } = this;
    this.followJournalMode();
    const { sleptMs } = this.engine.vfs;
    const tables = { reads: new Set<string>(), writes: new Set<string>() };
    this.tables = tables;
    const code = wasm.c.sqlite3_prepare_v2(this.at, text, -1, wasm.scratch, wasm.scratch + 4);
    this.tables = undefined;
    if (code !== 0) throw this.failed(wasm.text(text), this.failure(sleptMs));
    const at = wasm.get(wasm.scratch);
    return { statement: at === 0 ? undefined : new Prepared(this, at, tables), next: wasm.get(wasm.scratch + 4) };
  }

  /** States a statement that has failed, and returns what to throw. */
  failed(sql: string, failure: Failure): unknown {
    const lack = lackOf(this.defaults.driver, sql, failure.message);
    if (lack !== undefined && !this.isSilent) this.lacks(lack);
    this.tell(sql, failure);
    const { thrown } = this;
    this.thrown = undefined;
    return thrown === undefined ? failure : thrown.error;
  }

  /** SQLite's authorizer, which allows everything and notes what a statement touches. */
  private notice(action: number, first: Pointer, second: Pointer): number {
    const { tables, wasm } = this;
    if (tables === undefined) return 0;
    if (action === actions.read) tables.reads.add(wasm.text(first));
    else if (action === actions.insert || action === actions.update || action === actions.delete)
      tables.writes.add(wasm.text(first));
    else if (action === actions.pragma && second !== 0 && wasm.text(first).toLowerCase() === "synchronous" && !this.inTransaction)
      this.isRelaxed = undefined;
    return 0;
  }
}

export class Prepared {
  /** The sqlite3_stmt; 0 once it is finalized. */
  private at: Pointer;
  private readonly connection: Connection;
  private readonly wasm: Wasm;
  private readonly tables: Tables;
  /** While it runs: the rows that it has given, and the connection's count of changes when it began. */
  private run: { rows: number; readonly changesBefore: number } | undefined;

  constructor(connection: Connection, at: Pointer, tables: Tables) {
    this.connection = connection;
    this.wasm = connection.wasm;
    this.at = at;
    this.tables = tables;
    connection.statements.add(this);
  }

  get isFinalized(): boolean {
    return this.at === 0;
  }
  get isRunning(): boolean {
    return this.run !== undefined;
  }
  get isReadOnly(): boolean {
    return this.wasm.c.sqlite3_stmt_readonly(this.at) !== 0;
  }
  get columnCount(): number {
    return this.wasm.c.sqlite3_column_count(this.at);
  }
  get sql(): string {
    return this.wasm.text(this.wasm.c.sqlite3_sql(this.at));
  }
  /** With the values of its parameters. */
  get expandedSql(): string {
    const text = this.wasm.c.sqlite3_expanded_sql(this.at);
    const sql = this.wasm.text(text);
    this.wasm.c.sqlite3_free(text);
    return sql;
  }

  /** The names of its parameters, such as ":id", in their order. A bare "?" has the empty name. */
  parameters(): string[] {
    const { c } = this.wasm;
    const length = c.sqlite3_bind_parameter_count(this.at);
    return Array.from({ length }, (_, i) => this.wasm.text(c.sqlite3_bind_parameter_name(this.at, i + 1)));
  }

  /** `position` counts from 1. @throws Failure */
  bind(position: number, value: SqliteValue): void {
    const code = writeValue(this.wasm, "bind", [this.at, position], value);
    if (code !== 0) throw new Failure(this.wasm.text(this.wasm.c.sqlite3_errstr(code)), code);
  }

  unbind(): void {
    if (this.at !== 0) this.wasm.c.sqlite3_clear_bindings(this.at);
  }

  /** Goes on to the next row. False at the end. After the end or an error, the next step starts it again. @throws Failure */
  step(): boolean {
    const { connection, wasm } = this;
    if (this.run === undefined) {
      connection.followJournalMode();
      this.run = { rows: 0, changesBefore: connection.totalChanges };
    }
    const { run } = this;
    const { sleptMs } = connection.engine.vfs;
    const code = wasm.c.sqlite3_step(this.at);
    if (code === row) {
      run.rows++;
      return true;
    }
    if (code === done) {
      this.reset();
      return false;
    }
    const failure = connection.failure(sleptMs);
    this.run = undefined;
    wasm.c.sqlite3_reset(this.at);
    throw connection.failed(this.expandedSql, failure);
  }

  /** Ends it. A statement that wrote and still had rows to give commits only now, and that may fail. */
  reset(): Failure | undefined {
    const { connection, run } = this;
    if (run === undefined) return undefined;
    this.run = undefined;
    const failure = this.wasm.c.sqlite3_reset(this.at) === 0 ? undefined : connection.failure();
    const changes = connection.totalChanges === run.changesBefore ? 0 : connection.changes;
    const writes = [...this.tables.writes].some((table) => !table.startsWith("sqlite_"));
    const rowCount = writes ? changes : run.rows;
    const result = `${rowCount} ${rowCount === 1 ? "row" : "rows"}${writes ? " changed" : ""}`;
    connection.tell(this.expandedSql, failure ?? (writes || this.columnCount > 0 ? { result, rowCount } : {}), this.tables);
    return failure;
  }

  finalize(): void {
    this.reset();
    this.wasm.c.sqlite3_finalize(this.at);
    this.connection.statements.delete(this);
    this.at = 0;
  }

  names(): string[] {
    return Array.from({ length: this.columnCount }, (_, i) => this.wasm.text(this.wasm.c.sqlite3_column_name(this.at, i)));
  }

  /** The current row. */
  values(): SqliteValue[] {
    return Array.from({ length: this.columnCount }, (_, i) => readValue(this.wasm, this.wasm.c.sqlite3_column_value(this.at, i)));
  }

  columns(): Column[] {
    return this.names().map((name, i) => {
      const [column, table, database, type] = (["origin_name", "table_name", "database_name", "decltype"] as const).map(
        (part) => {
          const text = this.wasm.c[`sqlite3_column_${part}`](this.at, i);
          return text === 0 ? null : this.wasm.text(text);
        },
      );
      return { name, column: column!, table: table!, database: database!, type: type! };
    });
  }
}

/** Runs `work`, and throws SQLite's errors in the form that a driver gives them. */
export function converting<T>(convert: (failure: Failure) => unknown, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw error instanceof Failure ? convert(error) : error;
  }
}

/** A row as an object. Of two columns with one name, the later one counts. */
export function recordOf(names: readonly string[], values: readonly unknown[]): Record<string, unknown> {
  return Object.fromEntries(names.map((name, i) => [name, values[i]]));
}
