// A list of items. COLUMN is the column that has their names, and SELECT is what its prepared statement selects.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";

const { COLUMN = "name", SELECT = `id, ${COLUMN} as name` } = process.env;
const db = new pg.Pool({ host: "db", user: "shop" });
db.on("error", () => {});

async function handle(request) {
  if (request.method === "GET") return (await db.query({ name: "list", text: `select ${SELECT} from items order by id` })).rows;
  const { name } = await json(request);
  return (await db.query(`insert into items (${COLUMN}) values ($1) returning id`, [name])).rows[0];
}

createServer((request, response) => {
  const send = (status, body) => response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  handle(request).then(
    (body) => send(200, body),
    (error) => send(500, { error: error.message }),
  );
}).listen(3000);
