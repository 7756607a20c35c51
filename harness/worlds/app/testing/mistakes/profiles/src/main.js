import Fastify from "fastify";
import { db } from "./clients.js";
import { find, rename } from "./profiles.js";

const app = Fastify({ logger: true });
const missing = (reply) => reply.code(404).send({ message: "no such profile" });

app.post("/profiles", async ({ body }, reply) => {
  const { rows } = await db.query("insert into profiles (name) values ($1) returning id, name", [body.name]);
  return reply.code(201).send(rows[0]);
});
app.get("/profiles/:id", async ({ params }, reply) => (await find(params.id)) ?? missing(reply));
app.put("/profiles/:id", async ({ params, body }, reply) => (await rename(params.id, body.name)) ?? missing(reply));

await app.listen({ port: process.env.PORT ?? 3333 });
