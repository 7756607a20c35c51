module.exports = async function redeem(trx, code, customer) {
  const coupon = await trx("coupons").where({ code }).first();
  if (!coupon) return [404, { error: "no such coupon" }];
  if (coupon.used) return [410, { error: "already used" }];
  await trx("redemptions").insert({ code, customer });
  await trx("coupons").where({ code }).update({ used: true });
  return [200, { percent: coupon.percent }];
};
