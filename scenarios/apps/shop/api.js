/** A shop that keeps its orders in a store, and serves its metrics with prom-client. */

import { createServer } from "node:http";
import { Counter, Gauge, Histogram, register } from "prom-client";

const requests = new Counter({ name: "shop_requests_total", help: "Requests by their status.", labelNames: ["code"] });
const seconds = new Histogram({ name: "shop_order_seconds", help: "How long an order takes.", buckets: [0.05, 0.25, 1, 5] });
const exported = new Counter({ name: "shop_exports_total", help: "Exports of the books.", labelNames: ["result"] });
const reachable = new Gauge({ name: "shop_store_reachable", help: "1 if the store answered last time." });
new Gauge({ name: "shop_start_time_seconds", help: "When the process started." }).setToCurrentTime();

/** Whether the store has taken it. */
async function save(path) {
  const isSaved = await fetch(`http://store:4000${path}`, { method: "POST", signal: AbortSignal.timeout(1000) }).then(
    (response) => response.ok,
    () => false,
  );
  reachable.set(Number(isSaved));
  return isSaved;
}

createServer(async (request, response) => {
  if (request.url === "/metrics") {
    response.setHeader("content-type", register.contentType);
    response.end(await register.metrics());
  } else if (request.url === "/news") {
    // The client waits for news as long as it likes, and then hangs up.
    response.on("close", () => requests.inc({ code: 499 }));
  } else {
    const end = seconds.startTimer();
    response.statusCode = (await save("/orders")) ? 200 : 503;
    end();
    requests.inc({ code: response.statusCode });
    response.end();
  }
}).listen(3000);

for (const result of ["done", "failed"]) exported.inc({ result }, 0);
setInterval(async () => exported.inc({ result: (await save("/books")) ? "done" : "failed" }), 30 * 60_000);
setTimeout(() => save("/hello"), 100);
