import { defineApp } from "seedquake/app";

export default defineApp({
  description: "A counter in SQLite, whose journal and `synchronous` the scenario sets.",
  roles: { api: { entry: "./settings-server.mjs", setup: "./settings-setup.mjs" } },
  async operate(op, { servers, signal }) {
    const answer = await fetch(`http://${servers[0]}:3000/${op.f === "add" ? op.value : ""}`, { signal });
    const sum = Number(await answer.text());
    if (op.f === "read") return sum;
  },
});
