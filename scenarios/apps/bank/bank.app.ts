/** A bank: an HTTP server and its PostgreSQL. */

import { defineApp, postgres } from "seedquake/app";

export default defineApp({
  description: "a bank that keeps its accounts in PostgreSQL",
  roles: {
    api: { entry: "./server.js", env: { DATABASE_URL: "postgres://bank:secret@db/bank" } },
    db: postgres({ sql: ["./schema.sql"] }),
  },
  async operate(op, { server, signal }) {
    const response = await fetch(`http://${server}:3000/${op.f}`, { method: "POST", body: JSON.stringify(op), signal });
    return response.json();
  },
});
