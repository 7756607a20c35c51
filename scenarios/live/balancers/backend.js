/** A back end. It has more to do after it has counted, so it can die between the work and the answer. */

import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

createServer(async ({ method, url }, response) => {
  const total = await (await fetch(`http://store:4000${url}`, { method })).text();
  if (method === "POST") console.log(`counted ${url.slice(1)}`);
  await sleep(method === "POST" ? 300 : 30);
  response.end(total);
}).listen(3000);
