/** The whole command on small servers: its repairs, a second `init`, Ctrl-C, and the search at its end. */

import { spawn, spawnSync } from "node:child_process";
import { on, once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, expect, it } from "vitest";
import { writeFiles } from "../../../hosts/nodejs/testing/project.ts";

const root = join(import.meta.dirname, "../../../..");
const cli = join(root, "dist/harness/cli.js");
const folder = mkdtempSync(join(tmpdir(), "init-flow-"));
afterAll(() => rmSync(folder, { recursive: true }));
symlinkSync(join(root, "node_modules"), join(folder, "node_modules"), "junction");

const responses = { 200: { description: "" } };
const paths = { "/count": { get: { responses }, post: { responses } } };

/** `before`: code that defines `read` and `add`. */
function project(before: string): string {
  const own = mkdtempSync(join(folder, "project-"));
  writeFiles(own, {
    "package.json": JSON.stringify({ name: "shop", devDependencies: { seedquake: "*" } }),
    "openapi.json": JSON.stringify({ openapi: "3.0.0", info: { title: "", version: "" }, paths }),
    "server.js": `${before}
      require("node:http").createServer(({ method, url }, response) => {
        if (url !== "/count") return response.writeHead(404).end();
        Promise.resolve(method === "POST" ? add() : read()).then((count) => response.end(JSON.stringify({ count })), () => response.writeHead(500).end());
      }).listen(3000);`,
  });
  return own;
}

const init = (cwd: string, ...args: string[]): string => initWithStatus(0, cwd, ...args);

function initWithStatus(expected: number, cwd: string, ...args: string[]): string {
  const { status, stdout, stderr } = spawnSync(process.execPath, [cli, "init", "--time", "10m", ...args], {
    cwd,
    encoding: "utf8",
  });
  expect(status, stderr).toBe(expected);
  return `${stdout} ${stderr}`.replace(/\s+/g, " ");
}

const withRedis = 'const redis = new (require("ioredis"))({ host: "keys" }).on("error", () => {});';

it("finds a lock that lives in the memory of one process, with nothing written", () => {
  const own = project(`${withRedis} let last;
      const read = async () => Number(await redis.get("n"));
      const add = () => (last = Promise.resolve(last).then(async () => { const n = (await read()) + 1; await redis.set("n", n); return n; }));`);
  const said = init(own, "--no-search");
  expect(said).toContain("starting the server with a changed configuration");
  expect(said).toContain("two nodes: tested, because requests that alternate between two behave as on one");
  // The search of `init` would first make 200 runs of the case that passes.
  const { stdout } = spawnSync(process.execPath, [cli, "run", "--runs", "3", "--bail", "--workers", "1"], {
    cwd: own,
    encoding: "utf8",
  });
  expect(stdout.replace(/\s+/g, " ")).toMatch(/as expected shop\.races .*✗ \w+ shop\.two-nodes/);
});

it("ends with a search, which reports a race", () => {
  const own = project(`let n = 0; const read = () => n;
    const add = async () => { const next = n + 1; await new Promise((done) => setTimeout(done, 5)); return (n = next); };`);
  expect(init(own)).toMatch(/searching for .*✗ violation shop\.races/);
});

it("tests no second node where state is in memory, and leads an outside call to the stub", () => {
  const own = project(`${withRedis} let n = 0; const read = () => n;
    const add = async () => { await fetch("https://hooks.example/a"); await redis.incr("calls"); return ++n; };`);
  expect(init(own, "--no-search")).toContain("two nodes: not tested, because requests that alternate between two get other");
  expect(readFileSync(join(own, "scenarios/shop.yaml"), "utf8")).not.toContain("two-nodes");
  expect(readFileSync(join(own, "scenarios/shop.app.ts"), "utf8")).toContain('httpStub({ hosts: ["hooks.example"] })');
});

