/** A server that takes payments, and its PostgreSQL. The sum of all charges is a counter. */

import { defineApp, postgres } from "seedquake/app";

export default defineApp({
  description: "a server that books payments in PostgreSQL, and tries again after an error",
  roles: {
    api: { entry: "./server.js", env: { DATABASE_URL: "postgres://shop@db/shop" } },
    db: postgres({ sql: ["./schema.sql"] }),
  },
  async operate(op, { signal }) {
    const payment = op.f === "add" ? { method: "POST", body: JSON.stringify({ amount: op["value"] }) } : {};
    const response = await fetch("http://api:3000/payments", { ...payment, signal });
    if (!response.ok) throw new Error(await response.text());
    return (await response.json()).total;
  },
});
