const { Client } = require("pg");

const db = new Client(process.env.DATABASE_URL);
db.connect()
  .then(() =>
    db.query("create table if not exists payments (id uuid primary key default gen_random_uuid(), payer text, cents integer)"),
  )
  .then(() => db.end());
