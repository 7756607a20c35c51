/** A server that hands each top-up to a BullMQ worker, and answers when it is done. */

import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { Queue, QueueEvents } from "bullmq";
import { Redis } from "ioredis";

const connection = { host: "cache" };
const [queue, events, redis] = [
  new Queue("credits", { connection }),
  new QueueEvents("credits", { connection }),
  new Redis(connection),
];

async function topUp({ amount }) {
  const job = await queue.add("top-up", { amount });
  await job.waitUntilFinished(events);
  return {};
}

async function balance() {
  return { balance: (await redis.hvals("ledger")).reduce((sum, amount) => sum + Number(amount), 0) };
}

await events.waitUntilReady();
createServer(async (request, response) => {
  try {
    response.end(JSON.stringify(request.method === "POST" ? await topUp(await json(request)) : await balance()));
  } catch (error) {
    response.writeHead(500).end(error.message);
  }
}).listen(3000);
