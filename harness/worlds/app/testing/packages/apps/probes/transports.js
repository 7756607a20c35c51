import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import pino from "pino";
import { finish } from "./probe.js";

const targets = [
  { target: "pino-pretty", options: { destination: "pretty.log", colorize: false } },
  { target: "pino/file", level: "warn", options: { destination: "warnings.log" } },
];
const log = pino({ base: null, timestamp: false, transport: { targets } });
log.info("begins");
log.warn("ends");
const logged = (name) => readFileSync(name, { encoding: "utf8", flag: "a+" });
while (!["pretty.log", "warnings.log"].every((name) => logged(name).includes("ends"))) await sleep(10);
finish(logged("pretty.log"), logged("warnings.log"));
