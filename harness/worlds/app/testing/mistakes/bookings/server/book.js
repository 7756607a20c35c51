module.exports = async (all, { room, day, guest }) => {
  if ((await all("select 1 from bookings where room = ? and day = ?", room, day)).length > 0) return undefined;
  return (await all("insert into bookings (room, day, guest) values (?, ?, ?) returning *", room, day, guest))[0];
};
