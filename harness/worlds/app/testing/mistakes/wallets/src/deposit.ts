import type { Pool } from "pg";

export async function deposit(db: Pool, id: string, cents: number): Promise<boolean> {
  const [wallet] = (await db.query("select cents from wallets where id::text = $1", [id])).rows;
  if (!wallet) return false;
  await db.query("update wallets set cents = $2, updated_at = now() where id = $1", [id, wallet.cents + cents]);
  return true;
}
