/** The Node.js agent in real test suites, with each runner, client and router installed from npm. */

import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { installSet, packageSets } from "../../../../dev/testing/packages.ts";
import { lacks, lacksIsolation } from "../../../../hosts/live/databases/testing/servers.ts";
import { raceTests } from "../../race-tests.ts";
import type { SuiteOptions, SuiteResult } from "../../result.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-race-")));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

beforeAll(() => {
  cpSync(join(import.meta.dirname, "../../../../dev/testing/fixtures/race-shop"), folder, { recursive: true });
  mkdirSync(join(folder, "bin"));
  writeFileSync(join(folder, "bin/docker"), "#!/usr/bin/env node\n", { mode: 0o755 });
  installSet(packageSets.raceShop, folder);
});

type Run = SuiteResult & { readonly output: string };

async function race(command: string, options: Partial<SuiteOptions> = {}): Promise<Run> {
  let output = "";
  const result = await raceTests(
    {
      command: command.split(" "),
      folder,
      consent: "option" as const,
      hosts: [],
      variables: {},
      settings: { allow: ["server-errors", "extra-rows", "status-differences"] },
      saved: [],
      isReplay: false,
      ...options,
    },
    {
      output(text) {
        output += text;
      },
      progress() {},
      finding() {},
    },
  );
  return { ...result, output };
}

function expectPassingTests({ tests, output }: Run, count: number): void {
  expect(tests, output).toEqual({ count, disturbed: [], failing: [], failsByItself: false });
}

/** For each route with a finding, the source lines that its statements are said to come from, each with the verb of its statement. */
function sitesOf({ findings }: Run): Record<string, string[]> {
  const lineAt = (site = ":0"): string => {
    const [file, line] = site.split(":");
    return file === "" ? "" : readFileSync(join(folder, file!), "utf8").split("\n")[Number(line) - 1]!.trim();
  };
  return Object.fromEntries(
    findings.map(({ race, statements }) => [
      race.route,
      [...new Set(statements.map(({ statement, site }) => `${statement.verb}: ${lineAt(site)}`))],
    ]),
  );
}

const readThenUpdate = (read: string, update: string): unknown[] => [
  expect.stringMatching(`^SELECT: .*${read}`),
  expect.stringMatching(`^UPDATE: .*${update}`),
];
const withPg = readThenUpdate("select balance", "update accounts");

