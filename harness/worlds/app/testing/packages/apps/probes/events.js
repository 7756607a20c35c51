import { once } from "node:events";
import { createServer } from "node:http";
import { EventSource } from "eventsource";
import cron from "node-cron";
import yargs from "yargs";
import { finish, listen } from "./probe.js";

const { word } = yargs(process.argv.slice(2)).default("word", "tick").parse();
const url = await listen(
  createServer((_, response) => {
    response.writeHead(200, { "content-type": "text/event-stream" });
    cron.schedule("* * * * * *", () => response.write(`data: ${word}\n\n`));
  }),
);
const [{ data }] = await once(new EventSource(url), "message");
finish(data);
