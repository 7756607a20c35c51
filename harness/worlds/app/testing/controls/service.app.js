import { defineApp } from "seedquake/app";

export default defineApp({
  roles: { service: { entry: "./service.js" }, subscriber: { entry: "./subscriber.js" } },
  async operate(op, { servers, signal }) {
    const answer = await fetch(`http://${servers[0]}/${op.f === "read" ? "" : op.value}`, { signal });
    const count = Number(await answer.text());
    if (!answer.ok) throw new Error(`status ${answer.status}`);
    return op.f === "read" ? count : null;
  },
});
