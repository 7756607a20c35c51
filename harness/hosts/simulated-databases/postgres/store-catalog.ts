/** What the store of a PostgreSQL database reads from the system catalogs: its tables, its sequences, and whether a definition has changed. */

/** The rows of each statement. NULL is undefined. */
export type Results = readonly (readonly (readonly (string | undefined)[])[])[];

/** Yields SQL for a superuser to run, and is resumed with its results, or with undefined if it has failed or had to wait. */
export type Queries<Value> = Generator<string, Value, Results | undefined>;

export interface Relation {
  /** Always with its schema: as a type, `line` alone is a built-in one. */
  readonly quoted: string;
  readonly name: string;
  /** Its name in a snapshot if an earlier table has the same one. */
  readonly uniqueName: string;
  /** The columns that are not generated. */
  readonly columns: string;
  readonly key: string | undefined;
  readonly isPartition: boolean;
  /** False if it has a trigger or a rule that fires even for replication. */
  readonly isRestorable: boolean;
  /** Changes when its rows may read differently although none was written. */
  readonly layout: string;
}

export interface Sequence {
  readonly quoted: string;
  /** Whether sessions reserve several values at once. */
  readonly isCached: boolean;
}

export interface Catalog {
  readonly relations: readonly Relation[];
  readonly sequences: readonly Sequence[];
  /** The materialized views that can be read. */
  readonly views: readonly string[];
  /** Equal for equal definitions. Temporary objects, statistics and TRUNCATE do not change it. */
  readonly definitions: string;
  /** The value of `catalogVersion` before it was read. */
  readonly version: string;
}

export const literal = (text: string): string => `'${text.replaceAll("'", "''")}'`;

/** An expression that changes with the rows: every insert and update gives a row a new xmin, and every delete changes the count. */
export const versionOf = (rows: string): string =>
  `(SELECT count(*) || ' ' || coalesce(sum(xmin::text::bigint), 0) FROM ${rows})`;

const isLasting = (relation: string): string => `${relation} NOT IN (SELECT oid FROM pg_class WHERE relpersistence = 't')`;
/** For each system catalog: its indexed oid, the columns that define an object, and which rows count. */
const catalogs: Readonly<Record<string, readonly [oid: string, columns: string, condition?: string]>> = {
  pg_class: [
    "oid",
    `oid, relname, relnamespace, relowner, relacl, reloptions, relrowsecurity, relforcerowsecurity, relispartition,
      CASE relkind WHEN 'm' THEN relfilenode END`,
    "relpersistence <> 't'",
  ],
  pg_attribute: ["attrelid", "attrelid, attname, atttypid, atttypmod, attnotnull, attidentity, attacl", isLasting("attrelid")],
  pg_attrdef: ["oid", "adrelid, adnum, adbin", isLasting("adrelid")],
  pg_constraint: ["oid", "c.*", isLasting("conrelid")],
  pg_trigger: ["oid", "c.*", isLasting("tgrelid")],
  pg_rewrite: ["oid", "c.*", isLasting("ev_class")],
  pg_sequence: ["seqrelid", "c.*", isLasting("seqrelid")],
  pg_policy: ["oid", "c.*"],
  pg_proc: ["oid", "c.*"],
  pg_enum: ["oid", "c.*"],
  pg_type: ["oid", "c.*", "typtype IN ('d', 'e', 'r')"],
  pg_namespace: ["oid", "c.*", "nspname !~ '^pg_'"],
  pg_description: ["objoid", "c.*"],
  pg_authid: ["oid", "oid, rolname", "rolname !~ '^seedquake_'"],
};
export const catalogNames = Object.keys(catalogs);
const firstUserOid = 16_384;

/** An expression that changes with every statement that changes a definition, whoever sent it. */
export const catalogVersion = Object.entries(catalogs)
  .map(([name, [oid]]) => versionOf(`${name} WHERE ${oid} >= ${firstUserOid}`))
  .join(" || ' ' || ");

const hashes = Object.entries(catalogs).map(
  ([name, [oid, columns, condition = "true"]]) =>
    `(SELECT sum(hashtextextended(ROW(${columns})::text, 0)) FROM ${name} c WHERE ${oid} >= ${firstUserOid} AND ${condition})`,
);
const quoted = "relnamespace::regnamespace || '.' || quote_ident(relname)";
const ofUser = `c.oid >= ${firstUserOid} AND relpersistence <> 't'`;
const catalogQuery = `SELECT ${catalogVersion}, ROW(${hashes.join()})::text;
  SELECT ${quoted}, relname, c.oid::regclass,
    (SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) FROM pg_attribute
      WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = ''),
    (SELECT attname FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = indkey[0]
      WHERE indrelid = c.oid AND indisprimary AND indnkeyatts = 1),
    relispartition,
    EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgenabled IN ('A', 'R'))
      OR EXISTS (SELECT FROM pg_rewrite WHERE ev_class = c.oid AND ev_enabled IN ('A', 'R')),
    relfilenode || ' ' || ${versionOf("pg_attribute WHERE attrelid = c.oid")} || ' ' || ${versionOf("pg_enum")}
    FROM pg_class c WHERE relkind = 'r' AND ${ofUser} ORDER BY c.oid;
  SELECT ${quoted}, seqcache > 1 FROM pg_class c JOIN pg_sequence ON seqrelid = c.oid WHERE ${ofUser} ORDER BY c.oid;
  SELECT ${quoted} FROM pg_class c WHERE relkind = 'm' AND relispopulated AND ${ofUser} ORDER BY c.oid`;

/** Undefined if the server cannot be read. */
export function* readCatalog(): Queries<Catalog | undefined> {
  const [summary, tables, sequences, views] = (yield catalogQuery) ?? [];
  if (views === undefined) return undefined;
  return {
    version: summary![0]![0]!,
    definitions: summary![0]![1]!,
    relations: tables!.map(([quoted, name, uniqueName, columns = "", key, isPartition, firesAlways, layout]) => ({
      quoted: quoted!,
      name: name!,
      uniqueName: uniqueName!,
      columns,
      key,
      isPartition: isPartition === "t",
      isRestorable: firesAlways === "f",
      layout: `${layout} ${key}`,
    })),
    sequences: sequences!.map(([quoted, isCached]) => ({ quoted: quoted!, isCached: isCached === "t" })),
    views: views.map(([quoted]) => quoted!),
  };
}
