/** A shop, its PostgreSQL, and a warehouse that must hear of every order. */

import { defineApp, postgres } from "seedquake/app";

export default defineApp({
  description: "a shop that sends an event for each order",
  roles: {
    shop: { entry: "./shop.js", env: { DATABASE_URL: "postgres://shop@db/shop" } },
    db: postgres({ sql: ["./schema.sql"] }),
    warehouse: { entry: "./warehouse.js" },
  },
  async operate(op, { signal }) {
    if (op.f === "order") {
      await fetch("http://shop:3000", { method: "POST", body: JSON.stringify({ quantity: op["quantity"] }), signal });
      return;
    }
    const placed: { id: string }[] = await (await fetch("http://shop:3000", { signal })).json();
    const known: string[] = await (await fetch("http://warehouse:3000", { signal })).json();
    return placed.filter(({ id }) => !known.includes(id)).length;
  },
});
