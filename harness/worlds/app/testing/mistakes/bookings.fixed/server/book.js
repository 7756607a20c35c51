const insert = `insert into bookings (room, day, guest) select ?1, ?2, ?3
  where not exists (select 1 from bookings where room = ?1 and day = ?2) returning *`;

module.exports = async (all, { room, day, guest }) => (await all(insert, room, day, guest))[0];
