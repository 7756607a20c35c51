// Sells tickets for events. It counts the tickets that are sold, and then inserts one. With LOCK=yes it first locks the event.

import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import pg from "pg";

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const lock = process.env.LOCK === "yes" ? "FOR UPDATE" : "";

async function sell(db, id) {
  const [event] = (await db.query(`SELECT seats FROM events WHERE id = $1 ${lock}`, [id])).rows;
  if (event === undefined) return [404, { error: "no such event" }];
  const [{ sold }] = (await db.query("SELECT count(*)::int AS sold FROM tickets WHERE event = $1", [id])).rows;
  if (sold >= event.seats) return [409, { error: "sold out" }];
  return [201, (await db.query("INSERT INTO tickets (event) VALUES ($1) RETURNING id", [id])).rows[0]];
}

async function handle(db, method, path, body) {
  const id = /^\/events\/(\d+)\/tickets$/.exec(path)?.[1];
  if (method === "POST" && path === "/events")
    return [201, (await db.query("INSERT INTO events (seats) VALUES ($1) RETURNING *", [JSON.parse(body).seats])).rows[0]];
  if (id === undefined) return [404, { error: "no such path" }];
  return method === "POST" ? sell(db, id) : [200, (await db.query("SELECT * FROM tickets WHERE event = $1", [id])).rows];
}

createServer(async (request, response) => {
  const body = await text(request);
  const db = await pool.connect();
  await db.query("BEGIN");
  const [status, result] = await handle(db, request.method, request.url, body);
  await db.query("COMMIT");
  db.release();
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(result));
}).listen(3000);
