import { DatabaseSync } from "node:sqlite";

new DatabaseSync("/data/app.db").exec(`pragma journal_mode = ${process.env.JOURNAL}; create table adds (amount integer)`);
