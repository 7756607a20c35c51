const { DB_HOST, DB_USER, DB_PASSWORD, DB_NAME } = process.env;

module.exports = {
  client: "pg",
  connection: { host: DB_HOST, user: DB_USER, password: DB_PASSWORD, database: DB_NAME },
  migrations: { directory: "./db/migrations" },
};
