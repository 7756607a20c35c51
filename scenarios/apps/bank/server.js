/** A bank on PostgreSQL. Without LOCK, two transfers can read the same balance, and the second one overwrites the first. */

import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const lock = process.env.LOCK === "yes" ? "for update" : "";

async function balances(db, ids, suffix = "") {
  const { rows } = await db.query(`select * from accounts where id = any($1) order by id ${suffix}`, [ids]);
  return Object.fromEntries(rows.map(({ id, balance }) => [id, balance]));
}

async function transfer({ from, to, amount }) {
  const db = await pool.connect();
  await db.query("begin");
  const before = await balances(db, [from, to], lock);
  const isCovered = before[from] >= amount;
  // In the order of the names, so that two transfers cannot deadlock.
  for (const id of isCovered ? [from, to].sort() : [])
    await db.query("update accounts set balance = $2 where id = $1", [id, before[id] + (id === to ? amount : -amount)]);
  await db.query("commit");
  db.release();
  return isCovered;
}

// An error ends the process, which is then started again.
createServer(async (request, response) => {
  const body = await json(request);
  response.end(JSON.stringify(request.url === "/transfer" ? await transfer(body) : await balances(pool, body.accounts)));
}).listen(3000);
