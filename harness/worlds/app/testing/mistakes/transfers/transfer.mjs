export async function transfer(pool, from, to, amount) {
  const debit = await pool.query("update accounts set balance = balance - $2 where id = $1 and balance >= $2", [from, amount]);
  if (debit.rowCount === 0) return false;
  await pool.query("update accounts set balance = balance + $2 where id = $1", [to, amount]);
  return true;
}
