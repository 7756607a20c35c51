/** A register on a primary and a standby. The primary responds at once, and sends its value to the standby twice a second. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";

const file = "/data/value.json";
const isFirstServer = process.env["NAME"] === "db1";
const peer = isFirstServer ? "db2" : "db1";

// db1 is the primary until it fails. It then returns as the standby of db2.
let isPrimary = isFirstServer && !existsSync(file);
let lastHeartbeatMs = Date.now();
if (!existsSync(file)) writeFileSync(file, "null");

createServer((request, response) => {
  const [path, value = "null"] = request.url!.split("?");
  if (path === "/replicate") {
    lastHeartbeatMs = Date.now();
    writeFileSync(file, value);
  } else if (!isPrimary) {
    response.statusCode = 503;
  } else if (path === "/write") {
    // The bug: the write is acknowledged before the standby has it.
    writeFileSync(file, value);
  }
  response.end(readFileSync(file));
}).listen(3000);

setInterval(() => {
  if (isPrimary) {
    fetch(`http://${peer}:3000/replicate?${readFileSync(file, "utf8")}`)
      .then((response) => response.text())
      .catch(() => {});
  } else if (!isFirstServer && Date.now() - lastHeartbeatMs > 900) {
    isPrimary = true;
    console.log("promoted to primary");
  }
}, 500);
