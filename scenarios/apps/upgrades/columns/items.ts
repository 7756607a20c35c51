import { type App, postgres } from "seedquake/app";

/** The app after these migrations. A real project has one app file, and takes its old version from git. */
export const itemsAfter = (...migrations: string[]): App => ({
  description: "A list of items in PostgreSQL.",
  roles: { api: { entry: "./server.js", nodes: 2 }, db: postgres({ sql: ["./create.sql", ...migrations] }) },
  flows: {
    async add({ fetch }) {
      await fetch("/items", { method: "POST", body: JSON.stringify({ name: "lamp" }) });
      await fetch("/items");
    },
  },
});
