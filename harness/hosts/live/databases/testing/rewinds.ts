/** Random PostgreSQL schemas and writes, and the property that a rewind undoes them. The real server and the simulated one share it. */

import * as fc from "fast-check";
import { expect } from "vitest";
import type { Store } from "../../../common/store.ts";
import type { Ask } from "../../../simulated-databases/postgres/store.ts";

/** Among them are built-in types, keywords, and the aliases that the store uses. */
const names = ["line", "point", "r", "_row", '"order"', `"it's ""odd"""`, "__proto__", "other.line", "other.r"];
/** Each with an expression of the integer `i`. */
const types: readonly (readonly [type: string, value: string])[] = [
  ["text", String.raw`'it''s "(a,b)" \ 😀' || i`],
  ["text", "CASE WHEN i % 2 = 0 THEN '' END"],
  ["float8", "i / 3.0"],
  ["jsonb", "jsonb_build_object('a', i, 'b', null)"],
  ["json", `('{ "a":  ' || i || '}')::json`],
  ["bytea", "int4send(i)"],
  ["int[]", "ARRAY[[i, NULL], [1, 2]]"],
  ["timestamptz", "to_timestamp(i / 7.0)"],
  ["interval", "make_interval(months => -i, secs => i)"],
  ["mood", "'glad'::mood"],
];
const keys = ["serial PRIMARY KEY", "int GENERATED ALWAYS AS IDENTITY", "bigint GENERATED ALWAYS AS IDENTITY (CACHE 5)"];

const table = fc.record({
  name: fc.constantFrom(...names),
  key: fc.constantFrom(...keys),
  column: fc.constantFrom("r", "_row", "line", '"select"'),
  type: fc.constantFrom(...types),
  rows: fc.constantFrom(0, 3, 210),
  start: fc.constantFrom("", "restart", "uncalled", "called"),
});
type Made = typeof table extends fc.Arbitrary<infer Value> ? Value : never;

const literal = (text: string): string => `'${text.replaceAll("'", "''")}'`;
const sequenceOf = ({ name }: Made): string => `pg_get_serial_sequence(${literal(name)}, 'id')`;
const insert = ({ name, column, type }: Made, count: number): string =>
  `INSERT INTO ${name} (${column}) SELECT ${type[1]} FROM generate_series(1, ${count}) i`;

function create(made: Made): string[] {
  const { name, key, column, type, rows, start } = made;
  return [
    `CREATE TABLE ${name} (id ${key}, ${column} ${type[0]}, n int DEFAULT 0, twice int GENERATED ALWAYS AS (2 * n) STORED)`,
    `CREATE TRIGGER log AFTER DELETE ON ${name} FOR EACH ROW EXECUTE FUNCTION log()`,
    insert(made, rows),
    start === "restart" ? `DO $$ BEGIN EXECUTE 'ALTER SEQUENCE ' || ${sequenceOf(made)} || ' RESTART WITH 1000'; END $$` : "",
    start.endsWith("called") ? `SELECT setval(${sequenceOf(made)}, 500, ${start === "called"})` : "",
  ];
}

const writes: readonly ((made: Made, n: number) => string)[] = [
  insert,
  ({ name }, n) => `UPDATE ${name} SET n = n + 1 WHERE id % ${n} = 0`,
  ({ name, column }, n) => `UPDATE ${name} SET ${column} = NULL WHERE id = ${n}`,
  ({ name }, n) => `DELETE FROM ${name} WHERE id <= ${n}`,
  ({ name }) => `BEGIN; TRUNCATE ${name}; COMMIT`,
  (made, n) => `SELECT setval(${sequenceOf(made)}, nextval(${sequenceOf(made)}) + ${10_000 * n}, false)`,
  (made, n) => `BEGIN; ${insert(made, n)}; ROLLBACK`,
  (_, n) => `SELECT setval('free', ${-n}, ${n % 2 === 0})`,
  () => "INSERT INTO empty DEFAULT VALUES",
  () => "CREATE TEMP TABLE IF NOT EXISTS scratch (id serial)",
];

