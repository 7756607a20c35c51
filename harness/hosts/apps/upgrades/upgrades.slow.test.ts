/** Upgrades of apps and programs from the command line. The examples in scenarios/apps/upgrades cover migrations that succeed. */

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { environment, processOf } from "../../../dev/testing/command.ts";

const base = mkdtempSync(join(tmpdir(), "seedquake-upgrades-"));
const folder = join(base, "project");
environment["XDG_CACHE_HOME"] = join(base, "cache");
afterAll(() => {
  delete environment["XDG_CACHE_HOME"];
  rmSync(base, { recursive: true });
});

function write(files: Record<string, string>): void {
  for (const [path, text] of Object.entries({ "package.json": '{ "type": "module" }', ...files })) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

const git = (...args: string[]): string =>
  execFileSync("git", ["-c", "user.name=t", "-c", "user.email=t@example.com", ...args], {
    cwd: folder,
    stdio: "pipe",
  }).toString();
const app = (fields: string): string =>
  `import { defineApp, postgres } from "seedquake/app"; export default defineApp({ ${fields} });`;
const workload = "clients: 1\nworkload: { echo: { operations: 20, within: 3s } }\nruns: 1\n";

function run(...args: string[]): string {
  const { out, err, status } = processOf(folder, ["run", ...args, "--workers", "1", "--shrink", "none"]);
  return `${out}${err} status ${status}`.replace(/\s+/g, " ");
}

test("a commit is deployed with its files and its setup, and its counterexample replays after the branch has moved", () => {
  const version = (n: number) => ({
    [`static/${n}.txt`]: "",
    "setup.js": `import fs from "fs"; fs.appendFileSync("/data/setups", "${n}");`,
  });
  write({
    ...version(1),
    "server.js": `import fs from "fs"; import http from "http";
      console.log(fs.readdirSync("static") + " after " + fs.readFileSync("/data/setups"));
      http.createServer().listen(80);`,
  });
  git("init");
  git("add", ".");
  git("commit", "-m", "1");
  rmSync(join(folder, "static"), { recursive: true });
  write({
    ...version(2),
    "files.app.ts": app(`roles: { api: { entry: "./server.js", setup: "./setup.js", files: ["./static"] } },
      facts: { second: /^2.txt after 12$/, back: /^1.txt after 12$/ }, operate: (op) => op.value`),
    "files.yaml": `app: ./files.app.ts\nold: { git: HEAD }\n${workload}invariants: [{ never: back }]
faults: [{ upgrade: api, at: 1s }, { downgrade: api, when: { fact: second } }]`,
  });
  expect(run("files.yaml")).toMatch(/starts with the new version.*starts with the old version.*status 1$/);
  const counterexample = "reports/files-1/counterexample.yaml";
  expect(readFileSync(join(folder, counterexample), "utf8")).toContain(git("rev-parse", "HEAD").trim());
  git("commit", "-am", "2");
  expect(processOf(folder, ["replay", counterexample]).out).toContain("the digest matches");
});

test("a restart waits until the server before it listens and is ready, and a Maelstrom node changes its version", {
  tags: "gate",
}, () => {
  write({
    "slow/server.js": `import http from "http";
      setTimeout(() => http.createServer((_, response) => response.writeHead(process.uptime() > 1 ? 200 : 503).end()).listen(80), 500);`,
    "slow/app.ts": `const isUp = (server) => fetch("http://" + server).then(({ ok }) => ok, () => false);
      ${app(`roles: { api: { entry: "./server.js", nodes: 2 } }, facts: { outage: /^outage/ }, ready: ({ servers }) => isUp(servers[0]),
      async operate(op) { if (!(await isUp("api1") || await isUp("api2") || await isUp("api1"))) console.log("outage"); return op.value; }`)}`,
    "slow/app.yaml": `app: ./app.ts\n${workload}invariants: [{ never: outage }]
cases:
  restart: { faults: [{ rolling-restart: all, at: 100ms, down: 1ms, pace: 1ms }] }
  upgrade: { old: { env: { V: 1 } }, faults: [{ upgrade: api, at: 100ms, pace: 1ms }] }
  together: { old: { env: { V: 1 } }, faults: [{ upgrade: api, at: 100ms, batch: 2 }], expect: { violation: invariants } }`,
    "slow/node.js": `import readline from "readline";
      readline.createInterface({ input: process.stdin }).on("line", (line) => {
        const { src, dest, body } = JSON.parse(line);
        const echo = process.env.WRONG === "yes" ? "wrong" : body.echo;
        console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + "_ok", in_reply_to: body.msg_id, echo } }));
      });`,
    "slow/node.yaml": `program: ./node.js\nnodes: 1\n${workload}
cases:
  old-is-wrong: { old: { env: { WRONG: "yes" } }, faults: [{ upgrade: all, at: 2s }], expect: { violation: any } }
  new-is-wrong: { env: { WRONG: "yes" }, old: { env: { WRONG: "no" } }, expect: { violation: any } }
  identical: { old: { program: ./node.js } }`,
  });
  expect(run("slow")).toMatch(/are identical.*6 as expected.*status 0$/);
});

test("a migration fails on old rows, and one that blocks too long exceeds its limit", () => {
  const database = (...sql: string[]): string =>
    app(`roles: { api: { entry: "./server.js" }, db: postgres({ sql: ${JSON.stringify(["./1.sql", ...sql])} }) },
      operate: async (op) => (await fetch("http://api"), op.value)`);
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  symlinkSync(join(import.meta.dirname, "../../../../node_modules/pg"), join(folder, "node_modules/pg"));
  write({
    "db/server.js": `import http from "http"; import pg from "pg";
      const db = new pg.Pool({ host: "db", user: "u" });
      http.createServer((_, response) => db.query(process.env.SQL).then(() => response.end())).listen(80);`,
    "db/1.sql": "create table t (a int);",
    "db/2.sql": "alter table t add b int not null; select pg_sleep(1);",
    "db/3.sql": "create index concurrently on t (b);",
    "db/old.ts": database(),
    "db/new.ts": database("./2.sql", "./3.sql"),
    "db/db.yaml": `app: ./new.ts\nold: { app: ./old.ts }\n${workload}faults: [{ upgrade: db, at: 1s }]
cases:
  rows: { env: { SQL: insert into t values (1) } }
  lock: { env: { SQL: select a from t }, limits: { blocked: 100ms } }`,
  });
  const output = run("db");
  expect(output).toMatch(/the migration of db failed: db.2.sql:1: column "b" of relation "t" contains null values/);
  expect(output).toMatch(/blocked was .* the limit is 100ms/);
  expect(output).toContain("lock on t, of the statement alter table t add b");
});
