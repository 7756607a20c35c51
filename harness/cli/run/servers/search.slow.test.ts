import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { command, environment } from "../../../dev/testing/command.ts";
import { writeFiles } from "../../../hosts/nodejs/testing/project.ts";
import { readSummary } from "../../../report/reporters/summary-schema.ts";

const root = mkdtempSync(join(tmpdir(), "seedquake-search-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const rule = (racy: readonly string[]): string => `module.exports = ${JSON.stringify(racy)};`;

/** Each counter has a POST that adds one. A module that a package loads by a computed name says which of them lose updates. */
function project(counters: readonly string[], racy: readonly string[], role = ""): string {
  const folder = mkdtempSync(join(root, "app-"));
  const responses = { 200: { description: "" } };
  const paths = Object.fromEntries([
    ["/", { get: { responses } }],
    ...counters.map((name) => [`/${name}`, { post: { responses } }]),
  ]);
  writeFiles(folder, {
    "package.json": "{}",
    ".env": "API_KEY=hunter2hunter2",
    "node_modules/rules/index.js": 'module.exports = (name) => require("rule-" + name);',
    "node_modules/rule-racy/index.js": rule(racy),
    "db.js": `const db = new (require("node:sqlite").DatabaseSync)("app.db");
      exports.query = async (sql) => { const rows = db.prepare(sql).all(); await new Promise((done) => setTimeout(done, 1)); return rows; };
      for (const name of ${JSON.stringify(counters)}) db.exec("CREATE TABLE " + name + " AS SELECT 0 AS n");`,
    "server.js": `const { query } = require("./db"), racy = require("rules")("racy");
      require("node:http").createServer(async ({ url }, response) => { const name = url.slice(1);
        const rows = await query("SELECT n FROM " + (name || "a"));
        if (name) await query("UPDATE " + name + " SET n = 1 + " + (racy.includes(name) ? rows[0].n : "n"));
        response.setHeader("content-type", "application/json").end(JSON.stringify(name ? {} : rows));
      }).listen(3000);`,
    "openapi.json": JSON.stringify({ openapi: "3.0.0", info: { title: "", version: "1" }, paths }),
    "app.js": `import { defineApp } from "seedquake/app"; export default defineApp({ roles: { api: { entry: "./server.js", ${role} } } });`,
    "s.yaml": "app: ./app.js\nworkload: { api: { openapi: ./openapi.json } }\ncheck: [as-if-serial]\nruns: 1\n",
  });
  return folder;
}

/** Runs the command with a cache of the project's own, and interrupts it when it has printed `interruptAt`. */
function seedquake(folder: string, args: string, interruptAt?: string): Promise<{ status: number | null; text: string }> {
  const env = { ...environment, SEEDQUAKE_CACHE: join(folder, "cache") };
  const child = spawn(process.execPath, [command, ...args.split(" ")], { cwd: folder, env });
  let text = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (data) => {
      text += data;
      if (interruptAt !== undefined && text.includes(interruptAt) && !child.killed) child.kill("SIGINT");
    });
  return new Promise((resolve) => child.on("close", (status) => resolve({ status, text })));
}

const campaignOf = (folder: string) => readSummary(readFileSync(join(folder, "reports/summary.json"), "utf8"), "").campaigns[0]!;
const entriesOf = (folder: string): string[] =>
  readdirSync(join(folder, "cache/results")).map((name) => `${name} ${statSync(join(folder, "cache/results", name)).mtimeMs}`);

describe("a search from the command line", () => {
  it("reports each finding once, and keeps its result until a file that the app loads is changed", async () => {
    const folder = project(["a", "b"], ["a", "b"]);
    const cold = await seedquake(folder, "run s.yaml --workers 2 --runs 2 --seed 2");
    expect(cold.text.match(/^confirmed: /gm), cold.text).toHaveLength(2);
    expect(cold.text).toMatch(/\(server\.js:3\).*\(server\.js:4\)/s);
    const { failures, digest } = campaignOf(folder);
    expect(failures.map(({ seed }) => seed)).toEqual([3, 2]);
    const entries = entriesOf(folder);

    const warm = await seedquake(folder, "run s.yaml --workers 1 --seed 2");
    expect(warm.text).not.toContain("confirmed: ");
    expect([campaignOf(folder).digest, entriesOf(folder)]).toEqual([digest, entries]);
    expect((await seedquake(folder, "replay reports/s-3/counterexample.yaml")).text).toContain("the digest matches");

    writeFiles(folder, { "node_modules/rule-racy/index.js": rule([]) });
    const fixed = await seedquake(folder, "run s.yaml --workers 1");
    expect(fixed.status, fixed.text).toBe(0);
  });

  it("keeps a finding through Ctrl-C, with a counterexample that shows it", async () => {
    const folder = project(["a", ...Array.from({ length: 10 }, (_, i) => `c${i}`)], ["a"]);
    const { status, text } = await seedquake(folder, "run s.yaml --workers 1", "confirmed: ");
    expect(status, text).toBe(130);
    expect(campaignOf(folder)).toMatchObject({ verdict: "interrupted", failures: [{ unconfirmed: true }] });
    const replayed = await seedquake(folder, "replay reports/s-1/counterexample.yaml");
    expect([replayed.status, replayed.text]).toEqual([1, expect.stringContaining("lost update")]);
  });

  it("keeps nothing on disk for an app with an envFile", async () => {
    const folder = project(["a"], ["a"], 'envFile: "./.env"');
    expect((await seedquake(folder, "run s.yaml --workers 1")).status).toBe(1);
    expect(existsSync(join(folder, "cache/results"))).toBe(false);
  });
});
