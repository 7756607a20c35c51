/** The usual clients of PostgreSQL and Redis, installed from npm and hosted as they are. Part of `npm run test:apps`. */

import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { prepareFile, writeFiles } from "../../hosts/nodejs/testing/project.ts";
import { isThere, replay, startRedis, trafficOf } from "../../hosts/simulated-databases/redis/testing/real.ts";
import { runOnce, runTraced } from "../../run/simulate.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";
import { installSet, packageSets } from "./packages.ts";

const project = mkdtempSync(join(tmpdir(), "seedquake-clients-"));
afterAll(() => rmSync(project, { recursive: true, force: true }));

beforeAll(() => {
  cpSync(join(import.meta.dirname, "../../hosts/simulated-databases/testing/clients"), project, { recursive: true });
  installSet(packageSets.databaseClients, project);
  // Prisma would ask for news, and download an engine that only its migrations need.
  const env = { ...process.env, CHECKPOINT_DISABLE: "1", PRISMA_SCHEMA_ENGINE_BINARY: process.execPath };
  const generate = ["node_modules/prisma/build/index.js", "generate", "--schema", "postgres/prisma/schema.prisma"];
  execFileSync(process.execPath, generate, { cwd: project, env, stdio: "pipe" });
});

/** Runs a program beside a database, and checks that each statement with a number from 1001 on has the line on which that number stands. */
async function run(file: string, role: string) {
  const name = file.replace("/", "-");
  writeFiles(project, {
    [`${name}.app.js`]: `import { defineApp, postgres, redis } from "seedquake/app";
      export default defineApp({
        roles: { app: { entry: "./${file}" }, ${role} },
        ready: () => true,
        operate: () => new Promise((done) => setTimeout(done, 1000)),
      });`,
    [`${name}.yaml`]: `app: ./${name}.app.js\nclients: 1\nworkload: { counter: { operations: 1, within: 1s } }\ncheck: invariants\nstrategy: random\n`,
  });
  const prepared = await prepareFile(join(project, `${name}.yaml`));
  const { trace, digest, violation, unknown } = await inMacrotask(() => runTraced(prepared, 1));
  expect(violation?.sentence ?? unknown).toBeUndefined();
  expect((await inMacrotask(() => runOnce(prepared, 1))).digest).toBe(digest);
  const statements = trace.filter((record) => record.kind === "statement");
  const lines = readFileSync(join(project, file), "utf8").split("\n");
  for (const { text, site } of statements) {
    const line = 1 + lines.findIndex((one) => one.includes(/\b100[1-9]\b/.exec(text)?.[0] ?? "\n"));
    if (line > 0) expect(site, text).toBe(`${file}:${line}`);
  }
  return { trace, statements, printed: trace.flatMap((record) => (record.kind === "log" ? [record.message] : [])) };
}

describe("a client of PostgreSQL", () => {
  it.each(["pg", "postgres", "knex", "drizzle", "typeorm", "sequelize", "prisma"])(
    "%s commits, rolls back and waits for locks, and each statement has the user's line",
    async (name) => {
      const file = `postgres/${name}.js`;
      const { printed, statements } = await run(file, 'db: postgres({ sql: ["./postgres/schema.sql"] })');
      expect(printed).toEqual(["result 23505 undone 1501"]);
      expect(new Set(statements.flatMap(({ text }) => /\b100[1-5]\b/.exec(text)?.[0] ?? [])).size).toBe(5);
      expect(statements).toContainEqual(expect.objectContaining({ waitsFor: "app", lockOn: "accounts" }));
      for (const { verb, site } of statements) if (verb === "COMMIT") expect(site).toContain(file);
    },
  );
});

describe("a client of Redis", () => {
  it.each([
    ["ioredis", "1002 2 WRONGTYPE 3008"],
    ["node-redis", "1002 1.5 visit"],
    ["bullmq", "1 2 9 5"],
    ["bullmq-1", "2 5 2"],
    ["redlock", "ExecutionError entered"],
    ["socket.io", "1 heard 1 heard"],
    ["connect-redis", "2 2 1 undefined"],
    ["rate-limiter-flexible", "fulfilled fulfilled rejected 90 1"],
  ])("%s works, and real Redis answers its requests as ours does", async (name, result) => {
    const { printed, trace } = await run(`redis/${name}.js`, "cache: redis()");
    expect(printed).toContain(`result ${result}`);
    if (!isThere) return;
    const traffic = trafficOf(trace, "cache");
    expect(traffic.length).toBeGreaterThan(5);
    expect((await replay(traffic, await startRedis())).slice(0, 2)).toEqual([]);
    if (process.env["SEEDQUAKE_SEEDS"] !== undefined) console.log(`${name}: ${traffic.length} requests`);
  });
});
