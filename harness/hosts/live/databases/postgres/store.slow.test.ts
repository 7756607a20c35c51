/** Rewinding a real PostgreSQL server, and the simulated one. */

import { once } from "node:events";
import { readSync, writeSync } from "node:fs";
import * as fc from "fast-check";
import { expect, it, onTestFinished } from "vitest";
import { letterOf, problemOf, query, split, startup, valuesAt } from "../../../common/postgres-wire.ts";
import { PostgresStore } from "../../../simulated-databases/postgres/store.ts";
import { freshServers } from "../../../simulated-databases/postgres/testing/sessions.ts";
import { dial } from "../../inside/guard.ts";
import { realPostgres } from "../../supervisor/services.ts";
import { liveDatabases } from "../index.ts";
import { expectLimits, expectRewinds } from "../testing/rewinds.ts";
import { lacks, startServer } from "../testing/servers.ts";
import { postgresClient } from "./client.ts";

type Results = (string | undefined)[][][];

function resultsOf(messages: readonly Buffer[]): Results {
  const results: Results = [[]];
  for (const one of messages) {
    if (letterOf(one) === "E") throw new Error(problemOf(one).text);
    if (letterOf(one) === "C") results.push([]);
    if (letterOf(one) === "D") results.at(-1)!.push(valuesAt(one, 5).map((value) => value?.toString()));
  }
  return results;
}

/** A store gets undefined for an error. */
const orUndefined = (run: (sql: string) => Results) => (sql: unknown) => {
  try {
    return run(sql as string);
  } catch {
    return undefined;
  }
};

/** A store asks synchronously, so this uses the socket's descriptor. */
async function connect(port: number): Promise<(sql: string) => Results> {
  const socket = dial(port).on("error", () => {});
  await once(socket, "connect");
  const handle = Reflect.get(socket, "_handle") as { readonly fd: number; setBlocking(isOn: boolean): void };
  handle.setBlocking(true);
  const buffer = Buffer.alloc(1 << 16);
  const exchange = (request: Buffer): Results => {
    writeSync(handle.fd, request);
    const received: Buffer[] = [];
    for (let rest: Buffer = Buffer.alloc(0); ;) {
      const [messages, left] = split(Buffer.concat([rest, buffer.subarray(0, readSync(handle.fd, buffer))]));
      rest = left;
      received.push(...messages);
      if (messages.some((one) => letterOf(one) === "Z")) return resultsOf(received);
    }
  };
  exchange(startup({ user: "postgres" }));
  return (sql) => exchange(query(sql));
}

const schema = `
  CREATE TABLE owners (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, n int, twice int GENERATED ALWAYS AS (2 * n) STORED);
  CREATE TABLE notes (owner int REFERENCES owners ON DELETE CASCADE, body jsonb, data bytea, ratio float8);
  CREATE TABLE audit (id serial, what text);
  CREATE FUNCTION log() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO audit (what) VALUES (TG_OP); RETURN NULL; END $$;
  CREATE TRIGGER log AFTER INSERT OR DELETE ON owners FOR EACH ROW EXECUTE FUNCTION log();
  INSERT INTO owners (n) SELECT generate_series(1, 5);
  INSERT INTO notes SELECT 1 + i % 5, '{"it''s": "\\\\"}', '\\x00ff', 1 / 3.0 FROM generate_series(1, 210) i`;
const checksum = ["owners", "notes", "audit"]
  .map((table) => `SELECT md5(string_agg(t::text, ' ' ORDER BY t::text)) FROM ${table} t`)
  .concat("SELECT last_value FROM pg_sequences ORDER BY sequencename")
  .join(";");
const writes = [
  (n: number) => `INSERT INTO owners (n) VALUES (${n})`,
  (n: number) => `UPDATE owners SET n = n + 1 WHERE id = ${n}`,
  (n: number) => `DELETE FROM owners WHERE id = ${n}`,
  (n: number) => `INSERT INTO notes SELECT * FROM notes WHERE owner = ${n} LIMIT 1`,
  (n: number) => `UPDATE notes SET ratio = NULL WHERE owner = ${n}`,
  (n: number) => `INSERT INTO audit (what) VALUES ('${n}')`,
  () => "TRUNCATE audit",
];

