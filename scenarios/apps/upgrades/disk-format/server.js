// A counter in a file. Version 1 stores {"count": 3}. Version 2 calls the field "total", and reads both formats.
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";

const { VERSION, KEEP_OLD_FIELD } = process.env;
const file = "/data/counter.json";
const stored = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
let count = (VERSION === "1" ? stored.count : (stored.total ?? stored.count)) ?? 0;

function save() {
  const record = VERSION === "1" ? { count } : { total: count, ...(KEEP_OLD_FIELD === "true" && { count }) };
  writeFileSync(`${file}.new`, JSON.stringify(record));
  renameSync(`${file}.new`, file);
}

createServer((request, response) => {
  if (request.method === "POST") {
    count++;
    save();
  }
  response.setHeader("content-type", "application/json").end(JSON.stringify({ count }));
}).listen(3000);
