/** What `init` reads from the files of a project, for the layouts that teams use. */

import { execFileSync } from "node:child_process";
import { createPublicKey, generateKeyPairSync } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { writeFiles } from "../../../hosts/nodejs/testing/project.ts";
import { readCodebase } from "../survey/codebase.ts";
import { readEnvironment } from "../survey/environment.ts";
import { findIntegrationTests } from "../survey/integration-tests.ts";
import { findMigrations } from "../survey/migrations.ts";
import { possibleStores } from "../survey/stores.ts";
import { surveyProject } from "../survey/survey.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-survey-"));
afterAll(() => rmSync(folder, { recursive: true }));
const listens = "app.listen(3000);\n";

function codebase(manifest: object, files: Readonly<Record<string, string>>) {
  const project = mkdtempSync(join(folder, "project-"));
  writeFiles(project, { "package.json": JSON.stringify(manifest), ...files });
  return readCodebase(project);
}

function survey(packages: readonly string[], files: Readonly<Record<string, string>>, scripts: object = {}) {
  const dependencies = Object.fromEntries(packages.map((name) => [name, "*"]));
  const base = codebase({ dependencies, scripts }, { "server.js": listens, ...files });
  return { ...surveyProject(base)!, environment: readEnvironment(base, possibleStores(base)), migrations: findMigrations(base) };
}

describe("the entry", () => {
  it.each([
    ["node dist/main.js", { "src/main.ts": listens, "dist/main.js": listens }, ["src/main.ts", "dist/main.js"]],
    ["node ./build/src/index", { "src/index.ts": listens }, ["src/index.ts"]],
    ["npm run build && npm run go", { "api.mjs": listens }, ["api.mjs"]],
    [
      "cross-env A=1 nodemon --watch src -r ./tracing.js src/app.js",
      { "tracing.js": "", "src/index.js": "", "src/app.js": listens },
      ["src/app.js"],
    ],
    [
      "node index.js",
      { "index.js": 'require("ts-node/register");\nrequire("./src/main");', "src/main.ts": listens },
      ["src/main.ts"],
    ],
    ["nest start", { "src/main.ts": 'import "@/http";', "src/http.ts": listens }, ["src/main.ts"]],
  ])("of %s", (start, files, expected) => {
    const { entries } = surveyProject(codebase({ scripts: { start, go: "node api.mjs" } }, files))!;
    expect(entries.map(({ file }) => file)).toEqual(expected);
  });

  it("is not found in a library, nor in a comment, nor in a package below", () => {
    const files = { "index.js": "// app.listen(3000)\n", "demo/package.json": '{ "scripts": {} }', "demo/server.js": listens };
    expect(surveyProject(codebase({ main: "index.js" }, files))).toBeUndefined();
  });

  it("has a worker beside it", () => {
    expect(survey(["bullmq"], { "work.js": "" }, { worker: "node work.js --all" }).worker).toEqual({
      file: "work.js",
      args: ["--all"],
    });
  });
});

