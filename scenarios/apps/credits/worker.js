/**
 * A BullMQ worker that credits top-ups. While it is paused its lock runs out and another worker gets the job, so both credit it. With
 * IDEMPOTENT, the entry of the ledger is set and not added to, and doing a job twice does no harm.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { Worker } from "bullmq";
import { Redis } from "ioredis";

const connection = { host: "cache" };
const redis = new Redis(connection);
const isIdempotent = process.env.IDEMPOTENT === "yes";

async function credit({ id, data }) {
  // It stands for the rest of the work, such as asking a bank.
  await sleep(200);
  await (isIdempotent ? redis.hset("ledger", id, data.amount) : redis.hincrby("ledger", id, data.amount));
}

// Both times are 30 s by default. A pause of that length does the same there.
new Worker("credits", credit, { connection, lockDuration: 300, stalledInterval: 200 }).on("error", ({ message }) =>
  console.log(message),
);
