// A counter that saves its whole state in one file, and answers once one of two backups has heard of it. BUG plants one of the mistakes of kernel.yaml.
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";

const { BUG, PADDING = "0", IDLE_MS } = process.env;

// The count stands at both ends of the file.
const [first, last] = existsSync("/data/state") ? readFileSync("/data/state", "latin1").split(/ +/) : ["0", "0"];
if (first !== last) throw new Error("the state is half old and half new");
let count = Number(first);

/** Under a kill, one write of a small state is all or nothing, but that of a large one is not. */
function save() {
  const state = `${String(count).padEnd(8)}${" ".repeat(Number(PADDING))}${String(count).padStart(8)}`;
  const isInPlace = BUG === "overwrites" && existsSync("/data/state");
  writeFileSync(isInPlace ? "/data/state" : "/data/next", state, { flag: isInPlace ? "r+" : "w" });
  if (!isInPlace) renameSync("/data/next", "/data/state");
}

/** The kernel of a paused backup accepts and acknowledges, so no error comes, and it takes a time limit to notice the silence. */
async function tell(host) {
  const socket = connect({ host, port: 7000, signal: BUG === "waits-for-error" ? undefined : AbortSignal.timeout(200) });
  socket.write(`${count}\n`);
  await text(socket);
}

async function backUp() {
  if (BUG === "needs-both") await Promise.all([tell("backup1"), tell("backup2")]);
  else await tell("backup1").catch(() => tell("backup2"));
}

const server = createServer(async (request, response) => {
  idle?.refresh();
  const began = performance.now();
  count += Number(request.url.slice(1));
  const seen = count;
  if (idle === undefined) save();
  await backUp().catch(() => response.writeHead(503));
  if (performance.now() - began > 6_000) throw new Error("a request took longer than TCP takes to give up");
  response.end(String(seen));
}).listen(80);

// With IDLE_MS it closes when no request comes, and saves only as the process ends. Timers no longer run by then.
const idle = IDLE_MS && setTimeout(() => server.close(), Number(IDLE_MS));
if (idle) process.on("exit", BUG === "saves-later" ? () => setTimeout(save) : save);
