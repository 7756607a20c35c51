import { lt } from "drizzle-orm";
import { drizzle } from "drizzle-orm/node-postgres";
import { integer, pgTable } from "drizzle-orm/pg-core";
import { tour, url } from "./tour.js";

const accounts = pgTable("accounts", { id: integer().primaryKey(), balance: integer().notNull() });
const db = drizzle({ connection: { connectionString: url, max: 2 } });

await tour({
  insert: async () => await db.insert(accounts).values({ id: 1, balance: 1001 }),
  codeOf: (error) => error.cause.code,
  undo: () =>
    db.transaction(async (db) => {
      await db.update(accounts).set({ balance: 1002 });
      throw new Error("undone");
    }),
  add: () =>
    db.transaction(async (db) => {
      const [{ balance }] = await db.select().from(accounts).where(lt(accounts.id, 1003)).for("update");
      const more = { balance: balance + 100 };
      await db.update(accounts).set(more).where(lt(accounts.id, 1004));
    }),
  read: async () => (await db.select().from(accounts).where(lt(accounts.id, 1005)))[0].balance,
});
