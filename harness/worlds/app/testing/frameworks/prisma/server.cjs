// Posts with likes. Without FIXED, one of two likes that overlap is lost.

const { PrismaClient } = require("@prisma/client");
const express = require("express");

const { post } = new PrismaClient();
const mailer = require("nodemailer").createTransport({ service: "gmail", auth: { user: "posts", pass: "secret" } });
const app = express().use(express.json());
const route = (work) => (request, response, next) =>
  work(request.body, { id: Number(request.params.id) || 0 }).then(
    (result) => response.json(result),
    (error) => (error.code in statuses ? response.status(statuses[error.code]).json({ error: error.code }) : next(error)),
  );
const statuses = { P2002: 409, P2025: 404 };

async function create({ title }) {
  const created = await post.create({ data: { title: String(title) } });
  await mailer.sendMail({ from: "posts@example.com", to: "editor@example.com", subject: "A new post", text: created.title });
  return created;
}

const read = (_body, where) => post.findUniqueOrThrow({ where });

async function like(body, where) {
  const by = Number(body.by) || 1;
  const likes = process.env.FIXED ? { increment: by } : (await read(body, where)).likes + by;
  return post.update({ where, data: { likes } });
}

app.post("/posts", route(create));
app.get("/posts/:id", route(read));
app.post("/posts/:id/likes", route(like));
app.listen(3000);
