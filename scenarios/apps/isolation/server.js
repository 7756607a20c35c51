/** Runs each request as one transaction on lists, at the isolation level that LEVEL names. */

import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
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

// Any other error ends the process, and the outcome of its open requests is unknown.
createServer(async (request, response) => response.end(JSON.stringify(await transact(await json(request))))).listen(3000);
