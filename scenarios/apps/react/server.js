/** A list in memory. It remembers removals, so a request may arrive twice. */

import { createServer } from "node:http";
import { json } from "node:stream/consumers";

const [added, removed] = [new Set(), new Set()];

createServer(async (request, response) => {
  if (request.method === "GET") return response.end(JSON.stringify([...added].filter((item) => !removed.has(item))));
  const edit = await json(request).catch(() => undefined);
  if (edit !== undefined) (edit.f === "add" ? added : removed).add(edit.item);
  response.end("null");
}).listen(3000);
