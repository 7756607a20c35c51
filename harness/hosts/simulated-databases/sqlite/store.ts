/** Reads and restores the rows of an SQLite database, without the app noticing. */

import type { Table } from "../../../check/checkers/instruments.ts";
import { type Contents, maxRows, type Store, tooManyRows } from "../../common/store.ts";
import { Failure, type SqliteValue } from "./engine.ts";

/** Runs one statement, and returns its rows. @throws Failure */
export type Query = (sql: string, values?: readonly SqliteValue[]) => SqliteValue[][];

/** Does `work` on a connection without triggers and foreign keys. Undefined if there is none to be had. */
export type WithConnection = <Result>(work: (query: Query) => Result) => Result | undefined;

interface Rows {
  /** With the rowid, and without generated columns. */
  readonly columns: readonly string[];
  readonly values: readonly (readonly SqliteValue[])[];
  /** Equal for equal contents. */
  readonly text: string;
}

interface State extends Contents {
  /** The CREATE statements, by the name of the table. */
  readonly schema: ReadonlyMap<string, string>;
  readonly rows: ReadonlyMap<string, Rows>;
}

const quote = (name: string): string => `"${name.replaceAll('"', '""')}"`;

function toJson(_key: string, value: unknown): unknown {
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  return (value as { type?: unknown } | null)?.type === "Buffer" ? Buffer.from(value as never).toString("hex") : value;
}

/** A key that takes the rowid, in the definition of its column or in a constraint. */
const rowidKey = /\bINTEGER\b[^,]*?\bPRIMARY\s+KEY\b(?:\s+ASC\b)?|\bPRIMARY\s+KEY\s*\([^,()]+/i;

export class SqliteStore implements Store<State> {
  private readonly withConnection: WithConnection;
  /** The last state, unless a statement may have changed it since. */
  private known: State | undefined;

  constructor(withConnection: WithConnection) {
    this.withConnection = withConnection;
  }

  changed(tables?: readonly string[]): void {
    if (tables?.length !== 0) this.known = undefined;
  }

  read(): State | undefined {
    this.known ??= this.attempt(readState);
    return this.known;
  }

  restore(target: State): boolean {
    const now = this.read();
    const names = ({ schema }: State): string => [...schema.keys()].join();
    if (now === undefined || names(now) !== names(target)) return false;
    if (now === target) return true;
    this.known = this.attempt((query) => {
      setSchema(
        query,
        [...target.schema].filter(([name, sql]) => now.schema.get(name) !== sql),
      );
      query("BEGIN");
      const changed = [...now.rows].filter(
        ([name, { text }]) => name !== "sqlite_sequence" && target.rows.get(name)?.text !== text,
      );
      // Inserts change the sequences, so those come last.
      for (const name of [...changed.map(([name]) => name), ...(now.rows.has("sqlite_sequence") ? ["sqlite_sequence"] : [])]) {
        const { columns = [], values = [] } = target.rows.get(name) ?? {};
        query(`DELETE FROM ${quote(name)}`);
        for (const row of values)
          query(`INSERT INTO ${quote(name)} (${columns.join()}) VALUES (${columns.map(() => "?").join()})`, row);
      }
      query("COMMIT");
      return target;
    });
    return this.known !== undefined;
  }

  /** Without AUTOINCREMENT the next rowid follows from the largest one. So tables get that word until the next `restore`. */
  shiftSequences(factor: number): void {
    const state = this.read();
    if (state === undefined) return;
    this.known = undefined;
    this.attempt((query) => {
      // This creates sqlite_sequence.
      query("CREATE TABLE seedquake_scratch (id INTEGER PRIMARY KEY AUTOINCREMENT)");
      query("DROP TABLE seedquake_scratch");
      const keyed = [...state.schema].filter(([name, sql]) => {
        const key = state.tables[name]?.key;
        const type =
          key === undefined ? "" : String(query("SELECT type FROM pragma_table_info(?) WHERE name = ?", [name, key])[0]![0]);
        return type.toUpperCase() === "INTEGER" && !/WITHOUT\s+ROWID|\bDESC\b/i.test(sql);
      });
      const plain = keyed.filter(([, sql]) => !/\bAUTOINCREMENT\b/i.test(sql));
      setSchema(
        query,
        plain.map(([name, sql]) => [name, sql.replace(rowidKey, "$& AUTOINCREMENT")]),
      );
      for (const [i, [name]] of keyed.entries()) {
        query("DELETE FROM sqlite_sequence WHERE name = ?", [name]);
        query(`INSERT INTO sqlite_sequence SELECT ?, coalesce(max(rowid), 0) + ${100 * factor * (i + 1)} FROM ${quote(name)}`, [
          name,
        ]);
      }
    });
  }

  private attempt<Result>(work: (query: Query) => Result): Result | undefined {
    try {
      return this.withConnection(work);
    } catch (error) {
      if (error instanceof Failure) return undefined;
      throw error;
    }
  }
}

function setSchema(query: Query, tables: readonly (readonly [name: string, sql: string])[]): void {
  if (tables.length === 0) return;
  const version = Number(query("PRAGMA schema_version")[0]![0]);
  query("PRAGMA writable_schema = ON");
  for (const [name, sql] of tables) query("UPDATE sqlite_schema SET sql = ? WHERE type = 'table' AND name = ?", [sql, name]);
  // Other connections read the schema again when its version changes.
  query(`PRAGMA schema_version = ${version + 1}`);
  query("PRAGMA writable_schema = RESET");
}

/** The rows of virtual tables are in their shadow tables, which are restored but not compared. @throws Failure */
function readState(query: Query): State {
  const tables: Record<string, Table> = {};
  const omitted: Record<string, string> = {};
  const schema = new Map<string, string>();
  const rows = new Map<string, Rows>();
  const listed = query(`SELECT l.name, l.type, l.wr, s.sql FROM pragma_table_list l JOIN sqlite_schema s ON s.name = l.name
    WHERE l.schema = 'main' AND l.type IN ('table', 'shadow') AND s.type = 'table' ORDER BY l.name`);
  for (const [given, type, isWithoutRowid, sql] of listed) {
    const name = String(given);
    const isInternal = name.startsWith("sqlite_");
    if (isInternal && name !== "sqlite_sequence") continue;
    if (!isInternal) schema.set(name, String(sql));
    const info = query("SELECT name, pk FROM pragma_table_info(?)", [name]);
    const names = info.map(([column]) => String(column));
    const columns = [...(isWithoutRowid === 0n ? ["_rowid_"] : []), ...names.map(quote)];
    const values = query(`SELECT ${columns.join()} FROM ${quote(name)}`);
    rows.set(name, { columns, values, text: JSON.stringify(values, toJson) });
    if (isInternal || type === "shadow") continue;
    const keys = info.filter(([, pk]) => pk !== 0n);
    const objectOf = (row: readonly SqliteValue[]): object =>
      Object.fromEntries(row.slice(-names.length).map((value, i) => [names[i], value]));
    if (values.length > maxRows) omitted[name] = tooManyRows;
    else
      tables[name] = {
        kind: "sql",
        key: keys.length === 1 ? String(keys[0]![0]) : undefined,
        rows: values.map((row) => JSON.stringify(objectOf(row), toJson)),
      };
  }
  return { tables, omitted, schema, rows };
}
