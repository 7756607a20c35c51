const fs = require("node:fs");
const path = require("node:path");
const { promisify } = require("node:util");
const express = require("express");
const sqlite3 = require("sqlite3");
const book = require("./book");

fs.mkdirSync(path.dirname(process.env.SQLITE_FILE), { recursive: true });
const db = new sqlite3.Database(process.env.SQLITE_FILE);
const all = promisify(db.all.bind(db));
const app = express().use(express.json());

app.get("/bookings", async (_req, res) => res.json(await all("select * from bookings")));
app.post("/bookings", async (req, res) => {
  const booking = await book(all, req.body);
  res.status(booking ? 201 : 409).json(booking ?? { error: "the room is taken on that day" });
});
app.delete("/bookings/:id", async (req, res) => {
  const gone = await all("delete from bookings where id = ? returning id", req.params.id);
  res.sendStatus(gone.length > 0 ? 204 : 404);
});

db.exec(fs.readFileSync(path.join(__dirname, "schema.sql"), "utf8"), () => app.listen(process.env.PORT || 3000));
