// Answers before it saves, and saves in place.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";

let sum = existsSync("sum") ? Number(readFileSync("sum", "utf8")) : 0;
createServer((request, response) => {
  sum += Number(request.url.slice(1));
  response.end(String(sum));
  writeFileSync("sum", String(sum));
}).listen(80);
