/** The workload `api` on a Python app and a real PostgreSQL, wrong beside right. */

import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { project } from "./testing/project.ts";

const { folder, write, start, run, read, leftOver } = project();
const python = ["python3", "/usr/bin/python3"].find((name) => spawnSync(name, ["-c", "import psycopg"]).status === 0);
if (python === undefined) console.warn("skipped: Python lacks psycopg; run: sudo apt-get install python3-psycopg postgresql");

/** Budgets. The short one finds the lost update, so it also tests the twins. A start of the app uses half of it. */
const shortSearch = 100;
const fullSearch = 840;
const twinSearch = process.env["SEEDQUAKE_ALL"] === undefined ? shortSearch : fullSearch;

/** `variant`: the words that wallet.py takes. */
function scenario(variant: string, budget = shortSearch, ...lines: string[]): string {
  const name = variant.replaceAll(" ", "-");
  const hasRedis = variant.includes("redis");
  write(
    `${name}.app.ts`,
    'import { defineApp, postgres, redis } from "seedquake/app";',
    "export default defineApp({ roles: {",
    `  api: { ports: { http: 8000 }, cwd: ${JSON.stringify(`${import.meta.dirname}/testing`)},`,
    `    command: (node) => ["${python}", "wallet.py", node.port()],`,
    `    env: (node) => ({ VARIANT: "${variant}", DATABASE_URL: "postgres://app@" + node.address("db", 5432) + "/app?sslmode=require",`,
    `      OTHER_DATABASE: ${JSON.stringify(`${folder}/other.txt`)},`,
    `      REDIS: ${hasRedis ? 'node.address("cache", 6379)' : '""'} }) },`,
    `  db: postgres({ setup: { command: ["${python}", "wallet.py", "migrate"] } }),`,
    hasRedis ? "  cache: redis()," : "",
    "} });",
  );
  return write(
    `${name}.yaml`,
    `app: ./${name}.app.ts`,
    `workload: { api: { openapi: /openapi.json, budget: ${budget} } }`,
    "runs: 1",
    ...lines,
  );
}

describe.skipIf(python === undefined)("the workload api on real processes", () => {
  it("finds a lost update beside a polling job, shows its SQL, and repeats it", async () => {
    const { status, said } = await run(scenario("polling"), "--out", "lost");
    expect(said).toMatch(/as-if-serial is violated/);
    expect(read("lost/polling-1/story.txt")).toContain("| runs UPDATE wallets SET balance = 40");
    expect(status).toBe(1);
    expect((await start("replay", "lost", "--runs", "2").ended).said).toContain("the violation occurred in 2 of 2 tries");
    expect(leftOver()).toEqual([]);
  });

  for (const variant of ["deadlock redis-quota", "mutex"])
    it(`passes the twin with ${variant}`, async () => {
      const { status, said } = await run(scenario(variant, twinSearch));
      expect(said).toContain("outgoing calls are not compared");
      expect(said).not.toContain("started again for each try");
      expect({ status, said }).toMatchObject({ status: 0 });
    });

  it("holds the statements that follow a response", async () => {
    const { status, said } = await run(scenario("row-lock after-response", fullSearch), "--bail");
    expect(said).toMatch(/as-if-serial is violated.*withdrawals 1; one after the other, it has 2/);
    expect(status).toBe(1);
  });

  it("finds a partial write by a kill between two statements", async () => {
    const { said } = await run(
      scenario("mutex no-transaction", fullSearch, "clients: 1", "faults: [{ kill: api, at: 1s, for: 100ms }]"),
    );
    expect(said).toMatch(/as-if-serial is violated.*partial write/);
  });

  it("gives no verdict while a background job changes the table of the requests", async () => {
    const { status, said } = await run(scenario("polling interest", 5));
    expect(said).toContain("a background job changes wallets");
    expect(status).toBe(3);
  });

  it("stops at once if the app writes to another database", async () => {
    const { status, said } = await run(scenario("other-database"), "--no-isolation");
    expect(said).toContain("the app may be changing a database of your own");
    expect([status, read("other.txt").trim().split("\n").length <= 4]).toEqual([3, true]);
  });

  it("does not pass an app with a pool of one, although its requests overlap in Redis", async () => {
    const { status, said } = await run(scenario("pool-of-one redis-count"));
    expect(said).toMatch(/requests never overlapped.*a pool of at least two connections/);
    expect([0, 1]).not.toContain(status);
  });
});

it("refuses an app whose database seedquake does not start", async () => {
  write(
    "own.app.ts",
    'import { defineApp } from "seedquake/app";',
    'export default defineApp({ roles: { api: { ports: { http: 8000 }, command: ["false"] } } });',
  );
  const { status, said } = await run(write("own.yaml", "app: ./own.app.ts", "workload: { api: { openapi: /openapi.json } }"));
  expect(said).toContain("only with a server that it has started itself");
  expect(status).toBe(2);
});