describe("the environment", () => {
  const valuesOf = (example: Record<string, string>, files = {}) => {
    const lines = Object.entries(example).map(([name, value]) => `${name}='${value}'`);
    return survey(["pg"], { ".env.example": lines.join("\n"), ...files }).environment.values;
  };

  it("has a stand-in of the same form for each credential in the example", () => {
    const example = {
      STRIPE_SK: "sk_live_k3X9q7W2z8v4",
      BROKER: "amqp://app:marmalade@broker",
      JWT_SECRET: "plum-tree-house",
      ADMIN_PASSWORD: "Summer!24",
      ACCOUNT_CREDENTIALS: '{"type":"service","client_secret":"pear-tree"}',
    };
    expect(valuesOf(example)).toMatchObject({
      STRIPE_SK: "sk_live_a2C4e6A8c1e3",
      BROKER: "amqp://app:abcdefabc@broker",
      JWT_SECRET: "abcd-fabc-efabc",
      ADMIN_PASSWORD: "Abcdef!89",
      ACCOUNT_CREDENTIALS: '{"type":"service","client_secret":"abcd-fabc"}',
    });
  });

  it("keeps the scheme and the host of a URL with a key", () => {
    const example = {
      SLACK_WEBHOOK_URL: "https://hooks.chat.test/plum/k3x9q7w2z8v4",
      ALERT_WEBHOOK: "https://k3x9q7w2z8.chat.test:8443",
      RPC_URL: "https://rpc.test/v2/k3x9q7w2z8v4b6n8",
    };
    expect(valuesOf(example)).toMatchObject({
      SLACK_WEBHOOK_URL: "https://hooks.chat.test/bcde/a8c1e3a5c7e9",
      ALERT_WEBHOOK: "https://a2c4e6a8c1.chat.test:8443",
      RPC_URL: "https://rpc.test/v2/a2c4e6a8c1e3a5c7",
    });
  });

  it("keeps an ordinary password, and a word by which the code selects something", () => {
    const example = { MAIL_PASSWORD: "postgres", ADMIN_PIN: "1234", AUTH: "keycloak" };
    expect(valuesOf(example, { "auth.js": 'if (process.env.AUTH === "keycloak") connect();' })).toMatchObject(example);
  });

  it.each([
    ["lines", (pem: string) => pem, (text: string) => text],
    ["escaped lines", (pem: string) => pem.replaceAll("\n", "\\n"), (text: string) => text.replaceAll("\\n", "\n")],
    ["base64", btoa, atob],
  ])("has a new pair of keys in place of one in PEM, written as %s", (_, encode, decode) => {
    const { privateKey, publicKey } = generateKeyPairSync("ec", {
      namedCurve: "P-256",
      privateKeyEncoding: { type: "sec1", format: "pem" },
      publicKeyEncoding: { type: "spki", format: "pem" },
    });
    const example = { JWT_PRIVATE_KEY: encode(privateKey), JWT_PUBLIC_KEY: encode(publicKey) };
    const values = valuesOf(example);
    const [own, published] = Object.keys(example).map((name) => createPublicKey(decode(values[name]!)));
    expect([own!.equals(published!), own!.equals(createPublicKey(publicKey))]).toEqual([true, false]);
    expect(own!.asymmetricKeyDetails).toEqual({ namedCurve: "prime256v1" });
    // The app verifies its signatures with that file.
    expect(valuesOf(example, { "keys/jwt.pub": publicKey })).toMatchObject(example);
  });

  it("is the example's, with the addresses of the simulated databases", () => {
    const example =
      'export DATABASE_URL="postgresql://u:p@prod.example.com/x?ssl=true"\r\nREDISHOST=\r\nPORT=8080 # web\r\nJWT_SECRET=\r\nMODE=a\r\n';
    const { environment } = survey(["pg", "ioredis"], { ".env.example": example });
    expect(environment.values).toEqual({
      DATABASE_URL: "postgresql://postgres:postgres@db:5432/app",
      JWT_SECRET: expect.stringMatching(/^\w{32}$/),
      MODE: "a",
      NODE_ENV: "development",
      PORT: "8080",
      REDISHOST: "cache",
    });
  });

  it("never comes from .env", () => {
    const server = `config({ path: ".env" }); load("settings"); use(process.env.API_TOKEN); ${listens}`;
    const found = survey([], {
      ".env": "API_TOKEN=real-secret",
      "settings/.env.local": "A=real-secret",
      "settings/a.json": "{}",
      "server.js": server,
    });
    expect(JSON.stringify(found)).not.toContain("real-secret");
  });

  it("is read from any spelling of an example file, with blank lines, indented comments and spaces", () => {
    const { values } = survey([], { ".example-env": "A = 1\n \nB=2\n  # note\nEMPTY=\nC=3\n" }).environment;
    expect(values).toEqual({ A: "1", B: "2", C: "3", NODE_ENV: "development", PORT: "3000" });
  });

  it("takes what is committed of .env.development, without anything that may be a secret", () => {
    const project = mkdtempSync(join(folder, "project-"));
    const text = "MODE=fast\nAPI_KEY=short\nHOOK=https://hooks.example/T0K3N\nCODE=a8Fk29xLq0Zp\n";
    writeFiles(project, { "package.json": "{}", ".env.development": text });
    const read = () => readEnvironment(readCodebase(project), possibleStores(readCodebase(project))).values;
    expect(read()["MODE"]).toBeUndefined();
    for (const args of [["init"], ["add", "-f", "."]]) execFileSync("git", args, { cwd: project, stdio: "pipe" });
    writeFiles(project, { ".env.development": "MODE=private" });
    expect(read()).toEqual({ MODE: "fast", API_KEY: expect.stringMatching(/^\w{32}$/), NODE_ENV: "development", PORT: "3000" });
  });

  it("has values from the README, and made-up ones that suit their use", () => {
    const server = `sign({ expiresIn: process.env.JWT_EXPIRES_IN }); hash(Number(process.env.SALT)); use(process.env.COOKIE_EXPIRES * 1000);
      use(process.env.CACHE_TTL ?? 5, process.env.DB_DIALECT, process.env.CURRENCY, process.env.REGION); ${listens}`;
    const readme = "CURRENCY=EUR\nREGION=your_region\nUNUSED=1\n";
    expect(survey(["pg"], { "server.js": server, "README.md": readme }).environment.values).toEqual({
      COOKIE_EXPIRES: "86400",
      CURRENCY: "EUR",
      DB_DIALECT: "postgres",
      JWT_EXPIRES_IN: "1d",
      SALT: "10",
      NODE_ENV: "development",
      PORT: "3000",
    });
  });

  it("leads mail to the sink", () => {
    const { values } = survey(["nodemailer"], { ".env.example": "MAIL_HOST=smtp.example.com\nMAIL_PORT=\n" }).environment;
    expect(values).toMatchObject({ MAIL_HOST: "mail", MAIL_PORT: "587" });
  });
});

