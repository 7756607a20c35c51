import type { Pool } from "pg";

export async function deposit(db: Pool, id: string, cents: number): Promise<boolean> {
  const { rowCount } = await db.query("update wallets set cents = cents + $2, updated_at = now() where id::text = $1", [
    id,
    cents,
  ]);
  return rowCount === 1;
}
