/** What every client of PostgreSQL is asked to do. Each number from 1001 on stands on one line of the client's file, so its statement can be traced. */

export const url = "postgres://shop:secret@db/shop";

/** `db` has a pool of two connections, so that five transactions must wait for a connection and for each other's lock. */
export async function tour(db) {
  await db.insert();
  const again = await db.insert().catch((error) => db.codeOf(error));
  const undone = await db.undo().catch((error) => error.message);
  await Promise.all([db.add(), db.add(), db.add(), db.read(), db.add(), db.add(), db.read()]);
  console.log("result", again, undone, await db.read());
}
