import { cache, db } from "./clients.js";

export async function find(id) {
  const cached = await cache.get(`profile:${id}`);
  if (cached) return JSON.parse(cached);
  const [profile] = (await db.query("select id, name from profiles where id::text = $1", [id])).rows;
  if (profile) await cache.set(`profile:${id}`, JSON.stringify(profile));
  return profile;
}

export async function rename(id, name) {
  const [profile] = (await db.query("update profiles set name = $2 where id::text = $1 returning id, name", [id, name])).rows;
  await cache.del(`profile:${id}`);
  return profile;
}
