import "dotenv/config";
import express from "express";
import pg from "pg";

const db = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", console.error);
const app = express().use(express.json());

app.post("/users", async (req, res) => {
  const { username, bio = "" } = req.body;
  if (!/^[a-z]{3,20}$/.test(username ?? "")) return res.status(400).json({ error: "bad username" });
  const taken = await db.query("select 1 from users where username = $1", [username]);
  if (taken.rowCount > 0) return res.status(409).json({ error: "username is taken" });
  const { rows } = await db.query("insert into users (username, bio) values ($1, $2) on conflict do nothing returning *", [
    username,
    bio,
  ]);
  if (rows.length === 0) return res.status(409).json({ error: "username is taken" });
  res.status(201).json(rows[0]);
});
app.get("/users", async (_req, res) => res.json((await db.query("select * from users")).rows));
app.get("/users/:id", async (req, res) => {
  const { rows } = await db.query("select * from users where id::text = $1", [req.params.id]);
  if (rows.length === 0) return res.status(404).json({ error: "no such user" });
  res.json(rows[0]);
});

app.listen(process.env.PORT ?? 4000);
