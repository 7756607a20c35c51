/** A server, two BullMQ workers and their Redis. The balance is a counter. */

import { defineApp, redis } from "seedquake/app";

export default defineApp({
  description: "a balance that BullMQ workers top up",
  roles: { api: { entry: "./api.js" }, worker: { entry: "./worker.js", nodes: 2 }, cache: redis() },
  async operate(op, { signal }) {
    const topUp = op.f === "add" ? { method: "POST", body: JSON.stringify({ amount: op["value"] }) } : {};
    const response = await fetch("http://api:3000/balance", { ...topUp, signal });
    if (!response.ok) throw new Error(await response.text());
    return (await response.json()).balance;
  },
});
