import { defineApp } from "seedquake/app";

export default defineApp({
  roles: { gateway: { entry: "./gateway.js" }, store: { entry: "./store.js" } },
  async operate(op, { servers, signal }) {
    const answer = await fetch(`http://${servers[0]}/${op.f === "read" ? "" : op.value}`, { signal });
    const count = Number(await answer.text());
    if (!answer.ok) throw new Error(`status ${answer.status}`);
    return op.f === "read" ? count : null;
  },
});
