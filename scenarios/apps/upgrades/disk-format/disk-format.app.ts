import { defineApp } from "seedquake/app";

export default defineApp({
  description: "A counter in a file, whose format changes.",
  roles: { api: { entry: "./server.js" } },
  flows: {
    async count({ fetch }) {
      await fetch("/counter", { method: "POST" });
      await fetch("/counter");
    },
  },
});
