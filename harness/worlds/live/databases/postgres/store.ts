/** The store of a real PostgreSQL server. It finds the tables that have changed by the transaction ids of their rows. */

import { type Ask, PostgresStore } from "../../../app/databases/postgres/store.ts";
import type { Results } from "./client.ts";

type State = NonNullable<ReturnType<PostgresStore["read"]>>;

/** Every insert and update gives a row a new xmin, and every delete changes the count. */
const version = "count(*) || ' ' || coalesce(sum(xmin::text::bigint), 0)";
const userTables = "pg_class WHERE relkind = 'r' AND oid >= 16384 AND relpersistence <> 't'";
const schemaQuery = `SELECT ${version} FROM pg_attribute WHERE attrelid = ANY (ARRAY(SELECT oid FROM ${userTables}))`;

export class LivePostgresStore extends PostgresStore {
  private readonly query: Ask;
  private latest: State | undefined;
  private schema: string | undefined;
  private tables: readonly { readonly quoted: string; readonly name: string; version?: string | undefined }[] = [];

  constructor(ask: (sql: string) => Results | undefined) {
    const query: Ask = (sql) => ask(sql)?.map((rows) => rows.map((row) => row.map((value) => value ?? undefined)));
    super(query);
    this.query = query;
  }

  override read(): State | undefined {
    this.latest = this.findChanges() || (this.readSchema() && this.findChanges()) ? super.read() : undefined;
    return this.latest;
  }

  /** Deleting the same rows again gives a table the version that it had before, so that of a restored table is forgotten. */
  override restore(target: State): boolean {
    const isRestored = super.restore(target);
    for (const table of this.tables)
      if (this.latest?.rows.get(table.quoted) !== target.rows.get(table.quoted)) table.version = undefined;
    return isRestored;
  }

  /** False if the schema has changed, or the server cannot be read. */
  private findChanges(): boolean {
    const selects = this.tables.map(({ quoted }) => `SELECT ${version} FROM ONLY ${quoted}`);
    const [schema, ...versions] = this.query([schemaQuery, ...selects].join(";"))?.flat(2) ?? [];
    if (schema === undefined || schema !== this.schema) return false;
    this.changed(this.tables.filter((table, i) => table.version !== versions[i]).map(({ name }) => name));
    this.tables = this.tables.map((table, i) => ({ ...table, version: versions[i] }));
    return true;
  }

  private readSchema(): boolean {
    const [schema, tables] = this.query(`${schemaQuery}; SELECT oid::regclass, relname FROM ${userTables}`) ?? [];
    if (tables === undefined) return false;
    this.schema = schema![0]![0];
    this.tables = tables.map(([quoted, name]) => ({ quoted: quoted!, name: name! }));
    this.changed();
    return true;
  }
}
