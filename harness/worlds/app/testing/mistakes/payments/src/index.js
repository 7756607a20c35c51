const express = require("express");
const { query } = require("./db");
const record = require("./record");

const app = express().use(express.json());
app.get("/health", (_req, res) => res.json({ uptime: process.uptime() }));
app.post("/payments", async (req, res) => res.status(201).json(await record(req.body.payer, req.body.cents)));
app.get("/payments", async (_req, res) => res.json({ data: await query("select * from payments") }));
app.listen(process.env.PORT);
