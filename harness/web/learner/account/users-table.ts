/** Proposes SQL that marks the test users as verified, or the first of them as an administrator. */

import type { HttpRequest } from "../../../hosts/common/api-client/http.ts";
import { wordsOf } from "../../../text/data.ts";
import { nounOf } from "../../races/names.ts";
import type { Client, Exchange } from "../client.ts";
import { Database, identifier, literal } from "../database.ts";
import { leavesOf } from "../pool.ts";
import { type LoginStep, users } from "./login.ts";

export interface Proposal {
  readonly step: LoginStep;
  /** Reverts the change for the first user. */
  undo(): void;
}

export type UserRecords = Pick<UsersTable, "verifications" | "promotions" | "roleAssignments">;

/** The fields that are worth changing, by the words of their names. */
export const userFields = {
  verified: /\b(?:verified|confirmed|activated|approved|active|enabled)(?: at| on)?$/,
  state: /\b(?:status|state)(?: id)?$/,
  admin: /\b(?:admin|superadmin|superuser|staff)$/,
  role: /\b(?:roles?|type|level)(?: id)?$/,
};
/** The words of a denial that cannot be the role that it requires. */
const denialWords =
  /^(?:only|for|the|this|you|are|not|can|may|must|have|roles?|require[sd]?|access|denied|allowed|forbidden|(?:un)?authori[sz]ed|insufficient|permissions?|resource)$/i;

export const rolesNamedIn = (denials: readonly string[]): string[] =>
  denials.flatMap((message) => message.match(/[a-z][\w-]{2,}/gi) ?? []).filter((word) => !denialWords.test(word));

export class UsersTable {
  private readonly database: Database;
  private table = "";
  private columns: readonly { readonly name: string; readonly type: string; readonly value: string | null }[] = [];
  /** The condition for each user's row. */
  private conditions: readonly string[] = [];

  /** Finds the row that a sign-up of the first user has written. */
  constructor(client: Client, signUp: LoginStep, { changed, statements }: Exchange) {
    this.database = new Database(client);
    const sent = signUp.requests.map(({ body, form }) => leavesOf(body ?? form).map(([, value]) => String(value)));
    for (const table of changed.filter((one) =>
      statements.some(({ language, writes }) => language === "sql" && writes?.includes(one)),
    )) {
      const columns = this.database.columnsOf(table);
      const rows = this.database.query(`SELECT ${columns.map(({ name }) => identifier(name))} FROM ${identifier(table)}`);
      const at = sent[0]!.findIndex((value, i) => value !== sent[1]![i] && rows.some((row) => row.includes(value)));
      const row = rows.find((one) => one.includes(sent[0]![at] ?? "\0"));
      if (row === undefined || columns.length <= this.columns.length) continue;
      this.table = table;
      this.columns = columns.map((column, i) => ({ ...column, value: row[i] ?? null }));
      this.conditions = users.map(
        (nth) => `${identifier(columns[row.indexOf(sent[0]![at]!)]!.name)} = ${literal(sent[nth]![at]!)}`,
      );
    }
  }

  verifications(): Proposal[] {
    const flags = this.matching(userFields.verified).flatMap(({ name, type, value }) => {
      const isTime = /time|date/i.test(type) || /(?:_at|At|_on)$/.test(name);
      return /^(?:f|0|false)$/.test(value ?? "f")
        ? [[name, isTime && !/int/i.test(type) ? "CURRENT_TIMESTAMP" : "'1'"] as const]
        : [];
    });
    const states = this.matching(userFields.state).flatMap(({ name }) =>
      this.valuesFor(name, /^(?:active|verified|confirmed|approved)$/i, "active").map((value) => [
        ...flags,
        [name, value] as const,
      ]),
    );
    return [...(flags.length > 0 ? [flags] : []), ...states].map((changes) => this.proposal(changes, false));
  }

  promotions(): Proposal[] {
    const flags = this.matching(userFields.admin).map(({ name }) => [name, "'1'"] as const);
    const roles = this.matching(userFields.role).flatMap(({ name }) =>
      this.valuesFor(name, /admin|owner|root|manager/i, "admin").map((value) => [[name, value] as const]),
    );
    return [...(flags.length > 0 ? [flags] : []), ...roles]
      .map((changes) => this.proposal(changes, true))
      .concat(this.memberships());
  }

