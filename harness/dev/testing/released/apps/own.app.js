import { defineApp } from "seedquake/app";

export default defineApp({
  roles: { api: { entry: "./late.js" }, deaf: { entry: "./deaf.js" }, caller: { entry: "./caller.js" } },
  async operate(op, { signal }) {
    const answer = await fetch(`http://api/${op.value ?? 0}`, { signal });
    const sum = Number(await answer.text());
    return op.f === "read" ? sum : null;
  },
});
