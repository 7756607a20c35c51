/** Extensions that an app creates while it runs, although its role does not list them. */

import { symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, it } from "vitest";
import { project } from "../../live/testing/project.ts";

const { folder, write, run } = project();
symlinkSync(resolve("node_modules"), join(folder, "node_modules"), "junction");

/** `sql` is a JavaScript expression. */
function scenario(name: string, sql: string): string {
  write(
    `${name}.js`,
    'import http from "node:http";',
    'import pg from "pg";',
    `await new pg.Pool({ connectionString: "postgres://u:p@db/app" }).query(${sql});`,
    "http.createServer((req, res) => res.end()).listen(3000);",
  );
  write(
    `${name}.app.js`,
    'import { defineApp, postgres } from "seedquake/app";',
    `export default defineApp({ roles: { db: postgres(), api: { entry: "./${name}.js" } },`,
    '  operate: async (op) => (await fetch("http://api:3000/"), op.value) });',
  );
  return write(`${name}.yaml`, `app: ./${name}.app.js`, "workload: { echo: { operations: 3, within: 1s } }", "runs: 1");
}

it("one that the code names is loaded, with those that it requires", async () => {
  const sql = JSON.stringify('CREATE EXTENSION IF NOT EXISTS\n"earthdistance" CASCADE; select ll_to_earth(1, 2)');
  expect(await run(scenario("named", sql))).toMatchObject({ status: 0 });
});

it("one whose name is computed is not a violation, and the message says what to add", async () => {
  const { status, said } = await run(scenario("computed", '["create extension", "hstore"].join(" ")'));
  expect([status, said]).toEqual([3, expect.stringContaining('postgres({ extensions: ["hstore"] })')]);
});
