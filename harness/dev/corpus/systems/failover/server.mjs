// A register on store1, to which store2 forwards. With the bug, store2 serves requests alone after 10 s without a heartbeat.
import { createServer } from "node:http";

const takeoverMs = process.env.BUG === "slow-failure-detector" ? 10_000 : Number.POSITIVE_INFINITY;

let value = null;
let isPrimary = process.env.HOSTNAME === "store1";
let heardAtMs = performance.now();

/** Returns undefined if the primary does not respond. */
async function forward(path) {
  try {
    const response = await fetch(`http://store1:8080${path}`, { signal: AbortSignal.timeout(200) });
    return await response.text();
  } catch {
    return undefined;
  }
}

async function checkPrimary() {
  if (performance.now() - heardAtMs > takeoverMs) isPrimary = true;
  else if ((await forward("/")) !== undefined) heardAtMs = performance.now();
}

function apply(path) {
  if (path !== "/") value = Number(path.slice(1));
  return JSON.stringify(value);
}

if (!isPrimary) setInterval(checkPrimary, 500);
createServer(async (request, response) => {
  const body = isPrimary ? apply(request.url) : await forward(request.url);
  response.writeHead(body === undefined ? 503 : 200).end(body);
}).listen(8080);
