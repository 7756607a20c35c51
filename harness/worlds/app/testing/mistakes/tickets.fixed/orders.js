export async function placeOrder(db, eventId, seats) {
  const { rows } = await db.query("select seats_left from events where id = $1 for update", [eventId]);
  if (rows.length === 0) return [404, { message: "no such event" }];
  if (rows[0].seats_left < seats) return [409, { message: "sold out" }];
  await db.query("update events set seats_left = seats_left - $2 where id = $1", [eventId, seats]);
  return [201, (await db.query("insert into orders (event_id, seats) values ($1, $2) returning *", [eventId, seats])).rows[0]];
}
