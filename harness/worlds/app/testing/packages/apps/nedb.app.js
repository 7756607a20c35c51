import { defineApp } from "seedquake/app";

export default defineApp({
  roles: { api: { entry: "./nedb-server.js" } },
  async operate(op, { servers, signal }) {
    const url = `http://${servers[0]}:3000/notes`;
    if (op.f === "read") return (await fetch(url, { signal })).json();
    const headers = { "content-type": "application/json" };
    const answer = await fetch(url, { method: "POST", headers, body: JSON.stringify({ text: op.value }), signal });
    if (answer.status !== 201) throw new Error(`status ${answer.status}`);
  },
});
