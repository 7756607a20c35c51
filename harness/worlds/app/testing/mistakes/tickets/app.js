import Fastify from "fastify";
import { pool, transaction } from "./db/index.js";
import { placeOrder } from "./orders.js";

const app = Fastify();
const params = { type: "object", properties: { eventId: { type: "integer" } } };

app.post("/v1/events", async ({ body }, reply) => {
  const { rows } = await pool.query("insert into events (title, seats_left) values ($1, $2) returning *", [
    body.title,
    body.seats,
  ]);
  return reply.code(201).send(rows[0]);
});
app.get("/v1/events/:eventId", { schema: { params } }, async ({ params }, reply) => {
  const { rows } = await pool.query("select * from events where id = $1", [params.eventId]);
  return rows[0] ?? reply.code(404).send({ message: "no such event" });
});
app.post("/v1/events/:eventId/orders", { schema: { params } }, async ({ params, body }, reply) => {
  const [status, answer] = await transaction((db) => placeOrder(db, params.eventId, body.seats));
  return reply.code(status).send(answer);
});
app.get("/v1/events/:eventId/orders", { schema: { params } }, async ({ params }) => {
  return (await pool.query("select * from orders where event_id = $1", [params.eventId])).rows;
});

await app.listen({ port: 8080, host: "0.0.0.0" });
