/** A ticket shop: an HTTP server and its PostgreSQL. The workload `api` takes its requests from openapi.json. */

import { defineApp, postgres } from "seedquake/app";

export default defineApp({
  description: "a shop that sells tickets for events",
  roles: {
    api: { entry: "./server.js", env: { DATABASE_URL: "postgres://shop:secret@db/shop" } },
    db: postgres({ sql: ["./schema.sql"] }),
  },
});
