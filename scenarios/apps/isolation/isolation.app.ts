/** Transactions on lists in PostgreSQL, to see what each of its isolation levels allows. */

import { defineApp, postgres } from "seedquake/app";

export default defineApp({
  description: "lists in PostgreSQL, read and extended in transactions",
  roles: {
    api: { entry: "./server.js", env: { DATABASE_URL: "postgres://lists@db/lists" } },
    db: postgres({ sql: ["./schema.sql"], settings: { deadlock_timeout: "10ms" } }),
  },
  async operate(op, { server, signal }) {
    const response = await fetch(`http://${server}:3000`, { method: "POST", body: JSON.stringify(op["value"]), signal });
    return response.json();
  },
});
