/** Vendure on PostgreSQL. A customer who has an order adds one more item to it. */

import { defineApp, postgres } from "seedquake/app";

const env = { VENDURE_DISABLE_TELEMETRY: "true" };
const graphql = (query: string): RequestInit => ({ method: "POST", body: JSON.stringify({ query }) });
const addItem = graphql("mutation { addItemToOrder(productVariantId: 1, quantity: 1) { ...on Order { totalQuantity } } }");

export default defineApp({
  roles: {
    api: { entry: "./server.cjs", env: { ...env, DATABASE_URL: "postgres://app:app@db/app" } },
    db: postgres({ setup: { entry: "./setup.cjs", env } }),
  },
  async login({ fetch }) {
    await fetch("/shop-api", addItem);
    return {};
  },
  flows: {
    async cart({ fetch }) {
      await fetch("/shop-api", addItem);
      await fetch("/shop-api", graphql("query { activeOrder { totalQuantity lines { quantity } } }"));
    },
  },
});
