module.exports = async function redeem(trx, code, customer) {
  const coupon = await trx("coupons").where({ code }).first();
  if (!coupon) return [404, { error: "no such coupon" }];
  if ((await trx("coupons").where({ code, used: false }).update({ used: true })) === 0) return [410, { error: "already used" }];
  await trx("redemptions").insert({ code, customer });
  return [200, { percent: coupon.percent }];
};
