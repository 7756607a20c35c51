const { query } = require("./db");

module.exports = async (payer, cents) =>
  (await query("insert into payments (payer, cents) values ($1, $2) returning *", [payer, cents]))[0];
