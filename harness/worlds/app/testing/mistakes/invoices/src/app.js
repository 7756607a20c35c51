import Fastify from "fastify";
import { bill } from "./bill.js";
import { db } from "./db.js";

const app = Fastify();
const customer = (id) => db.prepare("select * from customers where id = ?").get(id);

app.post("/customers", ({ body }, reply) => {
  reply.code(201).send(db.prepare("insert into customers (name) values (?) returning *").get(body.name));
});
app.get("/customers", () => db.prepare("select * from customers").all());
app.get("/invoices", () => db.prepare("select * from invoices").all());
app.post("/invoices", ({ body }, reply) => {
  if (!customer(body.customerId)) reply.code(404).send({ message: "no such customer" });
  else reply.code(201).send(bill(body.customerId, body.total));
});

app.listen({ port: Number(process.env.PORT) });
