/** Reads and restores the rows and sequences of a PostgreSQL database, by SQL alone. Only the tables that may have changed are read again. */

import type { Table } from "../../../check/checkers/instruments.ts";
import { type Contents, maxRows, tooManyRows } from "../../common/store.ts";
import { type Catalog, catalogVersion, literal, type Queries, type Relation, readCatalog, versionOf } from "./store-catalog.ts";
import { fixedRelationsOf, type Status, type StatusCache, valueOfSequence } from "./store-status.ts";

/** `literals`: each row as the text of a record, from which it can be inserted again without loss. Undefined for a table that is too large. */
interface Rows {
  readonly table: Table;
  readonly literals: readonly string[] | undefined;
  /** When it was read, if the store polls. It shows whether a table that is too large has changed. */
  readonly version: string | undefined;
}

export interface State extends Contents, Pick<Status, "fixed" | "sequences"> {
  /** By the quoted name. */
  readonly rows: ReadonlyMap<string, Rows>;
}

/** The rows that a table had when it was last read or restored. */
interface Known {
  readonly rows: Rows;
  readonly layout: string;
  readonly version: string | undefined;
}

/** A smaller table is written again as a whole, which keeps its rows in their order. */
const smallTable = 200;

/** The schema may change at any time. A state cannot be restored after a change of a definition, a large object or a materialized view. */
export class StoreQueries {
  statusCache: StatusCache | undefined;
  private readonly polls: boolean;
  private readonly isBorrowed: boolean;
  private statusQuery = "EXECUTE status";
  private catalog: Catalog | undefined;
  private known = new Map<string, Known>();
  private readonly stale = new Set<string>();

  /**
   * With `polls`, it finds the changed tables by the transaction ids of their rows. Otherwise `changed` must name them. With `isBorrowed`,
   * the session is someone else's and in a transaction, so nothing is prepared and every table is read each time.
   */
  constructor(polls: boolean, isBorrowed = false) {
    this.isBorrowed = isBorrowed;
    this.polls = polls;
  }

  changed(tables?: readonly string[]): void {
    if (tables === undefined) this.known.clear();
    else for (const name of tables) this.stale.add(name);
  }

  *read(): Queries<State | undefined> {
    const status = yield* this.status();
    if (status === undefined) return undefined;
    const { relations } = this.catalog!;
    const { stale } = this;
    const due = relations.filter(({ quoted, name, isPartition, layout }, i) => {
      const known = this.known.get(quoted);
      // A statement names the parent of the partition that it writes.
      const isNamed = stale.has(name) || (isPartition && stale.size > 0);
      return known?.layout !== layout || known.version !== status.versions[i] || isNamed || this.isBorrowed;
    });
    if (!(yield* this.readRows(due))) return undefined;
    stale.clear();
    const tables: Record<string, Table> = Object.create(null);
    const omitted: Record<string, string> = {};
    const rows = new Map(relations.map(({ quoted }) => [quoted, this.known.get(quoted)!.rows]));
    for (const { quoted, name, uniqueName } of relations) {
      const { table, literals } = rows.get(quoted)!;
      if (literals === undefined) omitted[name] = tooManyRows;
      else tables[[name, uniqueName].find((one) => !(one in tables)) ?? quoted] = table;
    }
    return { tables, omitted, rows, fixed: status.fixed, sequences: status.sequences };
  }

  *restore(target: State): Queries<boolean> {
    const now = yield* this.read();
    if (now?.fixed !== target.fixed) return false;
    const { relations, sequences } = this.catalog!;
    const statements: string[] = [];
    const rewritten: Relation[] = [];
    for (const relation of relations) {
      const current = now.rows.get(relation.quoted)!;
      const wanted = target.rows.get(relation.quoted)!;
      if (
        current === wanted ||
        (wanted.literals === undefined && wanted.version !== undefined && wanted.version === current.version)
      )
        continue;
      if (current.literals === undefined || wanted.literals === undefined) return false;
      const own = rewrite(relation, current.literals, wanted.literals);
      if (own.length === 0) continue;
      if (!relation.isRestorable) return false;
      statements.push(...own);
      rewritten.push(relation);
    }
    for (const [i, { quoted, isCached }] of sequences.entries()) {
      // Only this makes other sessions discard the values that they have reserved.
      if (isCached) statements.push(`ALTER SEQUENCE ${quoted} RESTART`);
      if (isCached || now.sequences[i] !== target.sequences[i])
        statements.push(`SELECT setval(${literal(quoted)}, ${target.sequences[i]})`);
    }
    // In this role neither triggers nor foreign keys fire.
    const settings = ["SET LOCAL session_replication_role = replica", "SET synchronous_commit = off"];
    const results = statements.length === 0 ? [] : yield this.withVersions([...settings, ...statements], rewritten);
    if (results === undefined) return false;
    const versions = results[settings.length + statements.length] ?? [];
    for (const [i, { quoted }] of rewritten.entries())
      this.known.set(quoted, { ...this.known.get(quoted)!, version: versions[i]?.[0] });
    for (const [quoted, rows] of target.rows) this.known.set(quoted, { ...this.known.get(quoted)!, rows });
    return true;
  }

