export async function transfer(pool, from, to, amount) {
  const db = await pool.connect();
  try {
    await db.query("begin");
    await db.query("select 1 from accounts where id in ($1, $2) order by id for update", [from, to]);
    const debit = await db.query("update accounts set balance = balance - $2 where id = $1 and balance >= $2", [from, amount]);
    if (debit.rowCount === 1) await db.query("update accounts set balance = balance + $2 where id = $1", [to, amount]);
    await db.query("commit");
    db.release();
    return debit.rowCount === 1;
  } catch (error) {
    db.release(error);
    throw error;
  }
}
