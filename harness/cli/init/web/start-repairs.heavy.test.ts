/** Which repair follows from which evidence, and when the trials end. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import type { Observation } from "../../../hosts/nodejs/diagnostics/observations.ts";
import { writeFiles } from "../../../hosts/nodejs/testing/project.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { liveConfigOf } from "../live/live-config.ts";
import { type Config, environmentOf, firstConfig } from "../start/config.ts";
import { findStart } from "../start/find-start.ts";
import { repair } from "../start/repairs.ts";
import { idleTimeNeeded, type StartEvidence } from "../start/start-trial.ts";
import { replicatedRoles } from "../start/two-nodes.ts";
import { withLackingVariables } from "../start/variables.ts";
import { readCodebase } from "../survey/codebase.ts";
import { surveyProject } from "../survey/survey.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-repairs-"));
afterAll(() => rmSync(folder, { recursive: true }));

const started = { port: 3000, createsTables: false, sqlIdleMs: undefined };

function project(packages: readonly string[], files: Readonly<Record<string, string>> = {}) {
  const root = mkdtempSync(join(folder, "project-"));
  const dependencies = Object.fromEntries(packages.map((name) => [name, "*"]));
  writeFiles(root, { "package.json": JSON.stringify({ dependencies }), "server.js": "app.listen(3000);", ...files });
  const base = readCodebase(root);
  const survey = surveyProject(base)!;
  const first = firstConfig(base, survey);
  return {
    base,
    repaired: (outcome: StartEvidence["outcome"], ...observations: Observation[]) =>
      repair(base, first, { outcome, printed: "", observations }),
    async trials(
      outcomeOf: (config: Config) => StartEvidence["outcome"],
      hasTime?: () => boolean,
      observations: Observation[] = [],
    ) {
      let count = 0;
      const runTrial = async (config: Config): Promise<StartEvidence> => {
        count++;
        return { outcome: outcomeOf(config), printed: "", observations };
      };
      const start = await findStart(base, survey, first, runTrial, hasTime);
      return { ...start, count };
    },
  };
}

const connection = (host: string, port: number | undefined, driver?: string, peer?: string): Observation => ({
  kind: "connection",
  node: "api",
  host,
  port,
  peer,
  packages: driver === undefined ? [] : [driver],
});

describe("the database", () => {
  it.each([
    ["sqlite3", { postgres: false, sqlite: true }],
    ["pg", { postgres: true, sqlite: false }],
  ])("is that of the driver %s if the app loads it", (name, stores) => {
    expect(project(["pg", "sqlite3"]).repaired(started, { kind: "package", name }).stores).toMatchObject(stores);
  });

  it("is PostgreSQL for an app that would choose MySQL and has both drivers", async () => {
    const { config } = await project(["pg", "sqlite3"]).trials(({ stores }) =>
      stores.postgres ? started : "has no simulated MySQL",
    );
    expect(config.stores.postgres).toBe(true);
  });
});

it("leads each host to the service of its driver or port, and leaves the others alone", () => {
  const { hosts, stores } = project([]).repaired(
    started,
    connection("keys", 7000, "ioredis"),
    connection("localhost", 5432, undefined, "api"),
    connection("smtp.example.com", undefined, "nodemailer"),
    connection("api.example.com", 443, undefined, "outside"),
    connection("search", 9200),
    connection("localhost", 3000, undefined, "api"),
    connection("rabbit", 5672, "amqplib"),
  );
  expect(hosts).toEqual({
    redis: ["keys:7000"],
    postgres: ["localhost:5432"],
    smtp: ["smtp.example.com"],
    httpStub: ["api.example.com", "search:9200"],
  });
  expect(stores).toEqual({ postgres: true, sqlite: false, redis: true, smtp: true });
});

it("lets a worker reach the server at localhost", () => {
  const from = (node: string) =>
    project([]).repaired(started, { ...connection("localhost", 3000), node } as Observation).serverHost;
  expect([from("worker"), from("api")]).toEqual(["localhost:3000", undefined]);
});

describe("a missing file", () => {
  const missing = (path: string): Observation => ({ kind: "missing-file", path: `/app/${path}` });
  const opened = (path: string): Observation[] => [missing(path), { kind: "sqlite-file", path: `/app/${path}` }];

  it("comes with its folder, but a .env file is only created empty", () => {
    const { repaired } = project([], { "seeds/a.json": "", "seeds/b.json": "", ".env": "KEY=real" });
    expect(repaired("ENOENT: .env", missing("seeds/a.json"), missing(".env"), missing("no.txt"))).toMatchObject({
      files: ["seeds"],
      empty: [".env"],
    });
  });

  it("is created empty if the project does not have it either", () => {
    const { empty } = project([]).repaired("ENOENT: no such file, open 'ca.crt'", { kind: "missing-file", path: "/app/ca.crt" });
    expect(empty).toEqual(["ca.crt"]);
  });

  it("is copied if it is a database whose tables nothing else makes", () => {
    const { repaired } = project(["sqlite3"], { "data/shop.db": "" });
    expect(repaired(started, ...opened("data/shop.db")).files).toEqual(["data/shop.db"]);
    expect(repaired({ ...started, createsTables: true }, ...opened("data/shop.db"))).toMatchObject({
      files: [],
      empty: ["data/"],
    });
  });
});

describe("a variable", () => {
  const { base, repaired } = project([], {
    ".env.example": "SIGNING_KEY=short\nNAME=shop",
    "src/a.js": "/* one\n two */\nserve(process.env.STATIC_DIR);\nuse(process.env.SITE_URL, process.env.STORAGE_KIND);",
  });
  it.each([
    ["api threw: root required (src/a.js:3)", { STATIC_DIR: ["/tmp"] }],
    ["SITE_URL is missing", { SITE_URL: ["http://localhost:3000"] }],
    ['"STORAGE_KIND" must be one of [disk, s3]', { STORAGE_KIND: ["disk"] }],
    ["SIGNING_KEY must have at least 8 characters", { SIGNING_KEY: ["01234567"] }],
    ["NAME is shop. To hide this, set QUIET_MODE", {}],
  ])("after: %s", (problem, variables) => {
    const config = repaired(problem, { kind: "unset-variable", name: "QUIET_MODE", isOwn: false });
    expect(config.variables).toEqual(variables);
    expect(environmentOf(base, config).values["NAME"]).toBe("shop");
  });
});

