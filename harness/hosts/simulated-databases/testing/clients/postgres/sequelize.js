import { DataTypes, Op, Sequelize } from "sequelize";
import { tour, url } from "./tour.js";

const db = new Sequelize(url, { logging: false, pool: { max: 2 } });
const columns = { id: { type: DataTypes.INTEGER, primaryKey: true }, balance: DataTypes.INTEGER };
const Account = db.define("account", columns, { timestamps: false });

await tour({
  insert: async () => await Account.create({ id: 1, balance: 1001 }),
  codeOf: (error) => error.original.code,
  undo: () =>
    db.transaction(async (transaction) => {
      await Account.update({ balance: 1002 }, { where: {}, transaction });
      throw new Error("undone");
    }),
  add: () =>
    db.transaction(async (transaction) => {
      const { balance } = await Account.findOne({ where: { id: { [Op.lt]: 1003 } }, lock: true, transaction });
      await Account.update({ balance: balance + 100 }, { where: { id: { [Op.lt]: 1004 } }, transaction });
    }),
  read: async () => (await Account.findOne({ where: { id: { [Op.lt]: 1005 } } })).balance,
});
