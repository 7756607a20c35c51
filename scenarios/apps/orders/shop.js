/**
 * A shop that tells the warehouse of each order. Without OUTBOX it does so after the commit, and a crash between the two loses the event.
 * With it, the event is committed together with the order, and is sent until the warehouse has it.
 */

import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const hasOutbox = process.env.OUTBOX === "yes";

const send = (order) => fetch("http://warehouse:3000", { method: "POST", body: JSON.stringify(order) });

async function relay() {
  for (const order of (await pool.query("select * from outbox")).rows) {
    await send(order);
    await pool.query("delete from outbox where id = $1", [order.id]);
  }
}

async function place(quantity) {
  const db = await pool.connect();
  await db.query("begin");
  const [order] = (await db.query("insert into orders (quantity) values ($1) returning *", [quantity])).rows;
  if (hasOutbox) await db.query("insert into outbox values ($1, $2)", [order.id, quantity]);
  await db.query("commit");
  db.release();
  await (hasOutbox ? relay() : send(order));
}

/** The orders whose events are not waiting in the outbox. The warehouse must know each of them. */
async function announced() {
  return (await pool.query("select * from orders where id not in (select id from outbox)")).rows;
}

await relay();
createServer(async (request, response) => {
  if (request.method === "POST") await place((await json(request)).quantity);
  response.end(JSON.stringify(request.method === "POST" ? {} : await announced()));
}).listen(3000);