describe("the trials", () => {
  const files = { "migrations/1.sql": "create table a ();", "seed.sql": "insert" };

  it("go on without seeds that fail, and say so", async () => {
    const problem = "seed.sql:1: PostgreSQL refuses this statement";
    const start = await project(["pg"], files).trials(({ tables }) => (tables === "seeded" ? problem : started));
    expect([start.config.tables, start.seedProblem]).toEqual(["migrated", problem]);
  });

  it("do not count a start without tables as a success", async () => {
    const problem = "migrations/1.sql:1: PostgreSQL refuses this statement";
    expect((await project(["pg"], files).trials(({ tables }) => (tables === "none" ? started : problem))).outcome).toBe(problem);
  });

  it("keep only the CREATE statements of a file that is refused", async () => {
    const { trials } = project(["pg"], { "notes.sql": "create table a (id int);\nheroku pg:psql" });
    const { config } = await trials(({ tables }) => (tables === "seeded" ? "notes.sql:2: PostgreSQL refuses this" : started));
    expect(config.tables).toBe("extracted");
  });

  it("take the tables from the models of an ORM, unless that fails", async () => {
    const { trials } = project(["pg", "sequelize"]);
    expect((await trials(() => started)).config.tables).toBe("first-start");
    const start = await trials(({ tables }) => (tables === "first-start" ? "the setup of the role db failed" : started));
    expect([start.config.tables, start.outcome, start.count]).toEqual(["seeded", started, 2]);
  });

  it("keep the migrations if the server gets over a table that exists", () => {
    const { repaired } = project(["pg"], files);
    const conflict: Observation = { kind: "sql-error", text: 'relation "a" already exists' };
    expect([repaired(started, conflict).tables, repaired("api threw", conflict).tables]).toEqual(["seeded", "none"]);
  });

  it("leave out a made-up variable that the server rejects whatever its value", async () => {
    const { base, trials } = project([], { "server.js": "app.listen(check(process.env.PORT));" });
    const hasPort = (config: Config): boolean => "PORT" in environmentOf(base, config).values;
    const { outcome, config } = await trials((one) => (hasPort(one) ? "PORT: expected number, received string" : started));
    expect([outcome, hasPort(config)]).toEqual([started, false]);
  });

  it("end at once where no configuration helps", async () => {
    const problem: Observation = { kind: "problem", cause: "unsupported", text: "any words" };
    expect((await project([]).trials(() => "api: any words", undefined, [problem])).count).toBe(1);
    // The server has got past that problem, and fails for another reason.
    expect((await project([]).trials(() => "api has crashed", undefined, [problem])).count).toBeGreaterThan(1);
  });

  it("choose SQLite if its engine is missing", async () => {
    const hasSqlite = async (name: string) => {
      const problem: Observation = { kind: "problem", cause: "missing-engine", text: "absent", name };
      return (await project([]).trials(() => "absent", undefined, [problem])).config.stores.sqlite;
    };
    expect([await hasSqlite("@sqlite.org/sqlite-wasm"), await hasSqlite("@electric-sql/pglite")]).toEqual([true, false]);
  });

  it("end when the time is up, but not before the first", async () => {
    const { trials } = project([], { "a.js": "process.env.MODE_X;" });
    const outcome = "MODE_X is missing";
    const hasTime = (): boolean => false;
    expect(await trials(() => outcome, hasTime)).toMatchObject({ count: 1, outcome, isCutShort: true });
    expect(await trials(() => started, hasTime)).toMatchObject({ count: 1, isCutShort: false });
  });

  it("end although every one asks for another variable", async () => {
    const names = Array.from({ length: 40 }, (_, i) => `VALUE_${i}`);
    const { trials } = project([], { "a.js": names.map((name) => `process.env.${name};`).join("") });
    expect((await trials(({ variables }) => `${names[Object.keys(variables).length]} is missing`)).count).toBe(12);
  });
});

