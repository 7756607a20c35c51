/** Reads the schema of a MariaDB server, and derives from it the tables that a statement may read and write. */

import { createHash } from "node:crypto";
import { identifierOf, scan } from "../../../simulated-databases/sql-scanner.ts";
import type { Query } from "./client.ts";

export interface Column {
  readonly name: string;
  /** Without its length: "varchar". */
  readonly type: string;
  readonly isAutoIncrement: boolean;
}

export interface Relation {
  /** With its database, as SQL needs it. */
  readonly quoted: string;
  /** As in a snapshot: with its database only if another table has the same name. */
  readonly name: string;
  /** Those that are not generated. */
  readonly columns: readonly Column[];
  readonly key: string | undefined;
  /** Whether the server keeps the history of its rows, which cannot be restored. */
  readonly isVersioned: boolean;
}

export interface Trigger {
  /** These three are quoted. */
  readonly quoted: string;
  readonly schema: string;
  readonly table: string;
  readonly sqlMode: string;
  /** Its CREATE statement. */
  readonly definition: string;
}

export interface MysqlCatalog {
  readonly relations: readonly Relation[];
  /** Quoted, with their databases. */
  readonly sequences: readonly string[];
  /** Equal for equal tables, indexes, constraints, triggers, views, routines and events. */
  readonly digest: string;
  /** In the order in which they fire. */
  readonly triggers: readonly Trigger[];
  /** By a name in lower case: the text of the view or routine, and the tables and trigger bodies that a write to the table may reach. */
  readonly bodies: ReadonlyMap<string, string>;
  readonly effects: ReadonlyMap<string, string>;
}

export const userSchemas = "NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')";
export const quote = (name: string): string => `\`${name.replaceAll("`", "``")}\``;

const catalogQuery = `SELECT table_schema, table_name, table_type FROM information_schema.tables
    WHERE table_schema ${userSchemas} AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED', 'SEQUENCE') ORDER BY 1, 2;
  SELECT table_schema, table_name, column_name, data_type, column_key, extra, column_type, column_default, is_nullable
    FROM information_schema.columns
    WHERE table_schema ${userSchemas} AND is_generated = 'NEVER' ORDER BY ordinal_position;
  SELECT trigger_schema, trigger_name, event_object_table, sql_mode, action_timing, event_manipulation, action_statement
    FROM information_schema.triggers WHERE trigger_schema ${userSchemas} ORDER BY action_order, 1, 2;
  SELECT referenced_table_name, table_name FROM information_schema.referential_constraints
    WHERE constraint_schema ${userSchemas} AND (delete_rule IN ('CASCADE', 'SET NULL') OR update_rule IN ('CASCADE', 'SET NULL'));
  SELECT table_name, view_definition FROM information_schema.views WHERE table_schema ${userSchemas};
  SELECT routine_name, routine_definition FROM information_schema.routines WHERE routine_schema ${userSchemas};
  SELECT table_name, index_name, column_name, non_unique FROM information_schema.statistics WHERE table_schema ${userSchemas};
  SELECT table_name, constraint_name FROM information_schema.table_constraints WHERE table_schema ${userSchemas};
  SELECT name, body FROM mysql.event`;

/** @throws the server's error */
export async function readCatalog(query: Query): Promise<MysqlCatalog> {
  const results = (await query(catalogQuery)).map((rows) => rows.map((row) => row.map(String)));
  const [listed = [], columns = [], triggers = [], cascades = [], views = [], routines = []] = results;
  const tables = listed.filter(([, , type]) => type !== "SEQUENCE");
  const quotedOf = ([schema, name]: readonly string[]): string => `${quote(schema!)}.${quote(name!)}`;
  const columnsOf = new Map<string, string[][]>(tables.map((table) => [quotedOf(table), []]));
  for (const column of columns) columnsOf.get(quotedOf(column))?.push(column);
  const relations = tables.map((table): Relation => {
    const [schema, name, type] = table;
    const own = columnsOf.get(quotedOf(table))!;
    const keys = own.filter((column) => column[4] === "PRI");
    return {
      quoted: quotedOf(table),
      name: tables.filter((other) => other[1] === name).length === 1 ? name! : `${schema}.${name}`,
      columns: own.map(([, , column, type, , extra]) => ({
        name: column!,
        type: type!,
        isAutoIncrement: extra!.includes("auto_increment"),
      })),
      key: keys.length === 1 ? keys[0]![2] : undefined,
      isVersioned: type === "SYSTEM VERSIONED",
    };
  });
  return {
    relations,
    sequences: listed.filter(([, , type]) => type === "SEQUENCE").map(quotedOf),
    digest: createHash("sha256")
      .update(JSON.stringify(results.map((rows) => rows.map(String).sort())))
      .digest("hex"),
    triggers: triggers.map(([schema, name, table, sqlMode, timing, event, body]) => ({
      quoted: `${quote(schema!)}.${quote(name!)}`,
      schema: quote(schema!),
      table: `${quote(schema!)}.${quote(table!)}`,
      sqlMode: sqlMode!,
      definition: `CREATE TRIGGER ${quote(name!)} ${timing} ${event} ON ${quote(table!)} FOR EACH ROW ${body}`,
    })),
    bodies: textsByName([...views, ...routines]),
    effects: textsByName([
      ...cascades.map(([parent, child]) => [parent!, quote(child!)]),
      ...triggers.map((row) => [row[2]!, row[6]!]),
    ]),
  };
}

function textsByName(pairs: readonly (readonly string[])[]): Map<string, string> {
  const texts = new Map<string, string>();
  for (const [name, text] of pairs) texts.set(name!.toLowerCase(), `${texts.get(name!.toLowerCase()) ?? ""}\n${text}`);
  return texts;
}

const writingVerbs = ["insert", "update", "delete", "replace", "truncate", "load"];

/**
 * The tables that a statement names, directly or through views and routines. If it writes or locks rows, it may write any of them, and those that their
 * cascades and triggers reach. The search uses this to choose schedules, so a table too many only costs time.
 */
export function tablesOf(sql: string, { relations, bodies, effects }: MysqlCatalog): { reads: string[]; writes: string[] } {
  const words = new Set<string>();
  const known = new Set([
    "select",
    ...writingVerbs,
    ...relations.flatMap(({ name }) => [name.toLowerCase(), ...name.toLowerCase().split(".")]),
  ]);
  const add = (text = ""): void =>
    scan(text, "mysql", (kind, start, end) => {
      const word = identifierOf(text, kind, start, end).toLowerCase();
      if (known.has(word) || bodies.has(word)) words.add(word);
    });
  const named = (): string[] =>
    relations
      .map(({ name }) => name)
      .filter((name) => words.has(name.toLowerCase()) || words.has(name.toLowerCase().split(".")[1]!));
  add(sql);
  for (const word of words) add(bodies.get(word));
  const reads = named();
  const selects = words.has("select");
  if (!writingVerbs.some((verb) => words.has(verb))) return { reads, writes: [] };
  for (const word of words) add(`${effects.get(word) ?? ""}\n${bodies.get(word) ?? ""}`);
  return { reads: selects ? reads : [], writes: named() };
}
