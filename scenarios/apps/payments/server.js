/**
 * A server that books charges in PostgreSQL, and tries again when its connection breaks. But a commit whose answer was lost has taken
 * effect, so the second try charges twice. With SAME_ID, all tries of one payment have one id, and the database keeps only the first.
 */

import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
// A broken connection is an event too, of the pool or of the client that is in use. Without listeners it would end the process.
pool.on("error", () => {}).on("connect", (db) => db.on("error", () => {}));
const hasSameId = process.env.SAME_ID === "yes";

async function charge(id, amount) {
  const db = await pool.connect();
  try {
    await db.query("begin");
    await db.query("insert into charges values ($1, $2) on conflict do nothing", [id, amount]);
    await db.query("commit");
    db.release();
  } catch (error) {
    db.release(error);
    throw error;
  }
}

async function pay({ amount }) {
  const id = randomUUID();
  await charge(id, amount).catch(() => charge(hasSameId ? id : randomUUID(), amount));
  return {};
}

async function total() {
  return (await pool.query("select coalesce(sum(amount), 0)::integer as total from charges")).rows[0];
}

createServer(async (request, response) => {
  try {
    response.end(JSON.stringify(request.method === "POST" ? await pay(await json(request)) : await total()));
  } catch (error) {
    response.writeHead(500).end(error.message);
  }
}).listen(3000);
