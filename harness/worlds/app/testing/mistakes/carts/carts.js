module.exports = (redis) => ({
  async items(id) {
    return JSON.parse((await redis.get(`cart:${id}`)) ?? "{}");
  },
  async add(id, sku, quantity) {
    const items = await this.items(id);
    items[sku] = (items[sku] ?? 0) + quantity;
    await redis.set(`cart:${id}`, JSON.stringify(items));
  },
});
