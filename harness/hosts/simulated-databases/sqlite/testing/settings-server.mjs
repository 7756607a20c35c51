import { createServer } from "node:http";
import { DatabaseSync } from "node:sqlite";

const db = new DatabaseSync("/data/app.db");
db.exec(`pragma journal_mode = ${process.env.JOURNAL}; pragma synchronous = ${process.env.SYNC}`);

createServer((request, response) => {
  if (request.url !== "/") db.prepare("insert into adds values (?)").run(Number(request.url.slice(1)));
  response.end(String(db.prepare("select total(amount) as sum from adds").get().sum));
}).listen(3000);
