// The same server as server.c. With MAELSTROM set, it is a Maelstrom node.
const fs = require("node:fs");
const { ENDING, WHEN, MAELSTROM } = process.env;

function end() {
  if (ENDING === "abort") throw new Error("it gives up");
  if (ENDING === "hang") setInterval(() => {}, 3_600_000);
  else process.exit(Number(ENDING));
}

function isFirst(marker) {
  const path = MAELSTROM ? marker : `/data/${marker}`;
  if (fs.existsSync(path)) return false;
  fs.writeFileSync(path, "");
  return true;
}

const isRestart = !isFirst("started");

function onRequest() {
  if (WHEN === (isRestart ? "request-after-restart" : "request") && isFirst("ended")) end();
}

function onLine(line) {
  const { src, dest, body } = JSON.parse(line);
  if (body.type === "echo") onRequest();
  const response = { type: `${body.type}_ok`, in_reply_to: body.msg_id, echo: body.echo };
  console.log(JSON.stringify({ src: dest, dest: src, body: response }));
}

function onConnection(client) {
  client.on("error", () => {});
  client.on("data", (text) => {
    onRequest();
    client.end(text);
  });
}

if (WHEN === "sigterm") process.on("SIGTERM", end);
if (isRestart && WHEN === "each-restart") end();
else if (MAELSTROM) require("node:readline").createInterface({ input: process.stdin }).on("line", onLine);
else require("node:net").createServer(onConnection).listen(7000);
