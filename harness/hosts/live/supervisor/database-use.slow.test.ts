/** Runs without isolation, beside a PostgreSQL server that stands in for the developer's own database. */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { project } from "../testing/project.ts";
import { Connections } from "./connections.ts";
import { findProgram } from "./programs.ts";
import { serverOwner } from "./services.ts";

function findPostgres(): string | undefined {
  try {
    return dirname(realpathSync(findProgram("this test", "postgres", ".")));
  } catch (error) {
    return void console.warn(`skipped: ${(error as Error).message}`);
  }
}

const bin = findPostgres();
const { write, run } = project();

describe.skipIf(bin === undefined)("a live run without isolation", () => {
  const [psql, owner] = [join(bin ?? "", "psql"), serverOwner()];
  let [data, port] = ["", 0];
  const asOwner = (program: string, ...args: string[]) =>
    execFileSync(join(bin!, program), ["-D", data, ...args], { uid: owner, gid: owner, cwd: data, stdio: "ignore" });
  const url = (): string => `postgres://postgres@127.0.0.1:${port}/postgres`;
  const sql = (text: string): string => execFileSync(psql, ["-XAtq", url(), "-c", text], { encoding: "utf8" }).trim();
  const titles = (): string => sql("SELECT string_agg(title, ' ' ORDER BY id) FROM notes");
  const schema = "CREATE TABLE notes (id serial PRIMARY KEY, title text); INSERT INTO notes (title) VALUES ('a'), ('b');";

  beforeAll(async () => {
    const probe = createServer().listen(0, "127.0.0.1");
    await once(probe, "listening");
    port = (probe.address() as AddressInfo).port;
    probe.close();
    data = mkdtempSync(join(tmpdir(), "seedquake-own-"));
    if (owner !== undefined) chownSync(data, owner, owner);
    asOwner("initdb", "-U", "postgres", "-A", "trust", "--no-sync");
    asOwner("pg_ctl", "-o", `-p ${port} -k ${data} -c listen_addresses=127.0.0.1 -c fsync=off`, "start");
    write("schema.sql", schema);
  });
  beforeEach(() => void sql(`SET client_min_messages = error; DROP TABLE IF EXISTS notes; ${schema}`));
  afterAll(() => {
    asOwner("pg_ctl", "-m", "immediate", "stop");
    rmSync(data, { recursive: true, force: true });
  });

  const ours = '"postgres://postgres@" + node.address("db", 5432) + "/postgres"';
  const ok = { responses: { 200: { description: "OK" } } };
  const withId = { ...ok, parameters: [{ name: "id", in: "path", required: true, schema: { type: "integer", example: 1 } }] };
  const changes = { "/notes/{id}": { put: withId, delete: withId, get: withId } };

  /** `env`, `db` and `more`: source text of the variables of notes.cjs, the options of the database, and further fields of the app. */
  function tryApp({ env = `ADDRESS: ${ours}`, db = "", more = "", paths = changes as object }) {
    write("openapi.json", JSON.stringify({ openapi: "3.0.0", info: { title: "notes", version: "1" }, paths }));
    write(
      "notes.app.ts",
      'import { defineApp, postgres } from "seedquake/app";',
      `export default defineApp({ isolation: false, ${more} roles: {`,
      `  api: { ports: { http: 8000 }, env: (node) => ({ PSQL: "${psql}", ${env} }),`,
      `    command: (node) => ["${process.execPath}", "${import.meta.dirname}/../testing/notes.cjs", node.port()] },`,
      `  db: postgres({ sql: ["./schema.sql"], ${db} }),`,
      "} });",
    );
    return run(
      write("notes.yaml", "app: ./notes.app.ts", "workload: { api: { openapi: ./openapi.json, budget: 1 } }", "runs: 1"),
    );
  }

  /** Behind it, the stand-in is not recognized as a database, like a remote server on an unusual port. */
  async function withTunnel(use: (address: string) => Promise<void>): Promise<void> {
    const tunnel = createServer((near) => {
      const far = connect(port, "127.0.0.1").on("error", () => near.destroy());
      near.on("error", () => far.destroy());
      near.pipe(far).pipe(near);
    }).listen(0, "127.0.0.1");
    await once(tunnel, "listening");
    await use(url().replace(String(port), String((tunnel.address() as AddressInfo).port))).finally(() => tunnel.close());
  }

  it("lists the connections of a process tree, over TCP and over a Unix socket", async () => {
    const clients = [url(), `host=${data} port=${port} user=postgres`].map((address) => spawn(psql, ["-XAtq", address]));
    for (const { stdin } of clients) stdin.write("SELECT 1;\n");
    await Promise.all(clients.map(({ stdout }) => once(stdout, "data")));
    const connections = new Connections();
    const found = connections.heldBy([process.pid]).filter(({ program }) => program === "psql");
    for (const { stdin } of clients) stdin.end();
    expect(found).toMatchObject([
      { pid: clients[0]!.pid, address: `127.0.0.1:${port}`, service: "postgres" },
      { pid: clients[1]!.pid, address: `${data}/.s.PGSQL.${port}`, service: "postgres" },
    ]);
    await Promise.all(clients.map((client) => once(client, "exit")));
    expect(connections.heldBy([process.pid]).filter(({ program }) => program === "psql")).toEqual([]);
  });

  it("stops an app that also holds a connection to another PostgreSQL server, and names it", async () => {
    const { status, said } = await tryApp({ env: `ADDRESS: ${ours}, HOLDS: "${url()}"` });
    expect(said).toContain(`psql is connected to the postgres server at 127.0.0.1:${port}`);
    expect([status, titles()]).toEqual([3, "a b"]);
  });

  it("ends after a setup command that never connected, and runs it only once", () =>
    withTunnel(async (address) => {
      const command = [psql, "-X", address, "-c", "INSERT INTO notes (title) VALUES ('setup')"];
      const { status, said } = await tryApp({ db: `setup: { command: ${JSON.stringify(command)} }` });
      expect(said).toContain("never connected to db");
      expect([status, titles()]).toEqual([3, "a b setup"]);
    }));

  it.each([
    ["PUT /notes/{id} was not sent", "a b", { paths: { ...changes, "/notes": { get: ok } } }],
    ["DELETE /notes/1 was not sent", "a b", { more: 'setup: () => fetch("http://api:8000/notes/1", { method: "DELETE" }),' }],
    ["POST /notes got 200 without a connection to db", "a b new", { paths: { ...changes, "/notes": { post: ok } } }],
  ])("leaves the rows of another database as they are: %s", (sentence, expected, fields) =>
    withTunnel(async (address) => {
      const { status, said } = await tryApp({ env: `ADDRESS: "${address}"`, ...fields });
      expect(said).toContain(sentence);
      expect([status, titles()]).toEqual([3, expected]);
    }),
  );

  it("tests an app that connects for each statement and can create nothing", async () => {
    const db = `setup: { command: ["${psql}", "-Xc", "SELECT 1"] }`;
    const { said } = await tryApp({ db, paths: { "/notes/{id}": { put: withId, get: withId } } });
    expect(said).not.toContain("a database of your own");
    expect(said).toContain("PUT /notes/{id} with PUT /notes/{id}");
  });
});
