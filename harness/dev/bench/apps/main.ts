/** npm run bench -- apps: what hosting costs in memory, against real sockets, at each start of a process, and with PostgreSQL. Installs Express and ws. */

import { execSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { readDefinition } from "../../../hosts/nodejs/describe.ts";
import { inMacrotask } from "../../../hosts/nodejs/drain.ts";
import { leadGlobals } from "../../../hosts/nodejs/globals.ts";
import { bundleProgram } from "../../../hosts/nodejs/modules/bundle.ts";
import { loadProgram } from "../../../hosts/nodejs/program.ts";
import { prepareFile, writeFiles } from "../../../hosts/nodejs/testing/project.ts";
import { embeddedSqlite } from "../../../hosts/simulated-databases/sqlite/index.ts";
import { catalogueFor, readCases } from "../../../project/load.ts";
import { prepare } from "../../../run/prepare.ts";
import type { Prepared } from "../../../run/prepared.ts";
import { runOnce } from "../../../run/simulate.ts";

const project = mkdtempSync(join(tmpdir(), "seedquake-bench-"));
process.on("exit", () => rmSync(project, { recursive: true, force: true }));

const appOf = (nodes: number, messages: number): string => `import { defineApp } from "seedquake/app";
  import { talk } from "./echo.js";
  export default defineApp({
    roles: { echo: { entry: "./server.js", nodes: ${nodes} } },
    timeoutMs: 600_000,
    operate: (_, { servers }) => Promise.all(servers.map((host) => talk(host + ":80", ${messages}))),
  });`;
const scenarioOf = (app: string): string =>
  `app: ./${app}\nclients: 1\nworkload: { counter: { operations: 1, within: 1s } }\ncheck: invariants\nstrategy: random\nsettle: 600s\n`;
const messages = 5_000;

writeFiles(project, {
  "package.json": '{ "type": "module", "dependencies": { "express": "5.3.0", "ws": "8.23.4" } }',
  "echo.js": `import WebSocket, { WebSocketServer } from "ws";
    export const serve = (port, listening) =>
      new WebSocketServer({ port, host: "127.0.0.1" }, listening).on("connection", (socket) => socket.on("message", (data) => socket.send(data)));
    export const talk = (address, left) => new Promise((done) => {
      const socket = new WebSocket("ws://" + address);
      const next = () => (left-- > 0 ? socket.send(JSON.stringify({ left, text: "x".repeat(80) })) : socket.close());
      socket.on("open", next).on("message", next).on("close", done);
    });`,
  "server.js": 'import { serve } from "./echo.js"; serve(80);',
  "five.app.js": appOf(5, 2),
  "five.yaml": scenarioOf("five.app.js"),
  "busy.app.js": appOf(1, messages),
  "busy.yaml": scenarioOf("busy.app.js"),
  "express.js":
    'import express from "express"; express().use(express.json()).listen(80); export default { roles: {}, operate() {} };',
});
execSync("npm install --no-audit --no-fund --ignore-scripts --silent", { cwd: project });

async function cpuMs(work: () => unknown): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

/** The median CPU time of each, in ms. They take turns, so that both meet the same machine. */
async function inTurns(works: readonly (() => unknown)[]): Promise<number[]> {
  const times = works.map((): number[] => []);
  for (let turn = 0; turn < 9; turn++) for (const [i, work] of works.entries()) times[i]!.push(await cpuMs(work));
  return times.map((own) => own.sort((a, b) => a - b)[4]!);
}

async function play(prepared: Prepared, seed: number): Promise<void> {
  const run = await inMacrotask(() => runOnce(prepared, seed));
  if (run.verdict !== "valid") throw new Error(run.violation?.sentence ?? run.unknown);
}

async function traffic(): Promise<string> {
  const prepared = await prepareFile(join(project, "busy.yaml"));
  const { serve, talk } = await import(pathToFileURL(join(project, "echo.js")).href);
  const server = await new Promise<{ address(): { port: number }; close(): void }>((resolve) => {
    const made = serve(0, () => resolve(made));
  });
  // The operation of the workload, and the two that follow the heal.
  const talks = 3;
  const onLoopback = async (): Promise<void> => {
    for (let i = 0; i < talks; i++) await talk(`127.0.0.1:${server.address().port}`, messages);
  };
  const [real, hosted] = await inTurns([onLoopback, () => play(prepared, 1)]);
  server.close();
  return `${talks * messages} round trips over ws: ${hosted!.toFixed(0)} ms hosted, ${real!.toFixed(0)} ms on loopback, ${(hosted! / real!).toFixed(2)} times`;
}

async function heap(): Promise<string> {
  const prepared = await prepareFile(join(project, "five.yaml"));
  const usedAfter = async (first: number, runs: number): Promise<number> => {
    for (let seed = first; seed < first + runs; seed++) await play(prepared, seed);
    for (let i = 0; i < 3; i++) await inMacrotask(() => gc!());
    return process.memoryUsage().heapUsed / 1e6;
  };
  const [warm, last] = [await usedAfter(1, 100), await usedAfter(101, 2_000)];
  return `heap over 2,000 runs of five nodes: ${warm.toFixed(1)} MB -> ${last.toFixed(1)} MB`;
}

async function start(): Promise<string> {
  const starts = 20;
  const starter = async (shares: boolean) => {
    const bundle = await bundleProgram(join(project, "express.js"), { root: project, from: project, shares });
    writeFiles(project, { [bundle.name]: bundle.text });
    const program = loadProgram(join(project, bundle.name), embeddedSqlite);
    return () =>
      inMacrotask(() => {
        const release = leadGlobals();
        for (let i = 0; i < starts; i++) readDefinition(program);
        release();
      });
  };
  const [alone, sharing] = await inTurns([await starter(false), await starter(true)]);
  return `a start of Express: ${(sharing! / starts).toFixed(1)} ms with shared packages, ${(alone! / starts).toFixed(1)} ms without, ${(sharing! / alone!).toFixed(2)} times`;
}

/** Takes minutes, so it runs only when it is named. */
async function bank(): Promise<string> {
  const path = "scenarios/apps/bank/bank.yaml";
  const catalogue = await catalogueFor(new URL("../../../registry.js", import.meta.url).href, [path]);
  const [right, wrong] = readCases(path, catalogue).map((scenario) => prepare(scenario, catalogue));
  const after = async (first: number, last: number): Promise<string> => {
    const ms = await cpuMs(async () => {
      for (let seed = first; seed <= last; seed++) await play(right!, seed);
    });
    for (let i = 0; i < 3; i++) await inMacrotask(() => gc!());
    const { rss, heapUsed, external } = process.memoryUsage();
    const [all, heap, buffers] = [rss, heapUsed, external].map((bytes) => (bytes / 1e6).toFixed(0));
    return `runs ${first} to ${last}: ${((last - first + 1) / (ms / 1_000)).toFixed(1)} a second of CPU, then ${all} MB, of which heap ${heap} and buffers ${buffers}`;
  };
  const lines = [await after(1, 100), await after(101, 500)];
  let failed = 0;
  for (let seed = 1; seed <= 200; seed++)
    failed += Number((await inMacrotask(() => runOnce(wrong!, seed))).verdict === "invalid");
  return [...lines, `the bank holds in all 500 runs with FOR UPDATE, and fails in ${failed} of 200 without`].join("\n");
}

const named = process.argv.slice(2);
for (const part of [traffic, start, heap]) if (named.length === 0 || named.includes(part.name)) console.log(await part());
if (named.includes(bank.name)) console.log(await bank());
