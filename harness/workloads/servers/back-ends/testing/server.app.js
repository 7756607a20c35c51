import { defineApp } from "seedquake/app";

export default defineApp({
  roles: { api: { entry: "./server.js" } },
  operate: async (op, { signal }) =>
    (await fetch("http://api:3000", { method: "POST", body: JSON.stringify(op), signal })).json(),
});
