/** Reads and restores the rows and sequences of a PostgreSQL server, by SQL alone. Only the tables that may have changed are read again. */

import type { Table } from "../../../../check/checkers/instruments.ts";
import { type Contents, maxRows, type Store, tooManyRows } from "../../probe/store.ts";

/** Runs statements as a superuser, and returns the rows of each. Undefined if one fails or has to wait. */
export type Ask = (sql: string) => readonly (readonly (readonly (string | undefined)[])[])[] | undefined;

interface Relation {
  /** As SQL needs it, and as statements report it. */
  readonly quoted: string;
  readonly name: string;
  /** The columns that are not generated. */
  readonly columns: string;
  readonly key: string | undefined;
  readonly isPartition: boolean;
}

/** `literals`: each row as the text of a record, from which it can be inserted again without loss. Undefined for a table that is too large. */
interface Rows {
  readonly table: Table;
  readonly literals: readonly string[] | undefined;
}

interface State extends Contents {
  readonly catalog: string;
  /** By the quoted name. */
  readonly rows: ReadonlyMap<string, Rows>;
  /** The last value of each sequence, by its oid; undefined for one that is unused. */
  readonly sequences: ReadonlyMap<string, string | undefined>;
}

const catalogQuery = `SELECT c.oid::regclass, c.relname,
  (SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) FROM pg_attribute
    WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = ''),
  (SELECT attname FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = indkey[0]
    WHERE indrelid = c.oid AND indisprimary AND indnkeyatts = 1),
  c.relispartition
  FROM pg_class c WHERE c.relkind = 'r' AND c.oid >= 16384 AND c.relpersistence <> 't' ORDER BY c.oid`;
const sequencesQuery = "SELECT seqrelid::oid, pg_sequence_last_value(seqrelid) FROM pg_sequence";
/** A smaller table is written again as a whole, which keeps its rows in their order. */
const smallTable = 200;

const literal = (text: string): string => `'${text.replaceAll("'", "''")}'`;

export class PostgresStore implements Store<State> {
  private readonly ask: Ask;
  private relations: readonly Relation[] | undefined;
  private rows = new Map<string, Rows>();
  private readonly stale = new Set<string>();

  constructor(ask: Ask) {
    this.ask = ask;
  }

  changed(tables?: readonly string[]): void {
    if (tables === undefined) this.relations = undefined;
    else for (const name of tables) this.stale.add(name);
  }

  read(): State | undefined {
    if (this.relations === undefined) {
      this.rows = new Map();
      this.relations = this.ask(catalogQuery)?.[0]?.map(([quoted, name, columns = "", key, isPartition]) => ({
        quoted: quoted!,
        name: name!,
        columns,
        key,
        isPartition: isPartition === "t",
      }));
    }
    const { relations, stale } = this;
    if (relations === undefined) return undefined;
    // A statement names the parent of the partition that it writes.
    const due = relations.filter(
      ({ quoted, name, isPartition }) => !this.rows.has(quoted) || stale.has(name) || (isPartition && stale.size > 0),
    );
    const selects = due.map(({ quoted }) => `SELECT _row::text, to_json(_row) FROM ONLY ${quoted} _row LIMIT ${maxRows + 1}`);
    const [sequences, ...results] = this.ask([sequencesQuery, ...selects].join(";")) ?? [];
    if (sequences === undefined) return undefined;
    stale.clear();
    this.rows = new Map(this.rows);
    for (const [i, { quoted, key }] of due.entries()) {
      const found = results[i]!;
      const table: Table = { kind: "sql", key, rows: found.map(([, json]) => json!) };
      this.rows.set(quoted, { table, literals: found.length > maxRows ? undefined : found.map(([text]) => text!) });
    }
    const tables: Record<string, Table> = {};
    const omitted: Record<string, string> = {};
    for (const { quoted, name } of relations) {
      const { table, literals } = this.rows.get(quoted)!;
      if (literals === undefined) omitted[name] = tooManyRows;
      else tables[Object.hasOwn(tables, name) ? quoted : name] = table;
    }
    const catalog = relations.map(({ quoted, columns }) => `${quoted} ${columns}`).join();
    return { tables, omitted, catalog, rows: this.rows, sequences: new Map(sequences.map(([oid, last]) => [oid!, last])) };
  }

  restore(target: State): boolean {
    const now = this.read();
    if (now?.catalog !== target.catalog) return false;
    // In this role neither triggers nor foreign keys fire.
    const statements = ["SET session_replication_role = replica", "SET synchronous_commit = off"];
    for (const relation of this.relations!) {
      const current = now.rows.get(relation.quoted)!;
      const wanted = target.rows.get(relation.quoted)!;
      if (current === wanted) continue;
      if (current.literals === undefined || wanted.literals === undefined) return false;
      statements.push(...rewrite(relation, current.literals, wanted.literals));
    }
    for (const [oid, last] of target.sequences) {
      if (now.sequences.get(oid) === last) continue;
      statements.push(
        `SELECT setval(seqrelid, ${last ?? "seqstart"}, ${last !== undefined}) FROM pg_sequence WHERE seqrelid = ${oid}`,
      );
    }
    this.rows = new Map(target.rows);
    return statements.length === 2 || this.ask(statements.join(";")) !== undefined;
  }

  /** Each sequence gets a different gap, so that the ids of two tables are not equal by chance. */
  shiftSequences(factor: number): void {
    this.ask(`SELECT setval(seqrelid, coalesce(pg_sequence_last_value(seqrelid), seqstart) + ${100 * factor} * n)
      FROM (SELECT *, row_number() OVER (ORDER BY seqrelid) AS n FROM pg_sequence WHERE seqincrement > 0 AND seqmax > 1000000) AS s`);
  }
}

/** The statements that turn the rows of a table from `current` into `wanted`. */
function rewrite({ quoted, columns }: Relation, current: readonly string[], wanted: readonly string[]): string[] {
  const surplus = new Map<string, number>();
  for (const row of current) surplus.set(row, (surplus.get(row) ?? 0) + 1);
  for (const row of wanted) surplus.set(row, (surplus.get(row) ?? 0) - 1);
  const differing = [...surplus].flatMap(([row, count]) => (count === 0 ? [] : [row]));
  if (differing.length === 0) return [];
  const isSmall = wanted.length <= smallTable;
  const inserted = isSmall ? wanted : wanted.filter((row) => surplus.get(row) !== 0);
  const array = (rows: readonly string[], type: string): string => `ARRAY[${rows.map(literal).join()}]::${type}[]`;
  return [
    `DELETE FROM ONLY ${quoted} _row${isSmall ? "" : ` WHERE _row::text = ANY (${array(differing, "text")})`}`,
    `INSERT INTO ${quoted} (${columns}) OVERRIDING SYSTEM VALUE SELECT ${columns} FROM unnest(${array(inserted, quoted)})`,
  ];
}