describe.skipIf(lacks("postgres"))("requests", () => {
  it.skipIf(lacksIsolation())("finds only the races of a shop with jest and Express 5", async () => {
    const run = await race("npm test -- test/shop", { consent: undefined });
    const found = run.findings.map(({ severity, race }) => [severity, race.route, race.partner?.route ?? race.variation]);
    expect(found.sort(), run.output).toEqual([
      ["extra-rows", "POST /accounts/{id}/verify", "copy"],
      ["wrong-data", "POST /accounts/{id}/close", "POST /accounts/{id}/safe-deposit"],
      ["wrong-data", "POST /accounts/{id}/deposit", "copy"],
      ["wrong-data", "POST /accounts/{id}/pins", "one before a limit"],
      ["wrong-data", "POST /users", "copy"],
    ]);
    expect(run.coverage.operations.map(({ status }) => status)).toEqual(Array(7).fill("exercised"));
    expect(run.uncalled).toEqual(["DELETE /accounts/{id}"]);
    expect(sitesOf(run)["POST /accounts/{id}/deposit"]).toEqual(withPg);
    const disturbed = [{ file: "test/shop/shop.spec.js", name: "users > welcomes a member" }];
    expect(run.tests).toEqual({ count: 7, disturbed, failing: [], failsByItself: false });
  });

  it("follows fastify.inject with fake timers, and Koa with three ORMs under ts-jest", async () => {
    const run = await race("node_modules/.bin/jest test/clients");
    expectPassingTests(run, 4);
    expect(sitesOf(run)).toEqual({
      "POST /fastify/{id}/deposit": withPg,
      "POST /koa/{id}/Knex": readThenUpdate("builder.*first", "builder.*update"),
      "POST /koa/{id}/Sequelize": readThenUpdate("findByPk", "account.update"),
      "POST /koa/{id}/Typeorm": readThenUpdate("findOneByOrFail", "manager.update"),
    });
    expect(run.uncalled).toEqual(["DELETE /koa/{id}", "PUT /fastify/{id}"]);
  });

  it.each(["forks", "threads"])("follows a real port of Express 4 in vitest's %s, unseen by msw", async (pool) => {
    const run = await race(`node_modules/.bin/vitest run --pool ${pool} test/vitest`);
    expectPassingTests(run, 1);
    expect(sitesOf(run)).toEqual({ "POST /v1/accounts/{account}/deposit": withPg });
    expect(run.uncalled).toEqual(["PATCH /v1/accounts/{account}/name"]);
  });

  it("counts the calls that a stub server or nock handles, with mocha and Hono", async () => {
    const run = await race("node_modules/.bin/mocha test/mocha");
    expectPassingTests(run, 3);
    expect(run.findings.map(({ violation }) => violation.sentence).sort()).toEqual([
      expect.stringMatching(/^lost update/),
      expect.stringContaining("POST 127.0.0.1/mock got 2 calls"),
      expect.stringContaining("POST 127.0.0.1/stub got 2 calls"),
    ]);
  });

  it("goes on after a disturbed test despite --bail, and warns of a --skip or --ignore that matches nothing", async () => {
    const settings = { skip: ["POST /misspelt"], ignore: ["counters.name", "misspelt"] };
    const run = await race("node_modules/.bin/mocha --bail test/as-they-are/bail.mocha.js", { settings });
    expect([...new Set(run.findings.map(({ race }) => race.route))].sort(), run.output).toEqual(["POST /counted", "POST /later"]);
    expect(run.tests.disturbed.map(({ name }) => name)).toEqual(["counts"]);
    expect(run.observations.flatMap(({ text }) => /^(--\w+ ".*") matches no/.exec(text)?.[1] ?? [])).toEqual([
      '--skip "POST /misspelt"',
      '--ignore "misspelt"',
    ]);
  });

  it.each(["jest --no-cache --forceExit --bail", "vitest run --bail 1"])(
    "goes on after a disturbed test under %s",
    async (runner) => {
      const run = await race(`node_modules/.bin/${runner} test/as-they-are/bail-`);
      expect([run.tests.count, run.tests.disturbed.map(({ name }) => name), run.problem], run.output).toEqual([
        3,
        ["counts"],
        undefined,
      ]);
    },
  );

  it("lists a route that a disturbed test did not reach", async () => {
    const { coverage, uncalled, output } = await race("node test/as-they-are/limited.js");
    expect([coverage.operations[1], uncalled], output).toEqual([
      { name: "POST /later", status: "not-reached", reason: expect.stringContaining("attempts disturbed the tests") },
      [],
    ]);
  });

  it.skipIf(lacksIsolation())("switches off turbo's cache and its filter of variables, but only with isolation", async () => {
    const command = "node -p [process.env.TURBO_ENV_MODE,process.env.TURBO_FORCE].join()";
    expect([(await race(command, { consent: undefined })).output, (await race(command)).output]).toEqual(["loose,true\n", ",\n"]);
  });

  it("names the tests of Jasmine, and replays only the file of a race", async () => {
    const run = await race("node_modules/.bin/jasmine test/as-they-are/door.jasmine.js");
    expectPassingTests(run, 1);
    expect(run.findings[0]?.race.test).toEqual({ file: "test/as-they-are/door.jasmine.js", name: "the door > counts a knock" });
    const both = "node_modules/.bin/jasmine test/as-they-are/door.jasmine.js test/as-they-are/other.jasmine.js";
    const { findings, output } = await race(both, { saved: [run.findings[0]!.race], isReplay: true });
    expect([findings.length, output.includes("the other file has run")], output).toEqual([1, false]);
  });

  it("does not count the start of a database against a timeout", async () => {
    expect((await race("node test/as-they-are/first-connection.js")).output).toBe("the database has replied\n");
  });

  it("finds a race behind a known one, a refused request that writes, a deadlock and a repeated call", async () => {
    const run = await race("node --test test/hazards/hazards.spec.js");
    expectPassingTests(run, 6);
    const own = run.findings.filter(({ race, severity }) => race.partner === undefined && severity === "wrong-data");
    expect(own.map(({ race, violation }) => [race.route, race.variation, violation.sentence])).toEqual([
      ["POST /second", "copy", expect.stringContaining("balance")],
      ["POST /wrong-password", "a refused request is sent twice", expect.stringContaining("balance")],
      ["POST /first", "copy", expect.stringContaining("users")],
      ["POST /second", "copy", expect.stringContaining("users")],
      ["POST /charge", "reverse order", expect.stringContaining("500")],
    ]);
    const example = expect.stringMatching(/POST \/refund .* retried.* 2 calls/);
    expect(run.observations).toEqual([expect.objectContaining({ code: "best-effort-call", example })]);
  });

  it("finds an exhausted pool without disturbing later tests, and a race after the response", async () => {
    const run = await race("node --test test/hazards/pools.spec.js");
    expectPassingTests(run, 3);
    const sentences = run.findings.map(({ violation }) => violation.sentence);
    expect(sentences, JSON.stringify([sentences, run.notes, run.coverage.pairs])).toEqual([
      expect.stringMatching(/^lost update: both requests POST \/after-response/),
      expect.stringMatching(/^exhausted pool: POST \/same-pool .*never got a response.*insert into audit.* has 3 connections/),
    ]);
    expect(run.notes.filter((note) => note.startsWith("not tested"))).toEqual([expect.stringContaining("app's code ran")]);
  });

  it("follows the tests of jest's older runner", async () => {
    const { tests, output } = await race("node_modules/.bin/jest --testRunner jest-jasmine2 test/runners/a.spec", {
      variables: { TEST_LOG: join(folder, "log.txt") },
    });
    expect(tests, output).toMatchObject({ count: 2, failing: [{ file: "test/runners/a.spec.js", name: "group > fails" }] });
  });

  it("repeats nothing at another store without isolation, with node:test and a server in another process", async () => {
    const run = await race("node --test test/node/server.spec.js");
    // The tests check that the stand-in has got one write only.
    expectPassingTests(run, 4);
    expect(run.findings.map(({ race }) => race.test)).toEqual([{ file: "test/node/server.spec.js", name: "deposits" }]);
    expect(run.coverage.operations).toEqual([
      { name: "POST /accounts/{id}/deposit", status: "exercised" },
      { name: "POST /both", status: "not-reached", reason: expect.stringMatching(/may also use 127\.0\.0\.1:\d+/) },
      { name: "POST /later", status: "exercised" },
      { name: "POST /sqlite", status: "not-reached", reason: expect.stringContaining("SQLite database") },
    ]);
  });
});

