/** The story of a job that is never done shows what each process was left with. */

import { cpSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, expect, it } from "vitest";
import { prepareFile, writeFiles } from "../../../hosts/nodejs/testing/project.ts";
import { runTraced } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { lastLinesOf } from "./last-lines.ts";

const root = mkdtempSync(join(tmpdir(), "seedquake-stuck-"));
const project = join(root, "project");
afterAll(() => rmSync(root, { recursive: true, force: true }));
symlinkSync(resolve("node_modules"), join(root, "node_modules"), "junction");
// As npm installs "pg-old": "npm:pg".
cpSync(resolve("node_modules/pg"), join(project, "node_modules/pg-old"), { recursive: true });

writeFiles(project, {
  "package.json": '{ "type": "module" }',
  "api.js": `import { createServer } from "node:http"; createServer((_, response) => response.end("[]")).listen(3000);`,
  "worker.js": `import pg from "pg-old";
    const pool = new pg.Pool({ host: "db" }), [a, b, c] = [await pool.connect(), await pool.connect(), await pool.connect()];
    await Promise.all([a.query("begin"),
      a.query("select pg_advisory_xact_lock(7)")]);
    await c.query("begin"); await c.query("commit");
    await b.query("select pg_advisory_lock(7)");`,
  "mailer.js": `import { connect } from "node:net";
    connect(25, "api").on("error", () => { console.log("giving up"); setInterval(() => console.log("idle"), 500); });`,
  "own.app.js": `import { defineApp, postgres } from "seedquake/app";
    export default defineApp({
      roles: { api: { entry: "./api.js" }, worker: { entry: "./worker.js" }, mailer: { entry: "./mailer.js" }, db: postgres() },
      operate: async () => (await fetch("http://api:3000")).json() });`,
  "left.js": `import { createServer, connect } from "node:net";
    createServer(() => {}).listen(4000); connect(25, "right").on("error", () => {});`,
  "right.js": `import { connect } from "node:net"; setTimeout(() => connect(4000, "left"), 100);`,
  "peers.app.js": `import { defineApp } from "seedquake/app";
    export default defineApp({ roles: { left: { entry: "./left.js" }, right: { entry: "./right.js" } }, operate: async () => [] });`,
  "blocking.js": `import { connect } from "node:net";
    const wait = () => connect(6379, "cache").on("error", () => {}).on("close", () => process.env.AGAIN && setTimeout(wait, 500))
      .resume().write("BLPOP jobs 0\\r\\n");
    wait();`,
  "blocking.app.js": `import { defineApp, redis } from "seedquake/app";
    export default defineApp({ roles: { api: { entry: "./blocking-api.js" }, cache: redis() }, operate: async () => (await fetch("http://api:3000")).json() });`,
  "blocking-api.js": 'import "./api.js"; import "./blocking.js";',
  "peers.yaml": "app: ./peers.app.js\nclients: 1\nworkload: { jobs: { operations: 8, within: 1s } }\nstrategy: random\n",
  "jobs.yaml": "app: ./own.app.js\nclients: 1\nworkload: { jobs: { operations: 8, within: 1s } }\nstrategy: random\n",
});

it("shows refused attempts, held connections, open transactions and output, with source lines under an npm alias", async () => {
  const prepared = await prepareFile(join(project, "jobs.yaml"));
  const run = await inMacrotask(() => runTraced(prepared, 1));
  expect(run.violation).toMatchObject({ check: "done-once", code: "lost" });
  const lines = lastLinesOf(run).map((line) => line.replace(/[\d.]+ ms/g, "T").replace(/\d+ times/, "N times"));
  expect(lines.filter(Boolean)).toEqual([
    "mailer at the end:",
    "  last connection attempt to api:25 at T (mailer.js:2): refused at T",
    "  no open connection to api",
    "mailer printed last:",
    "  giving up",
    "  idle (N times)",
    "worker at the end:",
    "  last connection attempt to db:5432 at T (worker.js:2): still open",
    "  3 open connections to db",
    "  transaction open on db since T; last statement at T: select pg_advisory_xact_lock(7) (worker.js:4)",
    "  waiting for a lock of worker since T on db: select pg_advisory_lock(7) (worker.js:6)",
  ]);
});

it("counts a connection that the peer has opened", async () => {
  const prepared = await prepareFile(join(project, "peers.yaml"));
  const lines = lastLinesOf(await inMacrotask(() => runTraced(prepared, 1)));
  expect(lines.filter((line) => line.includes("open connection")).sort()).toEqual([
    "  1 open connection to left",
    "  1 open connection to right (1 opened by right)",
  ]);
});

it.each([
  ["", /no longer waits on cache: its last blocking command was BLPOP jobs 0.*, and that connection was \w+ by cache/],
  ["yes", /^(?!.*no longer waits).*waiting since [\d.]+ ms on cache: BLPOP jobs 0/],
])("says whether a worker waits for jobs again after a restart of Redis (%#)", async (again, sentence) => {
  const faults = `faults: [{ terminate: cache, at: 500ms, for: 100ms }]\nenv: { AGAIN: "${again}" }`;
  writeFiles(project, {
    "blocking.yaml": `app: ./blocking.app.js\nclients: 1\nworkload: { jobs: { operations: 8, within: 1s } }\nstrategy: random\n${faults}`,
  });
  const prepared = await prepareFile(join(project, "blocking.yaml"));
  expect(lastLinesOf(await inMacrotask(() => runTraced(prepared, 1))).join(" ")).toMatch(sentence);
});