it.each([
  [[[700, "CREATE a"]], 1_000],
  [[[-5, "CREATE a"]], undefined],
  [[[10, "SELECT a"]], undefined],
  [Array.from({ length: 29 }, (_, i) => [100 * i + 100, `UPDATE ${i}`] as const), undefined],
] as const)("waits for start-up SQL only if it writes and ends (%#)", (statements, expected) => {
  const trace = statements.map(([ms, text]) => ({
    kind: "statement",
    language: "sql",
    atUs: ms * 1_000,
    text,
    verb: text.split(" ")[0],
    rowCount: 1,
  }));
  expect(idleTimeNeeded(trace as unknown as TraceRecord[], 0)).toBe(expected);
});

it.each([
  ["compose.yml", "deploy: { replicas: 2 }", true],
  ["ecosystem.config.js", 'instances: "max"', true],
  ["k8s/api.yaml", "replicas: 1\n# replicas: 3", false],
])("sees whether %s runs several instances", (file, text, runsSeveral) => {
  expect(replicatedRoles(project([], { [file]: text }).base, undefined).api).toBe(runsSeveral ? file : undefined);
});

it.each([
  ["compose.yml", "services:\n  api: { build: . }\n  mailer: { command: node jobs.js, deploy: { replicas: 3 } }"],
  [
    "k8s.yaml",
    "spec: { replicas: 1 }\n---\nspec: { replicas: 2, template: { spec: { containers: [{ args: [node, jobs.js] }] } } }",
  ],
  ["ecosystem.config.js", 'module.exports = { apps: [{ script: "server.js" }, { script: "jobs.js", instances: 2 }] };'],
])("doubles the worker that %s replicates, and not the API", (file, text) => {
  const { base } = project(["pg"], { [file]: text, "jobs.js": "poll();" });
  expect(replicatedRoles(base, surveyProject(base)!.worker)).toEqual({ worker: file });
});

it("stops trying values against a failure that stays the same, and keeps none of them", async () => {
  const { trials } = project([], { "a.js": "process.env.MODE_X;" });
  const { count, config } = await trials(() => "MODE_X is invalid: expected a url, an email, a number or a boolean");
  // Three alike, one without the variable, and one with the other NODE_ENV.
  expect([count, config.variables]).toEqual([5, {}]);
});

it("fills in the variables of handlers, and turns no feature on", () => {
  const { base, repaired } = project([], { "a.js": "sign(user, process.env.JWT_SEC); if (process.env.CAPTCHA) check();" });
  const evidence = { outcome: started, printed: "", observations: [] };
  expect(Object.keys(withLackingVariables(base, repaired(started), evidence, "unread").variables)).toEqual(["JWT_SEC"]);
});

it("changes only the scheme of a database URL that the server rejects", () => {
  const { base, repaired } = project(["pg"], { "a.js": "process.env.DATABASE_URL;" });
  const { values } = environmentOf(base, repaired('DATABASE_URL must start with "postgresql://"'));
  expect(values["DATABASE_URL"]).toBe("postgresql://postgres:postgres@db:5432/app");
});

it("supplies a folder of which the server has listed only a part", () => {
  const { repaired } = project([], { "plans/a.js": "", "plans/b.json": "", "routes/a.js": "", "routes/a.test.js": "" });
  const listed = (name: string): Observation => ({ kind: "listed-folder", path: `/app/${name}`, names: ["a.js"] });
  expect(repaired(started, listed("plans"), listed("routes")).files).toEqual(["plans"]);
});

it("leads a real server to its MongoDB, whatever it calls the variable or the host", () => {
  const { base } = project(["mongoose"], { "db.js": "const uri = process.env.atlas; mongoose.connect(uri);" });
  const first = firstConfig(base, surveyProject(base)!, liveConfigOf(base, true));
  const observations = [connection("store", 27_018, "mongodb")];
  const config = repair(base, first, { outcome: "The `uri` parameter must be a string", printed: "", observations });
  expect(environmentOf(base, config).values["atlas"]).toBe("mongodb://db:27017/app");
  expect(config.live!.databases[0]!.hosts).toContain("store:27018");
});
