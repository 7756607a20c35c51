import knex from "knex";
import { tour, url } from "./tour.js";

const db = knex({ client: "pg", connection: url, pool: { min: 0, max: 2 } });

await tour({
  insert: async () => await db("accounts").insert({ id: 1, balance: 1001 }),
  codeOf: (error) => error.code,
  undo: () =>
    db.transaction(async (db) => {
      await db("accounts").update({ balance: 1002 });
      throw new Error("undone");
    }),
  add: () =>
    db.transaction(async (db) => {
      const { balance } = await db("accounts").where("id", "<", 1003).forUpdate().first();
      const more = { balance: balance + 100 };
      await db("accounts").where("id", "<", 1004).update(more);
    }),
  read: async () => (await db("accounts").where("id", "<", 1005).first()).balance,
});
