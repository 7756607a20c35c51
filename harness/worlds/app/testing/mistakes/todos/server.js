import { randomUUID } from "node:crypto";
import express from "express";
import { change, load } from "./store.js";

const app = express().use(express.json());

app.get("/todos", async (_req, res) => res.json(await load()));
app.post("/todos", async (req, res) => {
  const todo = { id: randomUUID(), title: req.body.title, done: false, createdAt: Date.now() };
  await change((todos) => todos.push(todo));
  res.status(201).json(todo);
});
app.patch("/todos/:id", async (req, res) => {
  const todo = await change((todos) => {
    const found = todos.find(({ id }) => id === req.params.id);
    return found && Object.assign(found, { done: req.body.done });
  });
  res.status(todo ? 200 : 404).json(todo ?? { error: "not found" });
});

app.listen(3000);
