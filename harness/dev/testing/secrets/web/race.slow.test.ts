/** No output of `race` or `init` has a secret from the environment, a .env file or the command line. */

import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { project } from "../../../../hosts/live/testing/project.ts";
import { forms, secretsFor, watchForLeaks } from "../leaky-project.ts";

const [suite, draft] = [project(), project()];

it("tests that send and store their secrets", async () => {
  const secrets = secretsFor(8, ["PARTNER_API_KEY", "TENANT", "ADMIN_TOKEN", "STRIPE_SK"], true);
  const STRIPE_SK = `sk_live_${secrets.STRIPE_SK}`;
  const packages = join(import.meta.dirname, "../../../../../node_modules");
  const names =
    "pg pg-connection-string pg-int8 pg-pool pg-protocol pg-types pgpass postgres-array postgres-bytea postgres-date postgres-interval split2 xtend";
  for (const name of names.split(" "))
    cpSync(join(packages, name), join(suite.folder, "node_modules", name), { recursive: true });
  suite.write(".env", `TENANT=${secrets.TENANT}`, "TABLE=accounts");
  suite.write(
    "app.test.cjs",
    forms,
    `process.loadEnvFile();
    const { test, before, after } = require("node:test");
    const pool = new (require("pg").Pool)({ connectionString: process.env.DATABASE_URL });
    const secrets = [process.env.PARTNER_API_KEY, process.env.TENANT, process.env.ADMIN_TOKEN, process.env.STRIPE_SK];
    const server = require("node:http").createServer(async (_, response) => {
      const [{ calls }] = (await pool.query("select calls from accounts where keys = $1", [secrets.join(" ")])).rows;
      await pool.query("update accounts set calls = $1, raw = $3 where keys = $2", [calls + 1, secrets.join(" "), Buffer.from(secrets[0])]);
      response.end(JSON.stringify(secrets.map(forms)));
    });
    before(async () => {
      await pool.query("create table accounts (id serial primary key, keys text, raw bytea, calls int)");
      await pool.query("insert into accounts (keys, calls) values ($1, 0)", [secrets.join(" ")]);
      await new Promise((done) => server.listen(0, "127.0.0.1", done));
    });
    after(() => (server.closeAllConnections(), server.close(), pool.end()));
    test("counts a call in accounts of " + process.env.TENANT, async () => {
      console.log(secrets.map(forms));
      const url = "http://127.0.0.1:" + server.address().port + "/calls?key=" + secrets[0];
      await fetch(url, { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify({ secrets }) });
    });`,
  );
  const { PARTNER_API_KEY, ADMIN_TOKEN } = secrets;
  const seedquake = watchForLeaks(suite, secrets, { STRIPE_SK, PARTNER_API_KEY });
  const flags = `--env ADMIN_TOKEN=${ADMIN_TOKEN} --save --baseline known.json --update-baseline`;
  const output = await seedquake(`race ${flags} -- node --test app.test.cjs`, 0);
  for (const shown of ["$PARTNER_API_KEY", "$TENANT", "$ADMIN_TOKEN", "$STRIPE_SK", "lost update in accounts.calls"])
    expect(output).toContain(shown);

  const replay = "replay scenarios/regressions/POST-calls.race.json";
  const other = watchForLeaks(suite, secrets, { STRIPE_SK, PARTNER_API_KEY, ADMIN_TOKEN: "the-real-token" });
  expect(await other(replay, 2)).toContain("set SEEDQUAKE_ADMIN_TOKEN in the environment");
  await watchForLeaks(suite, secrets, { STRIPE_SK, PARTNER_API_KEY, SEEDQUAKE_ADMIN_TOKEN: ADMIN_TOKEN })(replay, 1);
  expect(suite.read("scenarios/regressions/POST-calls.race.json")).toContain("a call in accounts of {{secret:TENANT}}");
  suite.write(".env", "");
  const withoutTenant = watchForLeaks(suite, secrets, { SEEDQUAKE_ADMIN_TOKEN: ADMIN_TOKEN });
  expect(await withoutTenant(replay, 2)).toContain("set TENANT in the environment");
});

it("a command that init copies into an app file", async () => {
  const secrets = secretsFor(9, ["API_KEY", "ADMIN_TOKEN"], true);
  draft.write("requirements.txt", "psycopg");
  const command = `API_KEY=${secrets.API_KEY}\tpython3\tserver.py\t--admin-token\t${secrets.ADMIN_TOKEN}`;
  const output = await watchForLeaks(draft, secrets)(`init --no-trial --command ${command}`, 0);
  for (const name of Object.keys(secrets)) expect(output).toContain(`secret("${name}")`);
});
