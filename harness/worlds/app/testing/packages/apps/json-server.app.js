import { defineApp } from "seedquake/app";

export default defineApp({
  roles: { api: { entry: "./json-server.js", files: ["./json-db.json"] } },
  async operate(op, { servers, signal }) {
    const url = `http://${servers[0]}:3000/items/${op.key}`;
    if (op.f === "read") return (await (await fetch(url, { signal })).json()).value;
    const headers = { "content-type": "application/json" };
    const answer = await fetch(url, { method: "PATCH", headers, body: JSON.stringify({ value: op.value }), signal });
    if (!answer.ok) throw new Error(`status ${answer.status}`);
  },
});