  /** Each sequence gets a different gap, so that the ids of two tables are not equal by chance. */
  *shiftSequences(factor: number): Queries<void> {
    const status = yield* this.status();
    if (status === undefined || status.sequences.length === 0) return;
    const values = this.catalog!.sequences.map(({ quoted }, i) => `(${literal(quoted)}::regclass, ${status.sequences[i]})`);
    yield `SELECT setval(seqrelid, last + ${100 * factor} * n) FROM (SELECT *, row_number() OVER (ORDER BY seqrelid) AS n
      FROM pg_sequence JOIN (VALUES ${values.join()}) AS now (id, last, is_called) ON id = seqrelid
      WHERE seqincrement > 0 AND seqmax > 1000000) AS s WHERE last <= seqmax - ${100 * factor} * n`;
  }

  private *status(): Queries<Status | undefined> {
    const { statusCache } = this;
    const cached = statusCache && (yield* statusCache.get());
    if (cached !== undefined) return cached;
    const status = (yield* this.readStatus()) ?? ((yield* this.prepareStatus()) ? yield* this.readStatus() : undefined);
    if (status !== undefined && statusCache !== undefined) yield* statusCache.set(status, this.catalog!);
    return status;
  }

  /** Reads the catalog, and prepares the query of `readStatus`, which takes longer to plan than to execute. */
  private *prepareStatus(): Queries<boolean> {
    const catalog = yield* readCatalog();
    this.catalog = undefined;
    if (catalog === undefined) return false;
    const values = [
      catalogVersion,
      fixedRelationsOf(catalog).map(versionOf).join(" || ' ' || "),
      ...catalog.sequences.map(valueOfSequence),
      ...(this.polls ? catalog.relations : []).map(({ quoted }) => versionOf(`ONLY ${quoted}`)),
    ];
    const select = `SELECT unnest(ARRAY[${values.join()}])`;
    if (this.isBorrowed) this.statusQuery = select;
    else if ((yield `DEALLOCATE ALL; PREPARE status AS ${select}`) === undefined) return false;
    this.catalog = catalog;
    const names = new Set(catalog.relations.map(({ quoted }) => quoted));
    this.known = new Map([...this.known].filter(([quoted]) => names.has(quoted)));
    return true;
  }

  /** Undefined if the catalog has changed, the connection is a new one, or the server cannot be read. */
  private *readStatus(): Queries<Status | undefined> {
    const { catalog } = this;
    if (catalog === undefined) return undefined;
    const [version, contents, ...values] = (yield this.statusQuery)?.[0]?.map(([value]) => value!) ?? [];
    if (version !== catalog.version) return undefined;
    const count = catalog.sequences.length;
    return { fixed: `${catalog.definitions} ${contents}`, sequences: values.slice(0, count), versions: values.slice(count) };
  }

  private *readRows(due: readonly Relation[]): Queries<boolean> {
    if (due.length === 0) return true;
    // A column may have any name, and only `r.*` always means the row.
    const selects = due.map(({ quoted }) => `SELECT ROW(r.*)::text, to_json(r.*) FROM ONLY ${quoted} r LIMIT ${maxRows + 1}`);
    const isolation = this.isBorrowed ? [] : ["SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"];
    const results = (yield this.withVersions([...isolation, ...selects], due))?.slice(isolation.length);
    if (results === undefined) return false;
    for (const [i, { quoted, key, layout }] of due.entries()) {
      const found = results[i]!;
      const isLarge = found.length > maxRows;
      const table: Table = { kind: "sql", key, rows: isLarge ? [] : found.map(([, json]) => json!) };
      const version = results[due.length]?.[i]?.[0];
      const rows = { table, literals: isLarge ? undefined : found.map(([text]) => text!), version };
      this.known.set(quoted, { rows, layout, version });
    }
    return true;
  }

  /** Joins the statements. If the store polls, one more returns the versions of these tables, in the same transaction. */
  private withVersions(statements: readonly string[], relations: readonly Relation[]): string {
    const versions = this.polls ? relations.map(({ quoted }) => versionOf(`ONLY ${quoted}`)) : [];
    return [...statements, ...(versions.length > 0 ? [`SELECT unnest(ARRAY[${versions.join()}])`] : [])].join(";");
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
  const into = columns === "" ? quoted : `${quoted} (${columns}) OVERRIDING SYSTEM VALUE`;
  return [
    `DELETE FROM ONLY ${quoted} r${isSmall ? "" : ` WHERE ROW(r.*)::text = ANY (${array(differing, "text")})`}`,
    `INSERT INTO ${into} SELECT ${columns} FROM unnest(${array(inserted, quoted)})`,
  ];
}
