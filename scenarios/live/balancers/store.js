/** The one counter behind both back ends. */

import { createServer } from "node:http";

let total = 0;
createServer((request, response) => {
  if (request.method === "POST") total += Number(request.url.slice(1));
  response.end(String(total));
}).listen(4000);
