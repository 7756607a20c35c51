import { defineApp } from "seedquake/app";

let token = 0;

export default defineApp({
  roles: { store: { entry: "./stores.cjs", nodes: 2, env: (node) => (node.index > 0 ? { PRIMARY: "store1" } : {}) } },
  timeoutMs: 100,
  async operate(op, { signal }) {
    const body = JSON.stringify({ ...op, token });
    const result = await (await fetch(`http://${op.replica ?? "store1"}:3000`, { method: "POST", body, signal })).json();
    token = result?.granted ?? token;
    return result;
  },
});
