// A shop with two bugs: a sale checks the stock and then lowers it, and it records the sale in a separate command.
import { createServer } from "node:http";
import Redis from "ioredis";

const redis = new Redis(process.env.REDIS_URL);
redis.on("error", () => {});

async function route(method, [, , id, action], body) {
  if (method === "POST" && id === undefined) {
    const created = await redis.incr("items");
    await redis.set(`stock:${created}`, body.stock);
    return [201, { id: created, stock: body.stock }];
  }
  const stock = await redis.get(`stock:${id}`);
  if (stock === null) return [404, { error: "no such item" }];
  if (action === undefined) return [200, { id: Number(id), stock: Number(stock) }];
  if (Number(stock) < 1) return [409, { error: "sold out" }];
  await redis.decr(`stock:${id}`);
  await redis.incr(`sales:${id}`);
  return [201, { sold: true }];
}

createServer(async (request, response) => {
  let text = "";
  for await (const chunk of request) text += chunk;
  const [status, body] = await route(request.method, request.url.split("/"), JSON.parse(text || "{}")).catch(() => [500, {}]);
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}).listen(process.env.PORT);
