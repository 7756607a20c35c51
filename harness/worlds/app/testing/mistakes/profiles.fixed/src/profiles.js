import { cache, db } from "./clients.js";

// An entry is named after the version that it shows, so none can be stale.
export async function find(id) {
  const [current] = (await db.query("select version from profiles where id::text = $1", [id])).rows;
  if (!current) return undefined;
  const cached = await cache.get(`profile:${id}:${current.version}`);
  if (cached) return JSON.parse(cached);
  const [{ version, ...profile }] = (await db.query("select * from profiles where id = $1", [id])).rows;
  await cache.set(`profile:${id}:${version}`, JSON.stringify(profile), "EX", 3600);
  return profile;
}

export async function rename(id, name) {
  const text = "update profiles set name = $2, version = version + 1 where id::text = $1 returning id, name";
  return (await db.query(text, [id, name])).rows[0];
}
