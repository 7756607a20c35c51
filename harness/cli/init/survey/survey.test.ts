/** What `init` reads from the files of a project, for the layouts that teams use. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { writeFiles } from "../../../worlds/app/testing/project.ts";
import { readCodebase } from "./codebase.ts";
import { missingIn } from "./environment.ts";
import { type Survey, surveyProject } from "./survey.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-survey-"));
afterAll(() => rmSync(folder, { recursive: true }));
const listens = "app.listen(3000);\n";

function codebase(manifest: object, files: Readonly<Record<string, string>>) {
  const project = mkdtempSync(join(folder, "project-"));
  writeFiles(project, { "package.json": JSON.stringify(manifest), ...files });
  return readCodebase(project);
}

function survey(packages: readonly string[], files: Readonly<Record<string, string>>, scripts: object = {}): Survey {
  const dependencies = Object.fromEntries(packages.map((name) => [name, "*"]));
  return surveyProject(codebase({ dependencies, scripts }, { "server.js": listens, ...files }))!;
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

  it("has a worker beside it if they share a database", () => {
    expect(survey(["bullmq"], { "work.js": "" }, { worker: "node work.js --all" }).worker).toEqual({
      file: "work.js",
      args: ["--all"],
    });
  });
});

describe("the environment", () => {
  it("is the example's, with the addresses of the simulated databases", () => {
    const example =
      'export DATABASE_URL="postgresql://u:p@prod.example.com/x?ssl=true"\r\nREDISHOST=\r\nPORT=8080 # web\r\nJWT_SECRET=\r\nMODE=a\r\n';
    const { environment, port, hosts } = survey(["pg", "ioredis"], { ".env.example": example });
    expect(environment.values).toEqual({
      DATABASE_URL: "postgres://postgres:postgres@db:5432/app",
      JWT_SECRET: expect.stringMatching(/^\w{32}$/),
      MODE: "a",
      NODE_ENV: "development",
      PORT: "8080",
      REDISHOST: "cache",
    });
    expect([port, hosts]).toEqual([8080, { postgres: [], redis: [] }]);
  });

  it("never comes from .env, which no role is given either", () => {
    const server = `config({ path: ".env" }); load("settings"); use(process.env.API_TOKEN); ${listens}`;
    const found = survey([], {
      ".env": "API_TOKEN=real-secret",
      "settings/.env.local": "A=real-secret",
      "settings/a.json": "{}",
      "server.js": server,
    });
    expect(JSON.stringify(found)).not.toContain("real-secret");
    expect(found.files).toEqual([]);
  });

  it("leaves an address that stands in the code to `hosts`", () => {
    expect(survey(["pg"], { "db.js": 'new Pool("postgres://me@pg-main:6543/x");' }).hosts.postgres).toEqual([
      "pg-main:6543",
      "localhost:5432",
    ]);
  });

  it("gets a value for what a failed start names, or reads on the line where it failed", () => {
    const base = codebase(
      {},
      { "src/a.js": "/* one\n two */\nserve(process.env.STATIC_DIR);\nuse(process.env.SITE_URL, process.env.DEBUG);" },
    );
    expect(missingIn(base, "api threw: root required (src/a.js:3)", {})).toEqual({ STATIC_DIR: "/tmp" });
    expect(missingIn(base, "SITE_URL is missing", {})).toEqual({ SITE_URL: "http://localhost:3000" });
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

  it("are left to a server that migrates when it starts", () => {
    const { migrations, files } = survey(["postgres"], {
      "drizzle/0.sql": table,
      "server.js": `await migrate(db, {}); ${listens}`,
    });
    expect([migrations?.sql, files]).toEqual([undefined, ["drizzle"]]);
  });

  it("come from the script that migrates, and not from the one that undoes it", () => {
    const scripts = { "migrate:down": "node down.js", "migrate:up": "tsx tool.ts up" };
    expect(survey(["pg"], { "down.js": "", "tool.ts": "" }, scripts).migrations).toMatchObject({
      program: "tool.ts",
      args: ["up"],
    });
  });

  it("are SQLite's if the configuration says so, although both drivers are installed", () => {
    expect(survey(["pg", "sqlite3"], { "knexfile.js": 'module.exports = { client: "sqlite3" };' }).stores).toMatchObject({
      postgres: false,
      sqlite: true,
    });
  });
});

describe("the routes", () => {
  const seen = (files: Readonly<Record<string, string>>): string[] =>
    survey([], files).routes.map(({ method, path, fields, wrapper = "" }) =>
      `${method} ${path} ${wrapper} ${fields}`.replace(/ +/g, " ").trim(),
    );

  it("of Express have the prefixes under which they are mounted, and the fields that their handlers read", () => {
    expect(
      seen({
        "server.js": `const api = require("./api");\napp.use("/v1", api);\naxios.post("/other", {});\n${listens}`,
        "api.js": 'import users from "./users.js";\nrouter.use("/users", auth, users);',
        "users.js": 'import * as own from "./own.js";\nrouter.post("/", own.add);\nrouter.route("/:id").get(a).delete(b);',
        "own.js": "export function add(req) {\n  const { name, age } = req.body;\n}",
      }),
    ).toEqual(["POST /v1/users name,age", "GET /v1/users/:id", "DELETE /v1/users/:id"]);
  });

  it("of Adonis have the prefixes of their groups, and a GET has the fields of its query", () => {
    const routes = `router.group(() => { router.post("/login", [A, "store"]).use(guest()) }).as("auth").prefix("/auth")
      router.get("/add-job", (req) => { const { id } = req.query; add(id, req.query.email) })`;
    expect(seen({ "routes.ts": routes })).toEqual(["POST /auth/login", "GET /add-job id,email"]);
  });

  it("of NestJS have the fields of their classes", () => {
    expect(
      seen({
        "server.js": `app.setGlobalPrefix("api");\n${listens}`,
        "cats.ts": '@Controller("cats")\nclass A {\n  @Put(":id")\n  put(@Body("cat") cat: CatDto) {}\n}',
        "dto.ts": "export class CatDto {\n  @IsString()\n  readonly name: string;\n  age?: number;\n}",
      }),
    ).toEqual(["PUT /api/cats/:id cat name"]);
  });
});
