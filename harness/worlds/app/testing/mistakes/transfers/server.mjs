import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";
import { transfer } from "./transfer.mjs";

const pool = new pg.Pool({ connectionString: process.env.POSTGRES_URL });
pool.on("error", console.error).on("connect", (client) => client.on("error", console.error));

async function route(request) {
  const line = `${request.method} ${request.url}`;
  if (line === "GET /accounts") return [200, (await pool.query("select * from accounts order by id")).rows];
  if (line === "POST /accounts") {
    const { opening } = await json(request);
    return [201, (await pool.query("insert into accounts (balance) values ($1) returning *", [opening])).rows[0]];
  }
  if (line !== "POST /transfers") return [404, { error: "no such route" }];
  const { fromAccountId, toAccountId, amount } = await json(request);
  const known = await pool.query("select 1 from accounts where id in ($1::numeric, $2::numeric)", [fromAccountId, toAccountId]);
  if (known.rowCount !== 2) return [422, { error: "two different accounts are needed" }];
  return (await transfer(pool, fromAccountId, toAccountId, amount)) ? [200, { amount }] : [422, { error: "insufficient funds" }];
}

createServer(async (request, response) => {
  const [status, body] = await route(request).catch((error) => [500, { error: error.message }]);
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}).listen(process.env.HTTP_PORT);
