/** A shop, its Redis, and a stub for the provider that charges and ships its orders. */

import { defineApp, httpStub, redis } from "seedquake/app";

export default defineApp({
  description: "a shop that charges and ships each order in two BullMQ jobs",
  roles: {
    api: { entry: "./server.js", nodes: 2 },
    cache: redis({ appendfsync: "always" }),
    provider: httpStub({ hosts: ["pay.example.com"], effects: { charged: "POST /charges", shipped: "POST /shipments" } }),
  },
  async operate(op, { server, signal }) {
    const response = await fetch(`http://${server}:3000/orders/${op["job"]}`, { method: "POST", signal });
    if (!response.ok) throw new Error(`status ${response.status}`);
  },
});
