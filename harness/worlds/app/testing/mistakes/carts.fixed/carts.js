module.exports = (redis) => ({
  async items(id) {
    return Object.fromEntries(Object.entries(await redis.hgetall(`cart:${id}`)).map(([sku, count]) => [sku, Number(count)]));
  },
  async add(id, sku, quantity) {
    await redis.hincrby(`cart:${id}`, sku, quantity);
  },
});
