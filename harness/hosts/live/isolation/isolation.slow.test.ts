/** Live runs of a project whose own configuration names the developer's database, for which this test starts a stand-in. */

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { postgresClient } from "../databases/postgres/client.ts";
import { lacks, lacksIsolation, startServer } from "../databases/testing/servers.ts";
import { realPostgres } from "../supervisor/services.ts";
import { project } from "../testing/project.ts";

const { write, run, read, leftOver } = project();
const python = ["/usr/bin/python3", "python3"].find((name) => spawnSync(name, ["-c", "import psycopg"]).status === 0);
if (python === undefined) console.warn("skipped: Python lacks psycopg; run: sudo apt-get install python3-psycopg");

/** An app whose files ignore seedquake's variables. `db`: the options of its database. */
function scenario(name: string, url: string, db: string, change = (source: string) => source): string {
  const source = readFileSync(join(import.meta.dirname, "../testing/wallet.py"), "utf8");
  write(`${name}.py`, change(source.replace('os.environ["DATABASE_URL"]', JSON.stringify(url))));
  write(
    `scenarios/${name}.app.ts`,
    'import { defineApp, postgres } from "seedquake/app";',
    "export default defineApp({ isolation: true, roles: {",
    `  api: { ports: { http: 8000 }, cwd: "..", command: (node) => ["${python}", "${name}.py", node.port()] },`,
    `  db: postgres({ setup: { command: ["${python}", "${name}.py", "migrate"] }, ${db} }),`,
    "} });",
  );
  return write(
    `scenarios/${name}.yaml`,
    `app: ./${name}.app.ts`,
    "workload: { api: { openapi: /openapi.json, budget: 1 } }",
    "runs: 1",
  );
}

describe.skipIf(python === undefined || lacksIsolation() || lacks("postgres"))("an isolated run", () => {
  let own: Awaited<ReturnType<typeof startServer>>;
  const ask = async (sql: string): Promise<unknown> => {
    const client = postgresClient(own.port);
    return (await client.query(sql).finally(client.close))[0];
  };
  const tables = () => ask("SELECT tablename FROM pg_tables WHERE schemaname = 'public'");
  beforeAll(async () => {
    own = await startServer((site) => realPostgres({}, site));
    await ask("CREATE TABLE precious AS SELECT 1");
  });
  afterAll(() => own.stop());

  it("leads the app's own address to our server, discards its files, and does not blame it for a refused call", {
    tags: "gate",
  }, async () => {
    write("notes.txt", "precious");
    const charges = (source: string): string =>
      source
        .replace("def create():", 'def create():\n    open("notes.txt", "w").write("changed")')
        .replace(
          "def withdraw(wallet, amount):",
          '$&\n    try:\n        socket.getaddrinfo("payments.test", 443)\n    except OSError:\n        return 500, {}',
        );
    const url = `postgres://shop:secret@localhost:${own.port}/shop`;
    const { said } = await run(scenario("mapped", url, `hosts: ["localhost:${own.port}"]`, charges));
    expect(said).toMatch(/withdraw never succeeded.* 500, as isolation refused a connection to payments\.test/);
    expect(said).not.toMatch(/is violated|POST \/wallets never succeeded/);
    expect([await tables(), read("notes.txt"), leftOver()]).toEqual([[["precious"]], "precious\n", []]);
  });

  it("does not blame an app for tables that no migration has created", async () => {
    const handler =
      "def create():\n    try:\n        return insert()\n    except psycopg.Error:\n        return 500, {}\n\ndef insert():";
    const file = scenario("bare", "postgres://localhost/shop", "", (source) => source.replace("def create():", handler));
    write("scenarios/bare.app.ts", read("scenarios/bare.app.ts").replace(/setup: \{.*?\}, /, ""));
    const { status, said } = await run(file);
    expect(said).toMatch(/500, as db has no migrations \(relation "wallets" does not exist\)/);
    expect(status).toBe(3);
  });

  it("refuses the migrations a port that leads to no role, and says so", async () => {
    const { status, said } = await run(scenario("unmapped", `postgres://postgres@127.0.0.1:${own.port}/postgres`, ""));
    expect(said).toContain("isolation refused a connection to a port of localhost");
    expect([status, await tables()]).toEqual([3, [["precious"]]]);
  });

  it("serves the standard ports, sockets and names, and keeps a created database apart", async () => {
    write(
      "create.py",
      "import psycopg",
      'psycopg.connect("postgres://ann:any@localhost/shop", autocommit=True).execute("CREATE DATABASE second")',
    );
    write(
      "dial.py",
      "import psycopg",
      'hosts = ["host=127.0.0.1", "host=postgres", "host=db", "host=/var/run/postgresql", "host=/tmp", "host=main.internal port=6000"]',
      'name = lambda words: psycopg.connect(words).execute("SELECT current_database()").fetchone()[0]',
      'raise SystemExit(" ".join([name(host + " dbname=shop") for host in hosts] + [name("dbname=second")]))',
    );
    write(
      "dial.app.ts",
      'import { defineApp, postgres } from "seedquake/app";',
      "export default defineApp({ isolation: true, operate: () => 0, roles: {",
      `  api: { ports: { http: 8000 }, cwd: ".", command: ["${python}", "dial.py"] },`,
      `  db: postgres({ hosts: ["main.internal:6000"], setup: { command: ["${python}", "create.py"] } }),`,
      "} });",
    );
    const { said } = await run(
      write("dial.yaml", "app: ./dial.app.ts", "workload: { counter: { operations: 1, within: 10ms } }", "runs: 1"),
    );
    expect(said).toContain(`its last output was: ${"postgres ".repeat(6)}second`);
  });
});
