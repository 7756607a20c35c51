// json-server as its page shows it, which writes its file in place. With SAFE it writes a new file, syncs it and renames it.
import { closeSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import jsonServer from "json-server";
import low from "lowdb";

const sync = (path) => {
  const file = openSync(path, "r");
  fsyncSync(file);
  closeSync(file);
};
const safe = {
  read: () => JSON.parse(readFileSync("json-db.json", "utf8")),
  write(data) {
    writeFileSync("json-db.new", JSON.stringify(data));
    sync("json-db.new");
    renameSync("json-db.new", "json-db.json");
    sync(".");
  },
};

const server = jsonServer.create();
server.use(jsonServer.defaults({ logger: false }));
server.use(jsonServer.router(process.env.SAFE ? low(safe) : "json-db.json"));
server.listen(3000);
