const { randomBytes } = require("node:crypto");
const express = require("express");
const Redis = require("ioredis");

// A command whose answer was lost is not sent again, as it may have been carried out.
const redis = new Redis(process.env.REDIS_URL, { autoResendUnfulfilledCommands: false }).on("error", console.error);
const carts = require("./carts")(redis);
const app = express().use(express.json());

app.param("cartId", async (_req, res, next, id) => ((await redis.sismember("carts", id)) ? next() : res.sendStatus(404)));
app.post("/carts", async (_req, res) => {
  const id = randomBytes(8).toString("hex");
  await redis.sadd("carts", id);
  res.status(201).json({ id });
});
app.get("/carts/:cartId", async (req, res) => res.json({ id: req.params.cartId, items: await carts.items(req.params.cartId) }));
app.post("/carts/:cartId/items", async (req, res) => {
  await carts.add(req.params.cartId, req.body.sku, req.body.quantity);
  res.sendStatus(204);
});

const PORT = 7000;
app.listen(PORT);