describe.skipIf(lacks("postgres") || lacksIsolation())("tests inside a transaction", () => {
  const command = "node --test test/transaction/bank.spec.js";

  it("are raced in the app's own process, with the tests' variables, real transactions and without its poller", async () => {
    const run = await race(`env SECRET=1 ${command}`, { consent: undefined, start: '[ "$SECRET" ] && node src/bank.js' });
    expectPassingTests(run, 2);
    expect(
      run.coverage.operations.map(({ status }) => status),
      run.output,
    ).toEqual(["exercised", "exercised"]);
    // The locked route is right beside itself, but the other one overwrites its deposit too.
    expect(run.findings.map(({ race }) => [race.route, race.partner?.route ?? race.variation])).toEqual([
      ["POST /accounts/{id}/deposit", "copy"],
      ["POST /accounts/{id}/locked-deposit", "POST /accounts/{id}/deposit"],
    ]);
  });

  it("are inconclusive if that process does not start", async () => {
    const run = await race(command, { consent: undefined, start: "echo no settings; exit 3" });
    expectPassingTests(run, 2);
    expect(run.problem?.sentence).toMatch(/exited with code 3; its last output was: no settings; give --start/);
  });
});

describe.skipIf(lacksIsolation())("other databases", () => {
  for (const [kind, program] of Object.entries({ mysql: "mariadbd", mongodb: "mongod", redis: "redis-server" }))
    it.skipIf(lacks(program))(`finds a lost update in ${kind}, and none in an atomic one`, async () => {
      const run = await race("node --test test/databases/databases.spec.js", {
        consent: undefined,
        variables: { DATABASE: kind },
      });
      expectPassingTests(run, 1);
      expect(run.coverage.operations.map(({ status }) => status)).toEqual(["exercised", "exercised"]);
      expect(run.findings.map(({ race }) => race.route)).toEqual(["POST /wrong"]);
    });
});

describe.each([
  ["jest", "spec", "node_modules/.bin/jest test/runners"],
  ["vitest with forks", "spec", "node_modules/.bin/vitest run --pool forks test/runners"],
  ["vitest with threads", "spec", "node_modules/.bin/vitest run --pool threads test/runners"],
  ["mocha", "spec", "node_modules/.bin/mocha test/runners/*.spec.js"],
  ["node:test", "node", "node --test --test-concurrency=2 test/runners/a.node.js test/runners/b.node.js"],
])("%s", (_, ending, command) => {
  const testOf = (file: string, name: string) => ({ file: `test/runners/${file}.${ending}.js`, name: `group > ${name}` });

  async function logged(options: Partial<SuiteOptions> = {}): Promise<Run & { readonly log: string[] }> {
    // A replay restores all files but those in a cache.
    const path = join(folder, "node_modules/.vite/log.txt");
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, "");
    const run = await race(command, { ...options, variables: { TEST_LOG: path } });
    return { ...run, log: readFileSync(path, "utf8").trim().split("\n") };
  }

  it("runs one file at a time, and reports tests, failures and containers", async () => {
    const { tests, log, problem, output } = await logged();
    expect(tests.count, output).toBe(4);
    expect(tests.failing.toSorted((a, b) => a.file.localeCompare(b.file))).toEqual([testOf("a", "fails"), testOf("b", "fails")]);
    expect(log.map((line) => line[0]).join("")).toMatch(/^(?:aaabbb|bbbaaa)$/);
    expect(problem?.sentence).toContain("their own containers");
  });

  it("runs each file in one shard", async () => {
    const files: string[] = [];
    for (const index of [1, 2, 3]) {
      const { log } = await logged({ shard: { index, of: 3 } });
      files.push([...new Set(log.map((line) => line[0]))].sort().join(""));
    }
    expect(files.sort()).toEqual(["", "a", "b"]);
  });

  it("runs only the test of a saved race, and then only its file", async () => {
    const saved = [{ test: testOf("b", "passes"), route: "POST /", variation: "copy", schedule: [], logTables: [] }];
    const { log, output } = await logged({ saved, isReplay: true });
    expect(log, output).toEqual(["b began", "b ended", "b began", "b ended", "b failed"]);
  });
});