it.skipIf(lacks("postgres"))(
  "restores the same rows 100 times, with cascades, triggers, generated columns and a table without a key",
  async () => {
    const server = await startServer((site) => realPostgres({}, site));
    onTestFinished(server.stop);
    const [app, own] = [await connect(server.port), await connect(server.port)];
    app(schema);
    const before = app(checksum);
    const store = liveDatabases["postgres"]!.store(orUndefined(own));
    const start = store.read()!;
    const write = fc.tuple(fc.constantFrom(...writes), fc.integer({ min: 1, max: 5 })).map(([make, n]) => make(n));
    for (const statements of fc.sample(fc.array(write, { minLength: 1, maxLength: 3 }), { seed: 1, numRuns: 100 })) {
      app(statements.join(";"));
      expect(app(checksum)).not.toEqual(before);
      expect(store.restore(start)).toBe(true);
      expect(app(checksum), statements.join("; ")).toEqual(before);
    }
  },
);

it.skipIf(lacks("postgres"))("rewinds random schemas and writes on a real server, or refuses to", async () => {
  const server = await startServer((site) => realPostgres({}, site));
  onTestFinished(server.stop);
  const [app, own] = [await connect(server.port), await connect(server.port)];
  const store = liveDatabases["postgres"]!.store(orUndefined(own));
  expectRewinds(app, store, 20);
  expectLimits(app, store);
});

it.skipIf(lacks("postgres"))("restores a copy of a database to a state of the original, asynchronously", async () => {
  const server = await startServer((site) => realPostgres({}, site));
  onTestFinished(server.stop);
  const [admin, app] = [postgresClient(server.port), postgresClient(server.port, "original")];
  await admin.query("CREATE DATABASE original");
  await app.query(`${schema}; CREATE TABLE large AS SELECT generate_series(0, 20000) n`);
  app.close();
  const original = liveDatabases["postgres"]!.inspect(server.port, "original");
  const start = await original.store.read();
  original.close();
  await admin.query("CREATE DATABASE copy TEMPLATE original");
  const [{ store }, { query }] = [liveDatabases["postgres"]!.inspect(server.port, "copy"), postgresClient(server.port, "copy")];
  const before = await query(checksum);
  await query("DELETE FROM owners WHERE id = 1");
  expect(await store.restore(start)).toBe(true);
  expect(await query(checksum)).toEqual(before);
  await query("INSERT INTO audit (what) VALUES ('new')");
  const { tables } = await store.read();
  expect(Object.keys(tables).filter((name) => tables[name] !== start.tables[name])).toEqual(["audit"]);
  await query("DELETE FROM large WHERE n = 1; INSERT INTO large VALUES (-1)");
  expect(await store.restore(start)).toBe(false);
  await expect(liveDatabases["postgres"]!.inspect(server.port, "missing").store.read()).rejects.toThrow(
    '"missing" does not exist',
  );
});

it("rewinds random schemas and writes on the simulated server, or refuses to", async () => {
  const { database } = (await freshServers("SELECT 1"))().workshop;
  const open = (onWrites: (tables: readonly string[]) => void) => {
    const received: Buffer[] = [];
    const session = database.connect({
      node: "",
      send: (bytes) => received.push(bytes),
      close() {},
      statement: ({ writes = [] }) => onWrites(writes),
    });
    const exchange = (request: Buffer): Results => {
      session.receive(request);
      database.settle();
      return resultsOf(split(Buffer.concat(received.splice(0)))[0]);
    };
    exchange(startup({ user: "postgres" }));
    return (sql: string) => exchange(query(sql));
  };
  const store = new PostgresStore(orUndefined(open(() => {})));
  const app = open((tables) => store.changed(tables));
  expectRewinds(app, store, 8);
  expectLimits(app, store);
});
