// A counter of visits. Without FIXED, one of two visits that overlap is lost.

import pg from "pg";

const db = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const row = async (sql, ...values) => (await db.query(sql, values)).rows[0];

export async function GET() {
  return Response.json(await row("select count from visits"));
}

export async function POST(request) {
  const { by } = await request.json();
  if (process.env.FIXED) return Response.json(await row("update visits set count = count + $1 returning count", by));
  const { count } = await row("select count from visits");
  return Response.json(await row("update visits set count = $1 returning count", count + by));
}
