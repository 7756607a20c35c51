/** A server for each of the four workloads, with its state in memory. With WRONG, each makes its usual mistake. */

import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const isWrong = process.env.WRONG === "yes";
// The wrong server waits between a check and what it does then, as for a database.
const gapMs = 2;
const [names, rows, done] = [[], [], []];
let [left, lastId] = [0, 0];

const handlers = {
  async claim({ name }) {
    if (names.includes(name)) return false;
    if (isWrong) await sleep(gapMs);
    return names.push(name) > 0;
  },
  restock({ quantity }) {
    left += quantity;
  },
  async buy({ quantity }) {
    if (left < quantity) return false;
    if (isWrong) await sleep(gapMs);
    left -= quantity;
    return true;
  },
  read: () => left,
  async create({ name, value }) {
    const id = lastId + 1;
    if (isWrong) await sleep(gapMs);
    lastId = id;
    rows.push({ id, name, value });
    return id;
  },
  update: ({ name, value }) => rows.some((row) => row.name === name && Object.assign(row, { value })),
  delete({ name }) {
    const at = rows.findIndex((row) => row.name === name);
    return at >= 0 && rows.splice(at, 1).length > 0;
  },
  list: () => [...names, ...rows].reverse(),
  submit({ job }) {
    // The wrong server takes a job that is slow for lost, and starts it again.
    const work = () => sleep(Math.random() * 60).then(() => done.push(job));
    work();
    if (isWrong) sleep(50).then(() => done.includes(job) || work());
  },
  done: () => done,
};

createServer(async (request, response) => {
  const op = await json(request);
  response.end(JSON.stringify((await handlers[op.f](op)) ?? null));
}).listen(3000);