  /** Steps that give each user another role: a value that the column allows or that another row has, or else a word of the `denials`. */
  roleAssignments(
    denials: readonly string[],
  ): { readonly role: string; readonly step: LoginStep; readonly description: string }[] {
    const table = identifier(this.table);
    const words = rolesNamedIn(denials);
    return this.matching(userFields.role).flatMap((column) => {
      const name = identifier(column.name);
      const allowed = this.database.allowedIn(this.table, column);
      const stored = this.database.values(`SELECT DISTINCT ${name} FROM ${table} ORDER BY 1 LIMIT 10`);
      const mentioned = words.flatMap((word) => [
        /[a-z]/.test(column.value ?? "a") ? nounOf(word) : nounOf(word).toUpperCase(),
        word,
      ]);
      return [...new Set(allowed.length > 0 ? allowed : [...stored, ...mentioned])]
        .filter((role) => role !== column.value)
        .map((role) => {
          const requests = this.conditions.map((where) =>
            this.request(`UPDATE ${table} SET ${name} = ${literal(role)} WHERE ${where}`),
          );
          const description = `gets the ${column.name} ${role} in the table ${this.table}`;
          return { role, step: { purpose: "sql" as const, requests }, description };
        });
    });
  }

  /** For roles that a table of their own joins to users. */
  private memberships(): Proposal[] {
    const { database } = this;
    const noun = nounOf(wordsOf(this.table)[0] ?? "");
    const tables = this.table === "" ? [] : database.tables().filter((table) => /role/i.test(table));
    const roles = tables.find((table) => /^roles?(?: entity)?$/.test(wordsOf(table).join(" ")));
    const rows = roles === undefined ? [] : database.query(`SELECT id, r.* FROM ${identifier(roles)} r LIMIT 50`);
    const admins = rows.filter((row) => row.some((value) => /admin/i.test(value ?? ""))).map(([id]) => id ?? null);
    return tables.flatMap((table) => {
      const names = table === roles ? [] : database.columnsOf(table).map(({ name }) => name);
      // Prisma names the columns A and B, in the alphabetical order of their models.
      const [user, role] =
        String(names) === "A,B"
          ? noun < "role"
            ? names
            : names.toReversed()
          : [noun, "role"].map((word) => names.find((name) => name.toLowerCase().startsWith(word)));
      if (user === undefined || role === undefined) return [];
      const times = names.filter((name) => /^(?:created|updated)_?at$/i.test(name));
      const ann = `FROM ${identifier(this.table)} WHERE ${this.conditions[0]}`;
      return (roles === undefined ? ["admin", "ADMIN"] : admins.slice(0, 2)).map((value): Proposal => {
        const values = [`(SELECT id ${ann})`, literal(value), ...times.map(() => "CURRENT_TIMESTAMP")];
        const insert = `INSERT INTO ${identifier(table)} (${[user, role, ...times].map(identifier).join(", ")}) VALUES (${values.join(", ")})`;
        const remove = `DELETE FROM ${identifier(table)} WHERE ${identifier(user)} = ${values[0]} AND ${identifier(role)} = ${values[1]}`;
        const requests = users.map((nth) => this.request(nth === 0 ? insert : "SELECT 1"));
        const comment = `ann is made an administrator in the table ${table}.`;
        return { step: { purpose: "sql", requests, comment }, undo: () => void database.query(remove) };
      });
    });
  }

  private request(text: string): HttpRequest {
    return { f: `POST ${this.database.url}`, url: this.database.url, text };
  }

  private matching(pattern: RegExp): UsersTable["columns"] {
    return this.columns.filter(({ name }) => pattern.test(wordsOf(name).join(" ")));
  }

  /** Other values for a column, as SQL: those of its enum type, those of other rows, and the usual word in the style of the current value. */
  private valuesFor(column: string, wanted: RegExp, usual: string): string[] {
    const { type, value } = this.columns.find(({ name }) => name === column)!;
    const others = this.database.values(`SELECT DISTINCT ${identifier(column)} FROM ${identifier(this.table)} LIMIT 10`);
    const known = [...this.database.allowedIn(this.table, { name: column, type }), ...others];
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
    const requests = users.map((nth) => this.request(update(isPromotion ? 0 : nth, (_, sql) => sql)));
    const comment = isPromotion
      ? `ann is made an administrator in the table ${this.table}.`
      : `Each user is marked as verified in the table ${this.table}.`;
    const undo = (): void =>
      void this.database.query(update(0, (column) => literal(this.columns.find(({ name }) => name === column)!.value)));
    return { step: { purpose: "sql", requests, comment }, undo };
  }
}
