const { DefaultLogger, LogLevel } = require("@vendure/core");

/** `synchronize`: whether to create the tables. */
module.exports = (synchronize) => ({
  apiOptions: { hostname: "127.0.0.1", port: 3000 },
  authOptions: {
    tokenMethod: "cookie",
    cookieOptions: { secret: "example" },
    superadminCredentials: { identifier: "root", password: "example" },
  },
  dbConnectionOptions: { type: "postgres", url: process.env.DATABASE_URL, synchronize },
  paymentOptions: { paymentMethodHandlers: [] },
  logger: new DefaultLogger({ level: LogLevel.Warn }),
});
