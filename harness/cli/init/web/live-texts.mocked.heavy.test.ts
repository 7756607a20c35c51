/** What `init` reads from projects in other languages and on other databases, and the app files that it writes for them. */

import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Command } from "commander";
import { afterAll, beforeEach, expect, it, vi } from "vitest";
import { checkIsolation } from "../../../hosts/live/isolation/availability.ts";
import { writeFiles } from "../../../hosts/nodejs/testing/project.ts";
import { addIsolationFlag } from "../../consent.ts";
import { readCommand } from "../live/command.ts";
import { unsimulatedServices } from "../live/databases.ts";
import { initCommand, initLiveNode } from "../live/init-live.ts";
import { namedServer } from "../server.ts";
import { readCodebase } from "../survey/codebase.ts";

vi.mock("../../../hosts/live/isolation/availability.ts", async (original) => ({
  ...(await original()),
  checkIsolation: vi.fn(),
}));
const withoutIsolation = () => vi.mocked(checkIsolation).mockReturnValue({ reason: "it is missing", remedy: "install it" });
const typeFlags = (...flags: string[]) => addIsolationFlag(new Command().action(() => {})).parse(flags, { from: "user" });
beforeEach(() => {
  vi.mocked(checkIsolation).mockReset();
  typeFlags();
});

const root = mkdtempSync(join(tmpdir(), "seedquake-init-"));
afterAll(() => rmSync(root, { recursive: true }));

function projectOf(files: Record<string, string>): string {
  const project = join(mkdtempSync(join(root, "case-")), "shop");
  writeFiles(project, files);
  return project;
}

/** Evaluates the app file that is written, for a node whose port is 1 and whose databases are at their usual port plus one. */
async function written(command: string, files: Record<string, string>, makesTrial = false) {
  const project = projectOf(files);
  const progress: string[] = [];
  const { lines, isRunnable } = await initCommand(command, project, makesTrial, (line) => progress.push(line));
  const body = readFileSync(join(project, "scenarios/shop.app.ts"), "utf8")
    .replace(/^import .*/, "")
    .replace("export default defineApp", "return ");
  const services = ["postgres", "mysql", "mongodb", "redis"];
  const { isolation, roles } = new Function(...services, body)(
    ...services.map((service) => (options: object) => ({ service, ...options })),
  );
  const { api, ...databases } = roles;
  const node = { port: () => 1, address: (_role: string, port: number) => `127.0.0.1:${port + 1}` };
  return {
    command: api.command(node),
    env: api.env(node),
    databases,
    isolation,
    said: lines.join(" ").replace(/\s+/g, " "),
    progress,
    isRunnable,
  };
}

it("leads a Python project to its databases, and migrates it from the same virtual environment", async () => {
  const files = {
    "pyproject.toml": 'dependencies = ["asyncpg", "redis"]',
    "alembic.ini": "",
    ".env.example": "DATABASE_URL=postgresql+asyncpg://me@localhost/shop",
    "app/config.py": "class Settings(BaseSettings):\n    redis_host: str\n    redis_port: int = 6379\n",
  };
  expect(await written(`DEBUG=1 .venv/bin/uvicorn "app:a b" --bind=:{port} '\`\${x}\\{port}'`, files)).toMatchObject({
    command: ["../.venv/bin/uvicorn", "app:a b", "--bind=:1", `\`\${x}\\1`],
    env: {
      DATABASE_URL: "postgresql+asyncpg://postgres:secret@127.0.0.1:5433/app",
      REDIS_HOST: "127.0.0.1",
      REDIS_PORT: "6380",
      DEBUG: "1",
      PORT: "1",
    },
    databases: {
      db: { service: "postgres", setup: { command: ["../.venv/bin/alembic", "upgrade", "head"] } },
      cache: { service: "redis" },
    },
    progress: [],
  });
});

it.each([
  [
    { "go.mod": "github.com/go-sql-driver/mysql", "main.go": 'os.Getenv("DB_DSN")' },
    { DB_DSN: "root@tcp(127.0.0.1:3307)/app?parseTime=true" },
  ],
  [
    { "pom.xml": "postgresql", "application.properties": "spring.datasource.url=x" },
    { SPRING_DATASOURCE_URL: "jdbc:postgresql://127.0.0.1:5433/app?user=postgres" },
  ],
  [{ Gemfile: 'gem "pg"', "bin/rails": "" }, { DATABASE_URL: "postgresql://postgres:secret@127.0.0.1:5433/app" }],
  [{ "requirements.txt": "pymongo", "app.py": 'os.environ["MONGO_URI"]' }, { MONGO_URI: "mongodb://127.0.0.1:27018/app" }],
])("writes the address in the form that %j needs", async (files, env) => {
  expect((await written("./server", files)).env).toEqual({ ...env, PORT: "1" });
});

it.each([
  [{ "requirements.txt": "psycopg", "app.py": 'DATABASE_URL = "postgres://localhost/mine"' }, "it would use your own database"],
  [{ "requirements.txt": "psycopg", "app.py": 'os.getenv("DB_HOST")' }, "it would use your own database"],
  [{ "requirements.txt": "flask" }, "could neither hold its statements nor restore its data"],
  [
    { "requirements.txt": "redis", "app.py": 'import sqlite3; os.getenv("REDIS_URL")' },
    "requests would change the data that it uses now",
  ],
])("does not start the server of %j", async (files, reason) => {
  if (!reason.includes("could neither")) typeFlags("--no-isolation");
  expect(await written("./server", files, true)).toMatchObject({
    // The flag holds for this command, and the file is used on other machines too.
    isolation: true,
    said: expect.stringContaining(reason),
    progress: [],
    isRunnable: false,
  });
});

