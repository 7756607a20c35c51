import { serve } from "@hono/node-server";
import { Hono } from "hono";

let count = 0;
const app = new Hono();
app.get("/counter", (c) => c.json({ count }));
app.post("/counter/add", async (c) => {
  count += (await c.req.json()).by;
  return c.json({ count });
});
serve({ fetch: app.fetch, port: 3000 });
