export async function topUp(redis, number, key, amount) {
  const before = await redis.get(`done:${number}:${key}`);
  if (before !== null) return Number(before);
  const credit = await redis.incrby(`credit:${number}`, amount);
  await redis.set(`done:${number}:${key}`, credit, "EX", 86400);
  return credit;
}
