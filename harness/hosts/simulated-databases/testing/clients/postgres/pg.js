import pg from "pg";
import { tour, url } from "./tour.js";

const pool = new pg.Pool({ connectionString: url, max: 2 });

async function inTransaction(work) {
  const db = await pool.connect();
  try {
    await db.query("begin");
    await work(db);
    await db.query("commit");
  } catch (error) {
    await db.query("rollback");
    throw error;
  } finally {
    db.release();
  }
}

await tour({
  insert: () => pool.query("insert into accounts values (1, $1)", [1001]),
  codeOf: (error) => error.code,
  undo: () =>
    inTransaction(async (db) => {
      await db.query("update accounts set balance = 1002");
      throw new Error("undone");
    }),
  add: () =>
    inTransaction(async (db) => {
      const { rows } = await db.query("select balance from accounts where id < 1003 for update");
      await db.query("update accounts set balance = $1 where id < 1004", [rows[0].balance + 100]);
    }),
  read: async () => (await pool.query("select balance from accounts where id < $1", [1005])).rows[0].balance,
});
