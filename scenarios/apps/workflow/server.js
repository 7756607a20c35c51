/** A shop on BullMQ. Each order is charged, waits for its cancellation period, and is shipped. The variable BUG plants a bug. */

import { createServer } from "node:http";
import { Queue, Worker } from "bullmq";

const { BUG } = process.env;
const connection = { host: "cache" };
const retries = { attempts: 50, backoff: 1_000 };
const queue = new Queue("orders", { connection }).on("error", () => {});

function keyOf(path, order) {
  if (BUG === "no-key" && path === "charges") return {};
  return { "idempotency-key": BUG === "new-key" ? crypto.randomUUID() : `${path}-${order}` };
}

async function call(path, order) {
  const request = { method: "POST", headers: keyOf(path, order), body: JSON.stringify({ order }) };
  const response = await fetch(`https://pay.example.com/${path}`, { ...request, signal: AbortSignal.timeout(3_000) });
  await response.text();
  if (!response.ok) throw new Error(`status ${response.status}`);
}

async function work({ name, data: { order } }) {
  if (name === "ship") return call("shipments", order);
  await call("charges", order);
  await queue.add("ship", { order }, { ...retries, jobId: `ship-${order}`, delay: 2_000 });
}

// By default, BullMQ gives a job up when its worker has died twice.
new Worker("orders", work, { connection, concurrency: 5, maxStalledCount: 50 }).on("error", () => {});

createServer(async (request, response) => {
  const order = Number(request.url.split("/").pop());
  if (BUG === "early-response") response.end();
  try {
    await queue.add("charge", { order }, { ...retries, jobId: `charge-${order}` });
  } catch {
    response.statusCode = 503;
  }
  response.end();
}).listen(3000);
