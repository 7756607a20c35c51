/** A warehouse that remembers the orders it was told of. An event that arrives twice counts once. */

import { createServer } from "node:http";
import { json } from "node:stream/consumers";

const orders = new Set();

createServer(async (request, response) => {
  if (request.method === "POST") orders.add((await json(request)).id);
  response.end(JSON.stringify([...orders]));
}).listen(3000);
