import { randomUUID } from "node:crypto";
import { serve } from "@hono/node-server";
import { Hono } from "hono";
import pg from "pg";
import { deposit } from "./deposit.js";
import { spec } from "./spec.js";

const db = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", console.error);
const app = new Hono();

app.get("/doc", (c) => c.json(spec));
app.post("/wallets", async (c) => {
  const { owner } = await c.req.json();
  return c.json(
    (await db.query("insert into wallets (id, owner) values ($1, $2) returning *", [randomUUID(), owner])).rows[0],
    201,
  );
});
app.get("/wallets/:id", async (c) => {
  const [wallet] = (await db.query("select * from wallets where id::text = $1", [c.req.param("id")])).rows;
  return wallet ? c.json(wallet) : c.json({ error: "not found" }, 404);
});
app.post("/wallets/:id/deposits", async (c) => {
  const isDone = await deposit(db, c.req.param("id"), (await c.req.json()).cents);
  return isDone ? c.body(null, 204) : c.json({ error: "not found" }, 404);
});

serve({ fetch: app.fetch, port: Number(process.env.PORT) });
