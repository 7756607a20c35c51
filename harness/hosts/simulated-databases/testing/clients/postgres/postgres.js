import postgres from "postgres";
import { tour, url } from "./tour.js";

const sql = postgres(url, { max: 2 });

await tour({
  insert: () => sql`insert into accounts values (1, ${1001})`,
  codeOf: (error) => error.code,
  undo: () =>
    sql.begin(async (sql) => {
      await sql`update accounts set balance = 1002`;
      throw new Error("undone");
    }),
  add: () =>
    sql.begin(async (sql) => {
      const [{ balance }] = await sql`select balance from accounts where id < ${1003} for update`;
      await sql`update accounts set balance = ${balance + 100} where id < 1004`;
    }),
  read: async () => (await sql`select balance from accounts where id < ${1005}`)[0].balance,
});
