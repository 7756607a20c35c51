/** Small apps on SQLite with an outside service. Each statement is followed by a pause, as if the database were a server. */

import { kills, type SmallApp } from "./apps.ts";

/** `get`, `all` and `run` each make one statement. `atomically` makes several without a pause. */
export const sqlite = (schema: string): string => `import { DatabaseSync } from "node:sqlite";
  const db = new DatabaseSync("app.db");
  db.exec(${JSON.stringify(schema)});
  const [get, all, run] = ["get", "all", "run"].map((how) => async (sql, ...values) => {
    const result = db.prepare(sql)[how](...values);
    await sleep(1);
    return result;
  });
  const atomically = async (work) => {
    db.exec("BEGIN");
    const result = work((sql, ...values) => db.prepare(sql).get(...values));
    db.exec("COMMIT");
    await sleep(1);
    return result;
  };
`;

const orders = `${sqlite("CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, status TEXT DEFAULT 'open')")}
  route("POST /orders", async () => [201, await get("INSERT INTO orders DEFAULT VALUES RETURNING *")]);
  route("GET /orders/{id}", async ({ id }) => [200, await get("SELECT * FROM orders WHERE id = ?", id)]);`;

/** `pay`: what paying an open order does. It has `id`, and `post(path, headers)`, which calls the payment service. */
export function shopThatPays(pay: string): SmallApp {
  return {
    operations: { "POST /orders": null, "POST /orders/{id}/pay": null, "GET /orders/{id}": null },
    roles: 'payments: { entry: "./payments.js", hosts: ["pay.example"] }',
    files: {
      "payments.js":
        'import http from "node:http"; http.createServer((_, answer) => setTimeout(() => answer.end("{}"), 20)).listen(80);',
    },
    server: `${orders}
      route("POST /orders/{id}/pay", async ({ id }) => {
        const post = (path, headers) => fetch("http://pay.example" + path, { method: "POST", headers, body: JSON.stringify({ order: id }) });
        if ((await get("SELECT status FROM orders WHERE id = ?", id))?.status === "open") { ${pay} }
        return [200, {}];
      });`,
  };
}

export const markPaid = `await run("UPDATE orders SET status = 'paid' WHERE id = ? AND status = 'open'", id)`;

/** A counter in a table, with the names of its columns and of the fields of its responses. Each change is logged with its duration. */
export function counterNamed(
  { key, count, took, at }: Readonly<Record<"key" | "count" | "took" | "at", string>>,
  isAtomic: boolean,
): SmallApp {
  const add = isAtomic
    ? `await run('UPDATE things SET "${count}" = "${count}" + 1 WHERE "${key}" = ?', id);`
    : `await run('UPDATE things SET "${count}" = ? WHERE "${key}" = ?', thing["${count}"] + 1, id);`;
  return {
    fields: `flows: { async use({ fetch }) {
      const { id } = await (await fetch("/things", { method: "POST" })).json();
      await fetch("/things/" + id + "/use", { method: "POST" });
      await fetch("/things/" + id);
    } }`,
    settings: "budget: 40",
    server: `${sqlite(`CREATE TABLE things ("${key}" INTEGER PRIMARY KEY, "${count}" INT DEFAULT 1800000000); CREATE TABLE log (thing INT, "${took}" INT, "${at}" TEXT)`)}
      route("POST /things", async () => [201, await get('INSERT INTO things DEFAULT VALUES RETURNING "${key}" AS id')]);
      route("GET /things/{id}", async ({ id }) => [200, await get('SELECT * FROM things WHERE "${key}" = ?', id)]);
      route("POST /things/{id}/use", async ({ id }) => {
        const began = Date.now();
        const thing = await get('SELECT * FROM things WHERE "${key}" = ?', id);
        ${add}
        await run("INSERT INTO log VALUES (?, ?, ?)", Number(id), Date.now() - began, new Date().toISOString());
        return [200, {}];
      });`,
  };
}