it("names the stub where its invented response makes a request fail", () => {
  const own = project(`const read = () => 0;
    const add = async () => (await (await fetch("https://rates.example/eur")).json()).rates.eur;`);
  expect(init(own, "--no-search")).toMatch(/still needed .*the stub outside answered GET \/eur at rates\.example with \{\}/);
});

it("continues after an edit of the app file, and keeps the edit", () => {
  const own = project(
    'if (process.env.mode !== "x") throw new Error("wrong mode"); let n = 0; const read = () => n, add = () => ++n;',
  );
  expect(initWithStatus(3, own)).toMatch(/still needed api threw .*wrong mode .* npx seedquake init /);
  const app = join(own, "scenarios/shop.app.ts");
  const edited = readFileSync(app, "utf8").replace("const env = {", 'const env = { mode: "x",');
  writeFileSync(app, edited);
  expect(init(own, "--no-search")).toMatch(/these succeeded: .*POST \/count/);
  expect(readFileSync(app, "utf8")).toBe(edited);
  expect(readFileSync(join(own, "scenarios/shop.yaml"), "utf8")).toContain("openapi: ");
});

it("starts a server that queries its tables before it has made them, and keeps its files when a later init fails", () => {
  const own = project(`const db = new (require("node:sqlite").DatabaseSync)("app.db");
    const read = () => db.prepare("SELECT count(*) AS n FROM visits").get().n;
    const add = () => db.exec("INSERT INTO visits VALUES (1)");
    setTimeout(read, 1);
    setTimeout(() => db.exec("CREATE TABLE IF NOT EXISTS visits (n INTEGER)"), 5);`);
  expect(init(own, "--no-search")).toMatch(/tables: a first start of the server .* 1 of 1 write changed a store/);
  const texts = (): string[] =>
    readdirSync(join(own, "scenarios")).map((name) => readFileSync(join(own, "scenarios", name), "utf8"));
  const before = texts();
  writeFileSync(join(own, "server.js"), 'require("missing-package").listen(3000);');
  expect(initWithStatus(3, own)).toContain("the files of an earlier init, which are kept");
  expect(texts()).toEqual(before);
});

it("writes nothing into a folder whose server is elsewhere, or in another language", () => {
  const own = mkdtempSync(join(folder, "project-"));
  writeFiles(own, { "go.mod": "", "backend/package.json": '{ "scripts": {} }', "backend/server.js": "app.listen(3000);" });
  expect(initWithStatus(3, own)).toMatch(/npx seedquake init backend .* npx seedquake init --command/);
  expect(readdirSync(own).sort()).toEqual(["backend", "go.mod"]);
});

it.each([
  ["SIGINT", "the start", "for (;;);", "starting", 2, 0],
  ["SIGINT", "learning", "const read = () => 0, add = () => { for (;;); };", "learning", 1, 0],
  // The delay lets the app reach its loop. On a slower machine this repeats the case above.
  ["SIGTERM", "an endless handler", "const read = () => 0, add = () => { for (;;); };", "learning", 1, 2_000],
] as const)("ends, and leaves no temporary files, after %s during %s", async (signal, _, code, progress, fileCount, delayMs) => {
  const [own, temporary] = [project(code), mkdtempSync(join(folder, "tmp-"))];
  const child = spawn(process.execPath, [cli, "init"], { cwd: own, env: { ...process.env, TMPDIR: temporary } });
  for await (const [data] of on(child.stderr, "data")) if (String(data).includes(progress)) break;
  await expect.poll(() => readdirSync(join(own, "scenarios")), { timeout: 60_000 }).toHaveLength(fileCount);
  await sleep(delayMs);
  child.kill(signal);
  expect(await once(child, "exit")).toEqual([null, signal]);
  // The app file is written as soon as the server starts.
  const kept = progress === "learning" ? ["shop.app.ts"] : [];
  await expect.poll(() => [readdirSync(join(own, "scenarios")), readdirSync(temporary)], { timeout: 60_000 }).toEqual([kept, []]);
});