const reset = `DROP SCHEMA IF EXISTS public, other CASCADE; CREATE SCHEMA public; CREATE SCHEMA other; CREATE TYPE mood AS ENUM ('glad');
  CREATE SEQUENCE free INCREMENT -1; CREATE TABLE empty (); CREATE TABLE audit (id serial, what text);
  CREATE FUNCTION log() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO audit (what) VALUES (TG_OP); RETURN NULL; END $$`;

/** Every row and sequence, read without the store. */
function dump(app: Ask): unknown {
  const relations = app(`SELECT oid::regclass, relkind FROM pg_class
    WHERE oid >= 16384 AND relkind IN ('r', 'S') AND relpersistence = 'p' ORDER BY oid`)![0]!;
  const selects = relations.map(([name, kind]) => `SELECT ${kind === "S" ? "last_value, is_called" : "*"} FROM ${name}`);
  return app(selects.join(";"))!.map((rows) => rows.map((row) => JSON.stringify(row)).sort());
}

/** `app` must throw if a statement fails. One store is used throughout, while the schemas are dropped and created. */
export function expectRewinds(app: Ask, store: Store, numRuns: number): void {
  const write = fc.tuple(fc.constantFrom(...writes), fc.nat(), fc.integer({ min: 1, max: 4 }));
  const tables = fc.uniqueArray(table, { minLength: 1, maxLength: 3, selector: ({ name }) => name });
  const tries = fc.array(fc.array(write, { minLength: 1, maxLength: 3 }), { minLength: 4, maxLength: 4 });
  for (const [made, lists] of fc.sample(fc.tuple(tables, tries), { seed: 1, numRuns })) {
    const schema = [reset, ...made.flatMap(create)].join(";");
    app(schema);
    const [before, start] = [dump(app), store.read()!];
    for (const list of lists) {
      const statements = list.map(([make, which, n]) => make(made[which % made.length]!, n));
      for (const statement of statements) app(statement);
      const story = [schema, ...statements].join(";\n");
      expect(store.restore(start), story).toBe(true);
      expect(dump(app), story).toEqual(before);
    }
  }
}

/** Each change is either undone or refused. */
export function expectLimits(app: Ask, store: Store): void {
  app(`${reset}; CREATE MATERIALIZED VIEW totals AS SELECT id FROM audit; CREATE UNIQUE INDEX ON totals (id);
    CREATE TABLE copied (n int); CREATE TRIGGER log AFTER DELETE ON copied FOR EACH ROW EXECUTE FUNCTION log();
    ALTER TABLE copied ENABLE ALWAYS TRIGGER log; CREATE SEQUENCE cached CACHE 10; CREATE SEQUENCE late; ALTER SEQUENCE late RESTART 1000`);
  const start = store.read()!;
  for (let i = 0; i < 2; i++) {
    expect(app("SELECT nextval('cached')")![0]).toEqual([["1"]]);
    store.shiftSequences!(1);
    expect(Number(app("SELECT nextval('late')")![0]![0]![0])).toBeGreaterThan(1100);
    expect(store.restore(start)).toBe(true);
  }
  for (const change of [
    "SELECT lo_from_bytea(77, 'a')",
    "SELECT lo_put(77, 0, 'b')",
    "INSERT INTO audit DEFAULT VALUES; REFRESH MATERIALIZED VIEW CONCURRENTLY totals",
    "REFRESH MATERIALIZED VIEW totals",
    "INSERT INTO copied VALUES (1)",
    "CREATE INDEX ON audit (what)",
    "BEGIN; ALTER TABLE audit ALTER what SET DEFAULT 'a'; COMMIT",
    "ALTER TYPE mood ADD VALUE 'sad'",
    "ALTER SEQUENCE free INCREMENT -2",
    "DROP TABLE empty",
  ]) {
    const before = store.read()!;
    app(change);
    expect(store.restore(before), change).toBe(false);
  }
}
