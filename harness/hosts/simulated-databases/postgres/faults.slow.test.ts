/** Which fault loses commits under which setting. SEEDQUAKE_SEEDS=20 runs that many seeds of each, and prints how many lose. */

import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, expect, it } from "vitest";
import { runOnce } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { prepareFile, writeFiles } from "../../nodejs/testing/project.ts";

const project = mkdtempSync(join(tmpdir(), "seedquake-postgres-"));
afterAll(() => rmSync(project, { recursive: true, force: true }));
symlinkSync(resolve("node_modules"), join(project, "node_modules"), "junction");

const app = (options: string): string => `import pg from "pg";
  import { defineApp, postgres } from "seedquake/app";
  export default defineApp({
    roles: { db: postgres(${options}) },
    async operate(op) {
      const db = new pg.Client("postgres://anybody:secret@db/any").on("error", () => {});
      await db.connect();
      await db.query("set synchronous_commit = COMMITS");
      const { rows } = await db.query(op.f === "read" ? "select n from counter" : \`update counter set n = n + \${op.value}\`);
      void db.end();
      return rows[0]?.n;
    },
  });`;

const options = '{ sql: ["./migrations"], setup: "./seed.js", replicas: 1 }';
writeFiles(project, {
  "package.json": '{ "type": "module" }',
  "migrations/9_counter/migration.sql": "create extension hstore;\ncreate table counter(id int);",
  "migrations/10_sum/migration.sql": "alter table counter add n int;",
  "migrations/10_sum/down.sql": "drop table counter;",
  "seed.js":
    'import pg from "pg"; const db = new pg.Pool(); await db.query("insert into counter values (1, 0)"); await db.end();',
  "on.app.js": app(options).replace("COMMITS", "on"),
  // As a hosted database is reached: by its public name, and with TLS.
  "off.app.js": app(options.replace("replicas", 'hosts: ["db.shop.example"], replicas'))
    .replace("COMMITS", "off")
    .replace("@db/any", "@db.shop.example/any?sslmode=verify-full"),
  "replicated.app.js": app(options.replace("replicas", 'settings: { synchronous_standby_names: "*" }, replicas')).replace(
    "COMMITS",
    "on",
  ),
  "wrong.sql": "select 1;\n\nselect 2,\n  nothing;",
  "wrong.app.js": app('{ sql: ["./wrong.sql"] }'),
});

function scenario(name: string, fault: string): string {
  const text = `app: ./${name}.app.js\nclients: 1\nstrategy: random\nworkload: { counter: { operations: 12, within: 300ms } }
faults: [{ ${fault}: db, at: 100ms..250ms, ${fault === "fail-over" ? "for" : "for"}: 50ms }]\n`;
  writeFiles(project, { [`${name}-${fault}.yaml`]: text });
  return join(project, `${name}-${fault}.yaml`);
}

const seeds = Array.from({ length: Number(process.env["SEEDQUAKE_SEEDS"] ?? 5) }, (_, i) => i + 1);

it.each([
  ["kill", "on", false],
  ["kill", "off", true],
  ["power-cut", "on", false],
  ["power-cut", "off", true],
  ["fail-over", "on", true],
  ["fail-over", "replicated", false],
])("%s with synchronous commits %s loses commits: %s", async (fault, commits, loses) => {
  const prepared = await prepareFile(scenario(commits, fault));
  const runs = [];
  for (const seed of seeds) {
    runs.push(await inMacrotask(() => runOnce(prepared, seed)));
    // One loss shows it, unless the losses are being counted.
    if (runs.at(-1)!.violation !== undefined && seeds.length <= 5) break;
  }
  runs.push(await inMacrotask(() => runOnce(prepared, 1)));
  if (seeds.length > 5) console.log(`${fault}, ${commits}: ${runs.slice(1).filter(({ violation }) => violation).length} lose`);
  const violated = new Set(runs.flatMap(({ violation }) => violation?.check ?? []));
  expect([...violated], runs.map(({ violation }) => violation?.sentence).join("\n")).toEqual(loses ? ["linearizable"] : []);
  expect(runs.at(-1)!.digest).toBe(runs[0]!.digest);
});

it("names the line of a migration that fails", async () => {
  await expect(prepareFile(scenario("wrong", "kill"))).rejects.toThrow(
    /wrong\.sql:4: PostgreSQL rejected this statement: column "nothing" does not exist/,
  );
});
