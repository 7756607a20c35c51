import { createServer } from "node:http";
import { json } from "node:stream/consumers";

const log = [];

createServer(async (request, response) => {
  log.push(...(await json(request).catch(() => [])));
  response.end(JSON.stringify(log));
}).listen(3000);
