// Reads, writes a file, and only then changes what it has read: two additions at once lose one.
import { writeFile } from "node:fs/promises";
import Fastify from "fastify";

let count = 0;
const app = Fastify();
app.get("/counter", async () => ({ count }));
app.post("/counter/add", async (request) => {
  const next = count + request.body.by;
  await writeFile("/data/count", String(next));
  count = next;
  return { count };
});
await app.listen({ port: 3000, host: "0.0.0.0" });
