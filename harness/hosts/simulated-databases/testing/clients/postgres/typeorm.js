import { DataSource, EntitySchema, LessThan } from "typeorm";
import { tour, url } from "./tour.js";

const columns = { id: { type: "int", primary: true }, balance: { type: "int" } };
const Account = new EntitySchema({ name: "Account", tableName: "accounts", columns });
const source = await new DataSource({ type: "postgres", url, poolSize: 2, entities: [Account] }).initialize();

await tour({
  insert: async () => await source.manager.insert(Account, { id: 1, balance: 1001 }),
  codeOf: (error) => error.code,
  undo: () =>
    source.transaction(async (db) => {
      await db.update(Account, 1, { balance: 1002 });
      throw new Error("undone");
    }),
  add: () =>
    source.transaction(async (db) => {
      const { balance } = await db.findOne(Account, { where: { id: LessThan(1003) }, lock: { mode: "pessimistic_write" } });
      await db.update(Account, { id: LessThan(1004) }, { balance: balance + 100 });
    }),
  read: async () => (await source.manager.findOneBy(Account, { id: LessThan(1005) })).balance,
});
