import { readFileSync } from "node:fs";
import { serve } from "@hono/node-server";
import { Hono } from "hono";
import Redis from "ioredis";
import { topUp } from "./top-up.js";

const redis = new Redis(process.env.REDIS_URL).on("error", console.error);
const spec = readFileSync(new URL("../public/openapi.yaml", import.meta.url), "utf8");
const app = new Hono();

app.get("/openapi.yaml", (c) => c.text(spec));
app.get("/phones/:number", async (c) => c.json({ credit: Number(await redis.get(`credit:${c.req.param("number")}`)) }));
app.post("/phones/:number/top-ups", async (c) => {
  const key = c.req.header("Idempotency-Key");
  if (!key) return c.json({ error: "Idempotency-Key is required" }, 400);
  return c.json({ credit: await topUp(redis, c.req.param("number"), key, (await c.req.json()).amount) });
});

serve({ fetch: app.fetch, port: Number(process.env.API_PORT) });