const python = { "requirements.txt": "psycopg", ".env.example": "HOST=0.0.0.0\nDATABASE_URL=postgres://localhost/mine" };

it("asks for isolation, and leads the project's own addresses to its databases", async () => {
  const { isolation, databases } = await written("./server", {
    "requirements.txt": "psycopg redis",
    "alembic.ini": "sqlalchemy.url = postgresql+psycopg2://me:pw@127.0.0.1:5433/shop",
    "settings.py":
      'DATABASES = {"default": {"USER": "me", "PORT": "5434"}}\nCACHE = "redis://sessions/0"\nDB = "postgres://db/shop"',
    "main.py": "serve(port=8080)",
    ".env": "A=postgres://me:pw@localhost:5435/shop\nB=postgres://me:pw@secret.example.com/shop\nREDIS_PORT=6390\nPORT=3000",
  });
  expect([isolation, databases.db.hosts, databases.cache.hosts]).toEqual([
    true,
    ["localhost:5435", "localhost:5433", "localhost:5434"],
    ["localhost:6390", "sessions:6379"],
  ]);
});

it("starts and writes nothing without a sandbox, and says how to get one", async () => {
  const project = projectOf(python);
  withoutIsolation();
  await expect(initCommand("./server", project, true, () => {})).rejects.toThrow(
    /nothing was started.*it is missing.*install it/s,
  );
  expect(existsSync(join(project, "scenarios"))).toBe(false);
});

it("writes a file that asks for isolation with --no-trial, also without a sandbox", async () => {
  withoutIsolation();
  expect(await written("./server", python)).toMatchObject({ isolation: true, progress: [], isRunnable: false });
});

it("takes neither an edit nor a comment for consent", async () => {
  const project = projectOf(python);
  withoutIsolation();
  await initCommand("./server", project, false, () => {});
  appendFileSync(join(project, "scenarios/shop.app.ts"), "// isolation: false\n");
  await expect(initCommand("./server", project, true, () => {})).rejects.toThrow("nothing was started");
});

it("starts no Node.js server without a sandbox", async () => {
  const project = projectOf({ "package.json": '{ "dependencies": { "mysql2": "*" } }', "server.js": "" });
  withoutIsolation();
  await expect(initLiveNode(namedServer("server.js", project))).rejects.toThrow("nothing was started");
});

it("refuses a command that sets the address of a database", async () => {
  await expect(written("DATABASE_URL=postgres://localhost/dev ./server", python)).rejects.toThrow("no value for DATABASE_URL");
});

it("moves a listener of the example file to loopback", async () => {
  expect((await written("./server", python)).env.HOST).toBe("127.0.0.1");
});

it("can be run again, and keeps the user's changes", async () => {
  const project = projectOf(python);
  await initCommand("./server", project, false, () => {});
  appendFileSync(join(project, "scenarios/shop.app.ts"), "export const mine = 1;\n");
  expect((await initCommand("./server", project, false, () => {})).lines.join()).toContain("which are kept");
});

it.each([
  ["a && b", "needs a shell"],
  ["serve --port $PORT", "write {port}"],
  ['serve "a', "not closed"],
  ["A=1 ", "no program"],
])("refuses the command %s", (command, message) => {
  expect(() => readCommand(command)).toThrow(message);
});

it.each([
  [["mysql2"], ["mysql"]],
  [["mongoose", "ioredis"], ["mongodb"]],
  [["mysql2", "pg"], []],
])("runs a Node project with %j on real processes for %j", (packages, services) => {
  const dependencies = Object.fromEntries(packages.map((name) => [name, "1"]));
  expect(unsimulatedServices(readCodebase(projectOf({ "package.json": JSON.stringify({ dependencies }) })))).toEqual(services);
});

it("changes only the variables of an example file that lead to the database, also in UTF-16", async () => {
  const example = "DATABASE_URL=postgres://localhost/shop\nDB_TABLE_NAME=orders\nDB_NAME=shop\nLOG_LEVEL\nWORKERS=4\n";
  // The bytes of UTF-16 for text in ASCII.
  for (const text of [example, example.replace(/./gs, "$&\0")]) {
    const { env } = await written("python app.py", { "requirements.txt": "psycopg", ".env.example": text });
    expect(env).toMatchObject({ DB_TABLE_NAME: "orders", DB_NAME: "app", WORKERS: "4" });
  }
});

it("applies the prefix of pydantic-settings", async () => {
  const { env } = await written("python app.py", {
    "requirements.txt": "psycopg",
    "app.py": 'class Settings(BaseSettings):\n    model_config = SettingsConfigDict(env_prefix="app_")\n    database_url: str\n',
  });
  expect(Object.keys(env)).toEqual(["PORT", "APP_DATABASE_URL"]);
});

it("keeps the database that a MySQL schema creates and uses", async () => {
  const { env, databases } = await written("python app.py", {
    "requirements.txt": "pymysql",
    ".env.example": "DB_NAME=other\nDATABASE_URL=mysql://localhost/other\n",
    "schema.sql": "-- USE old;\nCREATE DATABASE shop; USE `shop`;\nCREATE TABLE notes (id int);",
  });
  expect(env).toMatchObject({ DB_NAME: "shop", DATABASE_URL: "mysql://root:secret@127.0.0.1:3307/shop" });
  expect(databases.db.database).toBe("shop");
});
