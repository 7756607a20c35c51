import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { finish } from "./probe.js";
import "dotenv/config";
import pino from "pino";
import metrics from "prom-client";
import winston from "winston";

pino().info("to the standard output");
winston
  .createLogger({ transports: [new winston.transports.Console(), new winston.transports.File({ filename: "logs/all" })] })
  .info("to a file");
metrics.collectDefaultMetrics();
const text = await metrics.register.metrics();
const logged = () => readFileSync("logs/all", { encoding: "utf8", flag: "a+" });
while (logged() === "") await sleep(10);
finish(logged(), text.includes("nodejs_heap_size_used_bytes"));
