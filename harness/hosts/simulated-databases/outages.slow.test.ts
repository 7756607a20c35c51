/** Orderly shutdowns and read-only fail-overs, as an app with the real drivers meets them. */

import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { runTraced } from "../../run/simulate.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";
import { prepareFile, writeFiles } from "../nodejs/testing/project.ts";

const project = mkdtempSync(join(tmpdir(), "seedquake-outages-"));
afterAll(() => rmSync(project, { recursive: true, force: true }));
symlinkSync(resolve("node_modules"), join(project, "node_modules"), "junction");

const helpers = `import pg from "pg"; import { existsSync, writeFileSync } from "node:fs"; import { connect } from "node:net"; import { setTimeout as sleep } from "node:timers/promises";
  let last; const say = (line) => line !== last && console.log(last = line);
  const open = async () => { const db = new pg.Client("postgres://db/app").on("error", (e) => e.code && say("idle " + e.code)); await db.connect(); return db; };
  const redis = () => { const socket = connect(6379, "db").on("error", () => {});
    return (command) => new Promise((done) => socket.once("data", (data) => done(String(data).split(/[ \\r]/)[0])).once("close", () => done("closed")).write(command + "\\r\\n")); };
  const isRestart = existsSync("/data/started"); writeFileSync("/data/started", "");
  setInterval(() => {}, 1000);`;

let count = 0;
async function run(role: string, program: string, faults: string, head = "strategy: random") {
  const name = `case${++count}`;
  writeFiles(project, {
    [`${name}.mjs`]: `${helpers}\n${program}`,
    [`${name}.app.js`]: `import { defineApp, postgres, redis } from "seedquake/app";
      export default defineApp({ roles: { app: { entry: "./${name}.mjs" }, db: ${role} }, timeoutMs: 9000, ready: () => true,
        operate: () => new Promise((done) => setTimeout(done, 2000)) });`,
    [`${name}.yaml`]: `app: ./${name}.app.js\nclients: 1\nworkload: { counter: { operations: 1, within: 6s } }\ncheck: invariants\nsettle: 10s\n${head}\nfaults: [${faults}]\n`,
  });
  const prepared = await prepareFile(join(project, `${name}.yaml`));
  const { trace, violation } = await inMacrotask(() => runTraced(prepared, 1, { sites: false }));
  return { violation, lines: trace.flatMap((one) => (one.kind === "log" && one.node === "app" ? [one.message] : [])) };
}

const terminate = "{ terminate: db, at: 500ms, for: 300ms }";
const readOnly = "{ fail-over: db, old-primary: read-only, at: 500ms, for: 500ms }";
const postgres = "postgres({ replicas: 1 })";

describe("PostgreSQL", () => {
  const reconnecting = `const first = await open();
    await first.query("create table t (n int); set synchronous_commit = off");
    let acknowledged = 0;
    while (await first.query("insert into t values (1)").catch((e) => void (e.code && say("idle " + e.code)))) acknowledged++;
    for (let db; db === undefined; ) {
      db = await open().catch((e) => void say(e.code === "57P03" ? e.message : "down"));
      if (db) say((await db.query("select from t")).rowCount >= acknowledged ? "kept" : "lost");
    }`;

  it("shuts down with 57P01, refuses clients with 57P03, and keeps asynchronous commits", async () => {
    expect((await run(postgres, reconnecting, terminate)).lines).toEqual([
      "idle 57P01",
      "the database system is shutting down",
      "down",
      "the database system is starting up",
      "kept",
    ]);
  });

  it("stays read-only for connections that were opened before the host name moved", async () => {
    const program = `const write = (db) => db.query("insert into t values (1)").then(() => "ok", (e) => e.code);
      const before = await open(); await before.query("create table t (n int)");
      await sleep(700); const during = await open();
      await sleep(700); const after = await open();
      console.log(await write(before), await write(during), await write(after), (await before.query("select from t")).rowCount);`;
    expect((await run(postgres, program, readOnly)).lines).toEqual(["25006 25006 ok 1"]);
  });

  it.each([
    ["only while the database is down is correct", "await open();", undefined],
    ["also when the database is back cannot be restarted", 'await open(); if (isRestart) throw new Error("broken");', "starts"],
  ])("an app that crashes on startup %s", async (_, program, check) => {
    const faults = "{ kill: db, at: 400ms, for: 4s }, { kill: app, at: 390ms, for: 100ms }";
    expect((await run(postgres, program, faults)).violation?.check).toBe(check);
  });
});

describe("Redis", () => {
  it("answers LOADING after an orderly shutdown, and has lost nothing", async () => {
    const program = `const first = redis(); await first("incr n"); say(await first("blpop jobs 0"));
      while (last !== ":1") say(await redis()("incrby n 0"));`;
    expect((await run('redis({ appendfsync: "no" })', program, terminate)).lines).toEqual(["closed", "-LOADING", ":1"]);
  });

  it("unblocks and refuses the clients of an old primary", async () => {
    const program = `const [blocked, idle] = [redis(), redis()];
      say(await blocked("blpop jobs 0")); await sleep(1000);
      console.log(await idle("incr n"), await redis()("incr n"), await idle("exists n"));`;
    expect((await run("redis({ replicas: 1 })", program, readOnly)).lines).toEqual(["-UNBLOCKED", "-READONLY :1 :1"]);
  });
});
