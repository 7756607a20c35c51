/** Runs each request as one transaction on lists, at the isolation level that LEVEL names. */

import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
// A connection that breaks fails its statement too, and the pool drops it.
pool.on("error", () => {}).on("connect", (db) => db.on("error", () => {}));
const append =
  "insert into lists values ($1, array[$2::integer]) on conflict (key) do update set items = lists.items || $2::integer";
const [serializationFailure, deadlock] = ["40001", "40P01"];

/** Returns the steps with what the reads found, or false if PostgreSQL has aborted the transaction. */
async function transact(steps) {
  const db = await pool.connect();
  try {
    await db.query(`begin isolation level ${process.env.LEVEL}`);
    for (const step of steps) {
      const [f, key, value] = step;
      if (f === "append") await db.query(append, [key, value]);
      else step[2] = (await db.query("select items from lists where key = $1", [key])).rows[0]?.items ?? [];
    }
    await db.query("commit");
    return steps;
  } catch (error) {
    if (error.code !== serializationFailure && error.code !== deadlock) throw error;
    await db.query("rollback");
    return false;
  } finally {
    db.release();
  }
}

// After any other error the outcome is unknown, and so the request gets no answer.
createServer((request, response) =>
  json(request)
    .then(transact)
    .then((answer) => response.end(JSON.stringify(answer)))
    .catch(() => response.destroy()),
).listen(3000);
