// A counter that syncs in the background, tells a subscriber of each request, and shuts down in order. BUG plants one of the mistakes of kernel.yaml.
import { appendFileSync, closeSync, fsync, fsyncSync, ftruncateSync, openSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

const { BUG, NEWS_BYTES = "1" } = process.env;

const log = openSync("/data/log", "a+");
const [whole] = /^(?:-?\d+\n)*/.exec(readFileSync(log, "utf8"));
ftruncateSync(log, whole.length);
fsyncSync(log);
fsyncSync(openSync("/data"));
let count = whole.split("\n").reduce((sum, line) => sum + Number(line), 0);

let running;
/** A sync that has begun does not cover later writes, so they must not wait for that one. */
function sync() {
  if (BUG === "joins-sync" && running !== undefined) return running;
  running = promisify(fsync)(log).finally(() => {
    running = undefined;
  });
  return running;
}

let subscriber;
async function publish() {
  subscriber ??= connect(7000, "subscriber")
    .on("error", () => {})
    .unref();
  if (BUG === "waits-for-reader") await new Promise((done) => subscriber.write(Buffer.alloc(Number(NEWS_BYTES)), done));
  else if (!subscriber.writableNeedDrain) subscriber.write(Buffer.alloc(Number(NEWS_BYTES)));
}

const server = createServer(async (request, response) => {
  const clock = BUG === "times-by-date" ? Date : performance;
  const began = clock.now();
  const by = Number(request.url.slice(1));
  if (clock.now() < began) throw new Error("a duration is negative");
  // Stands for a call of another service.
  await sleep(30);
  appendFileSync(log, `${by}\n`);
  count += by;
  const seen = count;
  await Promise.all([sync(), publish()]);
  response.end(String(seen));
}).listen(80);

process.on("SIGTERM", () => {
  // Requests that are under way still need the log.
  if (BUG === "closes-log-first") closeSync(log);
  server.close();
});
