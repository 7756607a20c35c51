const { setTimeout: sleep } = require("node:timers/promises");
const { Pool } = require("pg");

const pool = new Pool({ connectionString: process.env.DATABASE_URL }).on("error", console.error);

// Connections to the database break now and then.
exports.query = async (text, values) => {
  for (let attempt = 1; ; attempt++) {
    try {
      return (await pool.query(text, values)).rows;
    } catch (error) {
      if (attempt === 3 || error.severity === "ERROR") throw error;
      await sleep(50 * attempt);
    }
  }
};
