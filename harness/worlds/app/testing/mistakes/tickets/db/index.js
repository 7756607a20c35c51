import pg from "pg";

export const pool = new pg.Pool().on("error", console.error).on("connect", (client) => client.on("error", console.error));

export async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query("begin");
    const result = await work(client);
    await client.query("commit");
    client.release();
    return result;
  } catch (error) {
    client.release(error);
    throw error;
  }
}