export const correctWithDatabase = {
  "a deletion that succeeds twice and responds with its item": {
    operations: { "POST /orders": null, "DELETE /orders/{id}": null, "GET /orders/{id}": null },
    settings: "budget: 40",
    server: `${orders}
      route("DELETE /orders/{id}", async ({ id }) => {
        const order = await get("SELECT * FROM orders WHERE id = ?", id);
        await run("DELETE FROM orders WHERE id = ?", id);
        return order ? [200, order] : [404, {}];
      });`,
  },
  "a snapshot that any request stores after every second event": {
    operations: { "POST /logs": null, "POST /logs/{id}/events": null, "GET /logs/{id}": null },
    settings: "budget: 80",
    server: `${sqlite("CREATE TABLE logs (id INTEGER PRIMARY KEY); CREATE TABLE events (log INT); CREATE TABLE snapshots (log INT PRIMARY KEY, size INT)")}
      async function load(id) {
        const { size: known = 0 } = (await get("SELECT size FROM snapshots WHERE log = ?", id)) ?? {};
        const { size } = await get("SELECT count(*) AS size FROM events WHERE log = ?", id);
        if (size - known === 1) await run("INSERT OR REPLACE INTO snapshots VALUES (?, ?)", Number(id), size);
        return size;
      }
      route("POST /logs", async () => [201, await get("INSERT INTO logs DEFAULT VALUES RETURNING id")]);
      route("GET /logs/{id}", async ({ id }) => [200, { size: await load(id) }]);
      route("POST /logs/{id}/events", async ({ id }) => {
        await load(id);
        await run("INSERT INTO events VALUES (?)", Number(id));
        return [201, {}];
      });`,
  },
  "outgoing calls with an idempotency key, and outgoing reads": {
    ...shopThatPays(
      `await fetch("http://pay.example/rates"); await post("/charges", { "idempotency-key": "order-" + id }); ${markPaid};`,
    ),
    scenario: kills,
  },
  "a charge that is refunded after a conflict": shopThatPays(
    `await post("/charges"); if ((${markPaid}).changes === 0) { await post("/refunds"); return [409, {}]; }`,
  ),
  "optimistic locking that logs its refusals": {
    operations: { "POST /notes": { text: "a" }, "PUT /notes/{id}": { text: "b" }, "GET /notes": null },
    server: `${sqlite("CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT, version INT DEFAULT 1); CREATE TABLE conflicts (note INT)")}
      route("POST /notes", async ({ body }) => [201, await get("INSERT INTO notes (text) VALUES (?) RETURNING *", body.text)]);
      route("GET /notes", async () => [200, await all("SELECT * FROM notes")]);
      route("PUT /notes/{id}", async ({ id, body }) => {
        const { version } = await get("SELECT version FROM notes WHERE id = ?", id);
        if ((await run("UPDATE notes SET text = ?, version = version + 1 WHERE id = ? AND version = ?", body.text, id, version)).changes) return [200, {}];
        await run("INSERT INTO conflicts VALUES (?)", id);
        return [409, {}];
      });`,
  },
  "cache entries in Redis, and a time of the last visit": {
    operations: { "POST /pages": { title: "a" }, "PUT /pages/{id}": { title: "b" }, "GET /pages/{id}": null },
    roles: "cache: redis()",
    server: `import Redis from "ioredis";
      ${sqlite("CREATE TABLE pages (id INTEGER PRIMARY KEY, title TEXT, version INT DEFAULT 1, seen INT)")}
      const cache = new Redis({ host: "cache" });
      route("POST /pages", async ({ body }) => [201, await get("INSERT INTO pages (title) VALUES (?) RETURNING id", body.title)]);
      route("PUT /pages/{id}", async ({ id, body }) => [200, await get("UPDATE pages SET title = ?, version = version + 1 WHERE id = ? RETURNING id", body.title, id)]);
      route("GET /pages/{id}", async ({ id }) => {
        const { title, version } = await get("UPDATE pages SET seen = ? WHERE id = ? RETURNING *", Date.now(), id);
        const key = "page:" + id + ":" + version;
        if (!(await cache.exists(key))) await cache.set(key, title.toUpperCase());
        return [200, { title: await cache.get(key) }];
      });`,
  },
  "ids that cross, cascades, a table without a key and a generated column": {
    operations: { "POST /orders": { item: "a" }, "DELETE /orders/{id}": null, "GET /orders": null },
    roles: 'db: postgres({ sql: ["./schema.sql"] })',
    settings: "budget: 120",
    files: {
      "schema.sql": `CREATE TABLE orders (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, item text, label text GENERATED ALWAYS AS (upper(item)) STORED);
        CREATE TABLE lines (id serial PRIMARY KEY, "order" int REFERENCES orders ON DELETE CASCADE, token uuid DEFAULT gen_random_uuid(), tags text[] DEFAULT '{"it''s"}');
        CREATE TABLE audit (subject int, note jsonb, at timestamptz DEFAULT now());
        CREATE FUNCTION log() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO audit VALUES (NEW.id, jsonb_build_object('text', 'order ' || NEW.id)); RETURN NEW; END $$;
        CREATE TRIGGER logged AFTER INSERT ON orders FOR EACH ROW EXECUTE FUNCTION log();
        INSERT INTO orders (item) SELECT 'old ' || n FROM generate_series(1, 300) n;`,
    },
    server: `import pg from "pg";
      const pool = new pg.Pool({ host: "db", user: "shop" });
      route("GET /orders", async () => [200, { count: (await pool.query("SELECT count(*) FROM orders")).rows[0].count }]);
      route("DELETE /orders/{id}", async ({ id }) => [(await pool.query("DELETE FROM orders WHERE id = $1", [id])).rowCount ? 204 : 404]);
      route("POST /orders", async ({ body }) => {
        const client = await pool.connect();
        await client.query("BEGIN");
        const [order] = (await client.query("INSERT INTO orders (item) VALUES ($1) RETURNING id", [body.item])).rows;
        await client.query('INSERT INTO lines ("order") VALUES ($1)', [order.id]);
        await client.query("COMMIT");
        client.release();
        return [201, order];
      });`,
  },
} satisfies Readonly<Record<string, SmallApp>>;
