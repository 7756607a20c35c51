/** Proposes SQL that marks the test users as verified, or the first of them as an administrator. */

import { wordsOf } from "../../../../workloads/api/names.ts";
import { sqlPath } from "../../../../worlds/app/databases/sqlite/sql-request.ts";
import { type Client, type Exchange, isOk } from "../client.ts";
import { leavesOf } from "../pool.ts";
import { type Step, users } from "./login.ts";

export interface Proposal {
  readonly step: Step;
  /** Takes the change back for the first user. */
  undo(): void;
}

type Rows = readonly (readonly (string | null)[])[];

const identifier = (name: string): string => `"${name.replaceAll('"', '""')}"`;
const literal = (value: string | null): string => (value === null ? "NULL" : `'${value.replaceAll("'", "''")}'`);

export class UsersTable {
  private readonly client: Client;
  private readonly url: string;
  private readonly isPostgres: boolean;
  private table = "";
  private columns: readonly { readonly name: string; readonly type: string; readonly value: string | null }[] = [];
  /** The condition for each user's row. */
  private conditions: readonly string[] = [];

  /** Finds the row that a sign-up of the first user has written. `postgres`: the name of that role, or undefined for SQLite. */
  constructor(client: Client, postgres: string | undefined, signUp: Step, { changed, statements }: Exchange) {
    this.client = client;
    this.isPostgres = postgres !== undefined;
    this.url = postgres === undefined ? sqlPath : `/.seedquake/${postgres}/sql`;
    const sent = signUp.requests.map(({ body, form }) => leavesOf(body ?? form).map(([, value]) => String(value)));
    for (const table of changed.filter((one) =>
      statements.some(({ language, writes }) => language === "sql" && writes?.includes(one)),
    )) {
      const columns = this.columnsOf(table);
      const rows = this.query(`SELECT ${columns.map(([name]) => identifier(name!))} FROM ${identifier(table)}`);
      const at = sent[0]!.findIndex((value, i) => value !== sent[1]![i] && rows.some((row) => row.includes(value)));
      const row = rows.find((one) => one.includes(sent[0]![at] ?? "\0"));
      if (row === undefined || columns.length <= this.columns.length) continue;
      this.table = table;
      this.columns = columns.map(([name, type], i) => ({ name: name!, type: type ?? "", value: row[i] ?? null }));
      this.conditions = users.map(
        (nth) => `${identifier(columns[row.indexOf(sent[0]![at]!)]![0]!)} = ${literal(sent[nth]![at]!)}`,
      );
    }
  }

  verifications(): Proposal[] {
    const flags = this.matching(/\b(?:verified|confirmed|activated|approved|active|enabled)(?: at| on)?$/).flatMap(
      ({ name, type, value }) => {
        const isTime = /time|date/i.test(type) || /(?:_at|At|_on)$/.test(name);
        return /^(?:f|0|false)$/.test(value ?? "f")
          ? [[name, isTime && !/int/i.test(type) ? "CURRENT_TIMESTAMP" : "'1'"] as const]
          : [];
      },
    );
    const states = this.matching(/\b(?:status|state)(?: id)?$/).flatMap(({ name }) =>
      this.valuesFor(name, /^(?:active|verified|confirmed|approved)$/i, "active").map((value) => [
        ...flags,
        [name, value] as const,
      ]),
    );
    return [...(flags.length > 0 ? [flags] : []), ...states].map((changes) => this.proposal(changes, false));
  }

  promotions(): Proposal[] {
    const flags = this.matching(/\b(?:admin|superadmin|superuser|staff)$/).map(({ name }) => [name, "'1'"] as const);
    const roles = this.matching(/\b(?:roles?|type|level)(?: id)?$/).flatMap(({ name }) =>
      this.valuesFor(name, /admin|owner|root|manager/i, "admin").map((value) => [[name, value] as const]),
    );
    return [...(flags.length > 0 ? [flags] : []), ...roles].map((changes) => this.proposal(changes, true));
  }

  private matching(pattern: RegExp): UsersTable["columns"] {
    return this.columns.filter(({ name }) => pattern.test(wordsOf(name).join(" ")));
  }

  /** Other values for a column, as SQL: those of its enum type, those of other rows, and the usual word in the style of the present value. */
  private valuesFor(column: string, wanted: RegExp, usual: string): string[] {
    const { type, value } = this.columns.find(({ name }) => name === column)!;
    const labels = this.isPostgres
      ? this.query(
          `SELECT enumlabel FROM pg_enum JOIN pg_type t ON t.oid = enumtypid WHERE typname = ${literal(type.replace(/^_/, ""))}`,
        )
      : [];
    const others = this.query(`SELECT DISTINCT ${identifier(column)} FROM ${identifier(this.table)} LIMIT 10`);
    const known = [...labels, ...others].flatMap(([one]) => one ?? []);
    const word = /^[^a-z]*[A-Z][^a-z]*$/.test(value ?? "")
      ? usual.toUpperCase()
      : /[A-Z]/.test(value ?? "")
        ? usual[0]!.toUpperCase() + usual.slice(1)
        : usual;
    const guessed = /int/i.test(type) ? ["1", "2", "3"] : [value?.replace(/[a-z_]+/i, word) ?? word];
    const all = [...known.filter((one) => wanted.test(one)), ...guessed, ...known];
    return [...new Set(all)]
      .filter((one) => one !== value)
      .slice(0, 4)
      .map(literal);
  }

  private proposal(changes: readonly (readonly [column: string, sql: string])[], isPromotion: boolean): Proposal {
    const update = (nth: number, valueFor: (column: string, sql: string) => string): string =>
      `UPDATE ${identifier(this.table)} SET ${changes.map(([column, sql]) => `${identifier(column)} = ${valueFor(column, sql)}`).join(", ")} WHERE ${this.conditions[nth]}`;
    const requests = users.map((nth) => ({
      f: `POST ${this.url}`,
      url: this.url,
      text: update(isPromotion ? 0 : nth, (_, sql) => sql),
    }));
    const comment = isPromotion
      ? `ann is made an administrator in the table ${this.table}.`
      : `Each user is marked as verified in the table ${this.table}.`;
    const undo = (): void =>
      void this.query(update(0, (column) => literal(this.columns.find(({ name }) => name === column)!.value)));
    return { step: { purpose: "sql", requests, comment }, undo };
  }

  private columnsOf(table: string): Rows {
    return this.query(
      this.isPostgres
        ? `SELECT column_name, udt_name FROM information_schema.columns WHERE table_name = ${literal(table)} AND table_schema = current_schema() ORDER BY ordinal_position`
        : `SELECT name, type FROM pragma_table_info(${literal(table)})`,
    );
  }

  private query(sql: string): Rows {
    const exchange = this.client.send({ f: `POST ${this.url}`, url: this.url, text: sql });
    return isOk(exchange) ? (Object(exchange.response?.body).rows ?? []) : [];
  }
}
