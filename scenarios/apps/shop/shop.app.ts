/** A shop with metrics. Clients order; those with the key k1 wait a moment for news instead. */

import { defineApp } from "seedquake/app";

export default defineApp({
  description: "a shop that serves its metrics with prom-client",
  roles: { api: { entry: "./api.js" }, store: { entry: "./store.js" } },
  async operate(op, { server, signal }) {
    const shop = `http://${server}:3000`;
    if (op["key"] === "k1") return fetch(`${shop}/news`, { signal: AbortSignal.timeout(50) }).catch(() => "no news");
    const response = await fetch(`${shop}/orders`, { method: "POST", signal });
    if (!response.ok) throw new Error(`status ${response.status}`);
    return "ordered";
  },
});
