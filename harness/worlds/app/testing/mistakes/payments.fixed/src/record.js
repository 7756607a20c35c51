const { randomUUID } = require("node:crypto");
const { query } = require("./db");

module.exports = async (payer, cents) => {
  const id = randomUUID();
  await query("insert into payments values ($1, $2, $3) on conflict do nothing", [id, payer, cents]);
  return { id, payer, cents };
};
