const { pool } = require("./db.js");

/** Wrong: a lost update. */
exports.deposit = async (id) => {
  const { rows } = await pool.query("select balance from accounts where id = $1", [id]);
  await pool.query("update accounts set balance = $2 where id = $1", [id, rows[0].balance + 10]);
  return { balance: rows[0].balance + 10 };
};
