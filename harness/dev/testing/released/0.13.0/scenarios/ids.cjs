// The same server as ids.c.
const fs = require("node:fs");
const bug = fs.existsSync("/data/started") ? process.env.BUG : "";
fs.writeFileSync("/data/started", "");
const respond = (client) => client.on("error", () => {}).end(bug === "errors" ? "" : crypto.randomUUID());
if (bug === "hangs") setInterval(() => {}, 60_000);
else require("node:net").createServer(respond).listen(7000);
