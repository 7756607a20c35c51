/** The same migrations and the same connection string on the simulated server and on an installed one. */

import { existsSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, it } from "vitest";
import { project } from "../../live/testing/project.ts";

const { folder, write, run } = project();
symlinkSync(resolve("node_modules"), join(folder, "node_modules"), "junction");

write(
  "db/1_dump.sql",
  "--\n-- PostgreSQL database dump\n--",
  "SET transaction_timeout = 0;",
  "ALTER TABLE ONLY public.counter DROP CONSTRAINT counter_pkey;",
  "DROP DATABASE till;",
  "CREATE DATABASE till WITH TEMPLATE = template0;",
  "ALTER DATABASE till OWNER TO admin;",
  "\\connect till",
  "SELECT pg_catalog.set_config('search_path', '', false);",
  "CREATE TABLE public.counter (n integer);",
  'ALTER TABLE public.counter OWNER TO "Table Owner";',
  "COPY public.counter (n) FROM stdin;\n5\n\\.",
  "GRANT SELECT ON TABLE public.counter TO clerk, auditor;",
);
write(
  "db/2_count_down.sql",
  "-- Up",
  "CREATE EXTENSION pgcrypto;",
  "LOCK TABLE counter;",
  "SELECT 'CREATE DATABASE till' WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = 'till')\\gexec",
  "SELECT 'UPDATE counter SET n = n - ' || (length(digest('', 'md5')) - 11) \\gexec",
  "-- Down",
  "DROP TABLE counter;",
);
const scenario = (name: string, sql: string): string => {
  write(
    `${name}.app.js`,
    'import pg from "pg";',
    'import { defineApp, postgres } from "seedquake/app";',
    `export default defineApp({ roles: { db: postgres({ sql: ["${sql}"] }) }, timeoutMs: 20000, async operate(op) {`,
    '  const db = new pg.Client("postgres://clerk@db/till?sslmode=require").on("error", () => {});',
    "  await db.connect();",
    '  const { rows } = await db.query(op.f === "read" ? "select n from counter" : "update counter set n = n + " + op.value);',
    "  void db.end();",
    "  return rows[0]?.n;",
    "} });",
  );
  const rest = ["clients: 1", "workload: { counter: { operations: 6, within: 200ms } }", "require: { answered: 15% }"];
  return write(`${name}.yaml`, `app: ./${name}.app.js`, ...rest, "settle: 30s", "strategy: random", "runs: 1");
};

it.for([{ flags: [] }, { flags: ["--live"] }])(
  "a dump with owners and a migration apply, with the flags $flags",
  async ({ flags }, { skip }) => {
    skip(flags.length > 0 && !existsSync("/usr/lib/postgresql"));
    expect(await run(scenario("till", "./db"), ...flags, "--shrink", "none")).toEqual({
      status: 0,
      said: expect.stringMatching(
        /applied 2 files from \.\/db: 1_dump\.sql, 2_count_down\.sql; .*the down section of 2_count_down/,
      ),
    });
  },
);

it("an extension that is not available comes with advice", async () => {
  write("vector.sql", "select 1;", "create extension vector;");
  expect((await run(scenario("vector", "./vector.sql"))).said).toMatch(/vector\.sql:2: .*npm install .*pglite-pgvector/);
});