describe("the tables", () => {
  const table = "create table a ();";

  it("are filled by Prisma's program of seeds", () => {
    const files = { "prisma/migrations/1_init/migration.sql": table, "prisma/seed.ts": "" };
    expect(survey(["pg"], files).migrations?.seeded).toMatchObject({ program: "prisma/seed.ts" });
  });

  it("come from the folder of migrations, and seeds are tried with it", () => {
    const files = { "prisma/migrations/1_init/migration.sql": table, "docs/old.sql": table, "db/seed.sql": "insert" };
    expect(survey(["pg"], files).migrations).toMatchObject({
      sql: ["prisma/migrations"],
      seeded: { sql: ["prisma/migrations", "db/seed.sql"] },
    });
  });

  it("come from schema.prisma where Prisma has no migrations", () => {
    const files = { "prisma/schema.prisma": 'datasource db {\n  provider = "postgresql"\n}', "docs/old.sql": table };
    expect(survey(["@prisma/client"], files).migrations?.sql).toEqual(["prisma/schema.prisma"]);
  });

  it("come from the script that migrates, and not from the one that undoes it", () => {
    const scripts = { "migrate:down": "node down.js", "migrate:up": "tsx tool.ts up" };
    expect(survey(["pg"], { "down.js": "", "tool.ts": "" }, scripts).migrations).toMatchObject({
      program: "tool.ts",
      args: ["up"],
    });
  });
});

it("takes the tables from a README that has nothing else for them", () => {
  const readme =
    "Create table notes as follows:\n```\napp=# CREATE TABLE notes (id uuid DEFAULT uuid_generate_v4());\nSELECT 1;\n```";
  expect(survey(["pg"], { "README.md": readme }).migrations?.script).toBe(
    'CREATE EXTENSION IF NOT EXISTS "uuid-ossp";\nCREATE TABLE notes (id uuid DEFAULT uuid_generate_v4());\n',
  );
});

it("keeps the options of a database URL, except those that lead elsewhere or need TLS", () => {
  const example = "DATABASE_URL=postgresql://u:p@a/x?connection_limit=2&host=/run/pg&sslmode=require&application_name=shop";
  expect(survey(["pg"], { ".env.example": example }).environment.values["DATABASE_URL"]).toBe(
    "postgresql://postgres:postgres@db:5432/app?connection_limit=2&application_name=shop",
  );
});

it.each([
  [{ "test/a.test.js": 'require("supertest")(app).post("/")' }, "npm test"],
  [{ "test/a.test.js": 'require("supertest")(app).get("/")' }, undefined],
  [{ "test/a.e2e-spec.ts": 'app.inject({ method: "PUT", url: "/" })' }, "npm run test:e2e"],
  [{ "manage.py": "import flask", "tests/a.py": 'app.test_client().post("/")' }, "pytest"],
  [{ "manage.py": "import django", "shop/tests.py": 'self.client.post("/")' }, "python manage.py test"],
  [{ "tests/conftest.py": "from fastapi.testclient import TestClient", "tests/test_a.py": "client.post()" }, "pytest"],
  [{ "test/a.test.js": "TestBed.inject(Service)" }, undefined],
])("finds the command of the integration tests in %j", (files, command) => {
  const project = mkdtempSync(join(folder, "project-"));
  writeFiles(project, {
    "package.json": JSON.stringify({ scripts: { test: "jest", "test:e2e": "jest -c e2e.json" } }),
    ...files,
  });
  expect(findIntegrationTests(project, readCodebase(project))?.command).toBe(command);
});
