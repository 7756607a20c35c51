/** Reads the tables of the app's SQL database while requests are learned. */

import { sqlPath } from "../../hosts/simulated-databases/sqlite/sql-request.ts";
import { type Client, isOk } from "./client.ts";

type Rows = readonly (readonly (string | null)[])[];

export interface Column {
  readonly name: string;
  /** As the database names it: "int4", "VARCHAR(20)". */
  readonly type: string;
}

export const identifier = (name: string): string => `"${name.replaceAll('"', '""')}"`;
export const literal = (value: string | null): string => (value === null ? "NULL" : `'${value.replaceAll("'", "''")}'`);

export class Database {
  /** The path that takes a statement. */
  readonly url: string;
  private readonly client: Client;
  private readonly kind: string;
  private readonly isPostgres: boolean;

  constructor(client: Client) {
    this.client = client;
    this.kind = client.host.databaseKind;
    this.isPostgres = this.kind === "postgres";
    this.url = this.kind === "sqlite" ? sqlPath : "/.seedquake/db/sql";
  }

  /** No rows if the statement fails, or if the database has no SQL. */
  query(sql: string): Rows {
    if (this.kind === "mongodb") return [];
    const exchange = this.client.send({ f: `POST ${this.url}`, url: this.url, text: sql });
    return isOk(exchange) ? (Object(exchange.response?.body).rows ?? []) : [];
  }

  tables(): string[] {
    if (this.kind === "mysql") return this.values("SHOW TABLES");
    return this.values(
      this.isPostgres
        ? "SELECT tablename FROM pg_tables WHERE schemaname = current_schema() ORDER BY 1"
        : "SELECT name FROM sqlite_master WHERE type = 'table' ORDER BY 1",
    );
  }

  columnsOf(table: string): Column[] {
    return this.query(
      this.isPostgres
        ? `SELECT column_name, udt_name FROM information_schema.columns WHERE table_name = ${literal(table)} AND table_schema = current_schema() ORDER BY ordinal_position`
        : this.kind === "mysql"
          ? `SHOW COLUMNS FROM ${identifier(table)}`
          : `SELECT name, type FROM pragma_table_info(${literal(table)})`,
    ).map(([name, type]) => ({ name: name!, type: type ?? "" }));
  }

  /** The values that a column's enum type or a CHECK constraint lists. Empty if it takes any. */
  allowedIn(table: string, { name, type }: Column): string[] {
    if (this.kind === "mysql") return [...type.matchAll(/'([^']*)'/g)].map(([, value]) => value!);
    if (this.isPostgres && !/^(?:text|varchar|bpchar)$/.test(type))
      return this.values(
        `SELECT enumlabel FROM pg_enum JOIN pg_type t ON t.oid = enumtypid WHERE typname = ${literal(type.replace(/^_/, ""))} ORDER BY enumsortorder`,
      );
    const definitions = this.values(
      this.isPostgres
        ? `SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE contype = 'c' AND conrelid = to_regclass(${literal(identifier(table))})`
        : `SELECT sql FROM sqlite_master WHERE name = ${literal(table)}`,
    );
    const lists = definitions.join("\n").matchAll(/(\w+)["`)]*(?:::text)?\s+(?:in|= ANY)\s*\(([^)]*)/gi);
    const [, , list = ""] = [...lists].find(([, column]) => column === name) ?? [];
    return [...list.matchAll(/'([^']*)'/g)].map(([, value]) => value!);
  }

  /** The first column of a result. */
  values(sql: string): string[] {
    return this.query(sql).flatMap(([value]) => value ?? []);
  }
}
