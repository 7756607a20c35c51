const express = require("express");
const knex = require("knex")(require("./knexfile"));
const redeem = require("./redeem");

const coupons = express.Router();
coupons.post("/", async (req, res) => {
  const { code, percent } = req.body;
  const [coupon] = await knex("coupons").insert({ code, percent }).onConflict("code").ignore().returning("*");
  res.status(coupon ? 201 : 409).json(coupon ?? { error: "the code exists" });
});
coupons.get("/:code", async (req, res) => {
  const coupon = await knex("coupons").where("code", req.params.code).first();
  res.status(coupon ? 200 : 404).json(coupon ?? { error: "no such coupon" });
});
coupons.post("/:code/redeem", async (req, res) => {
  const [status, body] = await knex.transaction((trx) => redeem(trx, req.params.code, req.body.customer));
  res.status(status).json(body);
});

module.exports = express().use(express.json()).use("/api/coupons", coupons);
